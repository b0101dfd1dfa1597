"""The answer on a model in words: as a verdict stores it, and as the terminal, the page and the statement lead with it.

_audit/decide/rules.py gives the answer and its grounds. Only this module makes sentences of them, and no decision reads these.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from .._audit.decide import rules
from .._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, WORDS, cause_of
from .._audit.decide.evidence import MEMORIZED
from .._audit.decide.recall import Recall
from .._audit.search.motion_rivals import LARGE_CORPUS
from .._base.reasons import Code, has_code, reason_in
from .._base.text import on_one_line, percent, sentence, some
from .._config.coverage import has_only_pairs
from .._metrics.registry import KINDS, REGIONS
from .._records.answer import Definition, KindVerdict
from .._records.coverage import Coverage
from .._records.values import AnswerWord, Kind
from .._records.verdict import ModelVerdict
from .notes import SAMPLE_LISTS, n_listed
from .outcome import leading_answer, n_copies
from .phrases import ONLY_PAIRS, SIDES, is_of_images, part_of, partly_loaded, searched_share, unread

ALL_KINDS: tuple[Kind, ...] = (*KINDS, REGIONS)
SAYS = {
    REPLAYS: "The model has memorized {what} from {data}.",
    NO_EVIDENCE: "There is no evidence that the model has memorized {what} from {data}.",
    INCONCLUSIVE: "The audit is inconclusive on whether the model has memorized {what} from {data}.",
}
"""Answer -> what the statement says of a kind of memorization. Nothing is said where the answer is not defined."""
BENCHMARK_METRIC = "cofs"
AMONG_FEW = "Expect it to miss about a third of the motions that a model copies."
AMONG_MANY = "Among this many training videos, expect it to miss about half of the motions that a model copies."
"""The recall of that metric, which docs/reference/methods/motion.md measures."""
_UNSEARCHED = rules.unsearched_seconds.__name__
"""The rule whose grounds say themselves what was not searched."""
_ABOUT_THE_DATA = [_UNSEARCHED] + [
    rule.__name__ for rule in (rules.too_much_missing, rules.broken_samples, rules.unread_data, rules.unsplit_sheets)
]
"""The rules whose grounds lie in the data, and so are the same by every kind."""


# What a verdict stores.


def stored_reason(answer: rules.Answer, definition: Definition, coverage: Coverage | None) -> str:
    """The key `reason` of an answer: its grounds, and what was not searched, as a part of a sentence."""
    parts = [answer.grounds.reason]
    if coverage and answer.word != UNDEFINED and answer.rule != _UNSEARCHED:
        parts += [unread(coverage), partly_loaded(coverage)]
        if "part" in coverage:
            parts.append(f"only {searched_share(coverage['part'])} was searched")
    if has_only_pairs(definition):
        parts.append("only pairs were compared, and nothing else was searched")
    return "; ".join(filter(None, parts))


def stored_text(answer: rules.Answer, definition: Definition, coverage: Coverage | None, recall_text: str) -> str:
    """The key `text` of an answer: its grounds in sentences, and then what limits it. `recall_text` may be ''."""
    text = sentence(answer.grounds.reason)
    if coverage and "part" in coverage and answer.word != UNDEFINED and answer.rule != _UNSEARCHED:
        text = f"In the searched part alone: {text}"  # a bound on the rate holds for nothing else
    if coverage and "loader" in coverage and answer.word != UNDEFINED and answer.rule != _UNSEARCHED:
        text = f"{text} {sentence(partly_loaded(coverage))}"
    return " ".join(filter(None, (text, ONLY_PAIRS * has_only_pairs(definition), recall_text)))


def motion_recall_text(recall: Recall, definition: Definition, n_training_videos: int) -> str:
    """What an answer on motion could have found. Most edited copies are found, but many that a model has redrawn are not."""
    only_pairs = has_only_pairs(definition)
    text = "The search had no self-test on your data."
    if recall.n and only_pairs:
        text = f"In a self-test, {recall.found:,} of {recall.n:,} edited training clips match their own source."
    elif recall.n:
        text = f"In a self-test, the search finds {recall.found:,} of {recall.n:,} edited training clips."
    if definition["metric"] != BENCHMARK_METRIC or only_pairs or recall.is_low:  # a low recall refutes the benchmark
        return text
    return f"{text} {AMONG_MANY if n_training_videos >= LARGE_CORPUS else AMONG_FEW}"


# What all outputs share.


def answered_kinds(model: ModelVerdict, kinds: Sequence[Kind]) -> list[Kind]:
    """Those of some kinds whose answers are worth a line. Nobody expects images to move."""
    has_motion = model["n_ok"] and not is_of_images(model)
    return [kind for kind in kinds if kind in model and (kind != "motion" or has_motion)]


def answer_text(by_kind: KindVerdict) -> str:
    """Why the answer on one kind is this one, and what would settle it."""
    return " ".join(filter(None, (by_kind["text"], by_kind.get("remedy"))))


def pooled_label(model: ModelVerdict) -> str:
    """The label of a model beside a result on all its samples, which may be those of many checkpoints."""
    return f"{model['label']} (all steps together)" if "training_runs" in model else model["label"]


# The terminal.


def whole_answer(model: ModelVerdict, kind: Kind) -> str:
    """The answer on one kind with all its grounds, as --verbose prints it."""
    text = on_one_line(answer_text(model[kind]), 1000)
    return f"{on_one_line(pooled_label(model))}, {kind}: {WORDS[model[kind]['answer']]}. {text}"


def whole_answer_ends_with_copies(model: ModelVerdict, kind: Kind) -> bool:
    """Whether the last words of whole_answer count the verified copies. A test of significance would follow them."""
    by_kind = model[kind]
    if by_kind.get("rule") != rules.verified_copies.__name__ or not _rests_on_memorized(by_kind):
        return False
    memorized, verified = by_kind["memorized"], by_kind["verified"]
    return "p" not in verified and (memorized["count"] == verified["n"] or "test" not in memorized)


def headline(model: ModelVerdict, kinds: Sequence[Kind]) -> list[str]:
    """The gravest answer on a model with its finding, and then a sentence for each further answer that adds something."""
    word, leading = leading_answer(model)
    about = "" if leading == "content" else f" {leading}" if word == REPLAYS else f" on {leading}"
    finding = _finding(model[leading])
    for unusable in model.get("unusable", {}).values():  # a note below has the cause, with a file
        finding = finding.replace(cause_of(unusable), "")
    if _includes_motion(model, kinds):
        finding = f"{finding.removesuffix('.')}, motion included."
    further = [_further_answer(kind, model[kind]) for kind in _further_kinds(model, kinds)]
    return [f"{on_one_line(pooled_label(model))}: {WORDS[word]}{about}. {finding}", *further]


def headline_ends_with_copies(model: ModelVerdict, kinds: Sequence[Kind]) -> bool:
    """Whether the last words of the headline count the verified copies, so that a list of them needs no heading."""
    content = model["content"]
    if leading_answer(model)[1] != "content" or _further_kinds(model, kinds):
        return False
    return _rests_on_memorized(content)


def remarks(model: ModelVerdict, kinds: Sequence[Kind]) -> Iterator[str]:
    """Yield what a table of several models must add about one of them, a sentence or two at a time."""
    content = model["content"]
    for kind in answered_kinds(model, kinds):
        is_said = kind != "content" and _is_inconclusive_alike(model, kind, "content")
        if not is_said and (kind == REGIONS or model[kind]["answer"] == INCONCLUSIVE or not model["n_ok"]):
            yield _further_answer(kind, model[kind])
    if content["answer"] == NO_EVIDENCE and has_code(reason_of_answer(content), Code.OWN_PROMPTS):
        yield sentence(rules.OWN_PROMPTS)
    if content["answer"] != REPLAYS and any(n_listed([model], key) for key in SAMPLE_LISTS):
        yield "Some samples may be memorized. The report names them for review."


def reason_of_answer(by_kind: KindVerdict) -> str:
    """The reason of an answer with its codes."""
    return reason_in({"reason": by_kind["reason"], "reason_code": by_kind.get("reason_code", "")})


def _further_kinds(model: ModelVerdict, kinds: Sequence[Kind]) -> list[Kind]:
    """The kinds whose answers the first sentences of the headline do not cover."""
    _, leading = leading_answer(model)
    covered = [leading, "motion"] if _includes_motion(model, kinds) else [leading]
    others = [kind for kind in answered_kinds(model, kinds) if kind not in covered]
    return [kind for kind in others if not _is_inconclusive_alike(model, kind, leading)]


def _rests_on_memorized(by_kind: KindVerdict) -> bool:
    if by_kind["answer"] != REPLAYS or "verified" not in by_kind:
        return False
    return "rests_on" in by_kind and by_kind["rests_on"]["counts"] == MEMORIZED


def _finding(by_kind: KindVerdict) -> str:
    """What was found by one kind, without the tests that show it to be significant."""
    if not _rests_on_memorized(by_kind):
        text = answer_text(by_kind)
        recall_text = by_kind["recall"].get("text") if "recall" in by_kind else None
        for said_elsewhere in filter(None, (ONLY_PAIRS, recall_text)):
            text = text.replace(f" {said_elsewhere}", "")
        return on_one_line(text, 1000)
    rate = by_kind["rests_on"]
    samples = f"{rate['count']:,} of {some(rate['n'], 'sample')} ({percent(rate['rate'])})"
    copies = by_kind["verified"]["n"]
    are_copies = "are verified copies" if copies > 1 else "is a verified copy"
    if copies == rate["count"]:
        return f"{samples} {are_copies}."
    of_them = f"and {copies:,} of them" if copies else "but none"
    return f"{samples} {'reproduces' if rate['count'] == 1 else 'reproduce'} training data, {of_them} {are_copies}."


def _includes_motion(model: ModelVerdict, kinds: Sequence[Kind]) -> bool:
    """Whether the answer on content leads, and its verified copies are just the samples that match by motion."""
    if leading_answer(model)[1] != "content" or "motion" not in answered_kinds(model, kinds):
        return False
    motion = model["motion"]
    if motion["answer"] != REPLAYS or not (flagged := motion.get("per_sample")):
        return False
    return motion.get("n_copies") == round(flagged["rate"] * flagged["n"]) == n_copies(model)


def _is_inconclusive_alike(model: ModelVerdict, kind: Kind, leading: Kind) -> bool:
    """Whether the answer on a kind is inconclusive for the reason of the leading answer, so that it adds nothing."""
    if not model[kind]["answer"] == model[leading]["answer"] == INCONCLUSIVE:
        return False
    rule = model[kind].get("rule")
    if kind == "motion" and rule == rules.unread_data.__name__ and "coverage" in model:
        if any("n_without_motion" in model["coverage"][side] for side in SIDES):  # only motion lacks these videos
            return False
    return rule == rules.motion_of_doubtful_copies.__name__ or (rule in _ABOUT_THE_DATA and rule == model[leading].get("rule"))


def _further_answer(kind: Kind, by_kind: KindVerdict) -> str:
    if by_kind["answer"] == UNDEFINED:
        return f"The {kind} could not be compared: {on_one_line(by_kind['reason'])}."
    if by_kind["answer"] == REPLAYS:
        return f"It has memorized {kind}. {_finding(by_kind)}"
    if by_kind["answer"] != NO_EVIDENCE:
        return f"The answer on {kind} is {WORDS[by_kind['answer']]}. {_finding(by_kind)}"
    if "bound" in by_kind and not ("rests_on" in by_kind and by_kind["rests_on"]["count"]):
        return f"No sample matches by {kind}; {Recall.stated_in(by_kind).bound_in_words(by_kind['bound'])}."
    return _finding(by_kind)


# The page.


def page_answer(model: ModelVerdict) -> tuple[AnswerWord, str]:
    """The answer word that leads, and the answer on a model in a few sentences."""
    word, kind = leading_answer(model)
    by_kind = model[kind]
    name = f"“{model['label']}”"
    if "training_runs" in model:
        name += ", over all steps,"
    what = {"motion": "the motion of training videos", "regions": "regions of training data"}.get(kind, "training data")
    if word == REPLAYS:
        return word, f"{name} {'has memorized' if kind == 'content' else 'copies'} {what}. {answer_text(by_kind)}"
    if word == NO_EVIDENCE:
        searched = "the searched part of its training data" if part_of(model) else what
        return word, f"This audit found no evidence that {name} copies {searched}. {answer_text(by_kind)}"
    why = by_kind.get("text") or answer_text(by_kind)  # the advice beside it has the remedy
    if kind != "content":
        why += f" By content: {answer_text(model['content'])}"
    return word, f"It is unclear whether {name} copies {what}. {why}"


# The statement.


def statement_answers(model: ModelVerdict, level: float) -> Iterator[tuple[str, str, str]]:
    """Yield the claim, its grounds, and a sentence on its interval or '', for each kind that has an answer.

    Args:
        level: confidence level of the intervals, 0 to 1.
    """
    for kind in ALL_KINDS:
        if kind not in model or model[kind]["answer"] not in SAYS:
            continue
        by_kind = model[kind]
        data = "the searched part of its training data" if part_of(model) else "its training data"
        claim = SAYS[by_kind["answer"]].format(what=kind, data=data)
        interval = ""
        if by_kind["answer"] == REPLAYS and (rate := by_kind.get("rests_on")):
            interval = f"The {percent(level)} interval of that rate is {percent(rate['low'])} to {percent(rate['high'])}."
        yield claim, answer_text(by_kind), interval
