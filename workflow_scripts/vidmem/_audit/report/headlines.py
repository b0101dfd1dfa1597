"""The answers at the head of the terminal's summary: a few sentences on one model, or a table of several."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ..._base.text import on_one_line, percent, percent_up, sentence, some
from ..._metrics.registry import KINDS, REGIONS
from ..decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, WORDS, cause_of
from ..decide.evidence import FLAGGED_PROMPTS, MEMORIZED
from ..decide.recall import RECALL_NOT_MEASURED, Recall
from ..decide.rules import OWN_PROMPTS
from .notes import SAMPLE_LISTS, Model, n_listed
from .outcome import leading_answer
from .phrases import ONLY_PAIRS, ends, is_of_images, wrapped

LABEL, CELL = 23, 27
"""Columns of a name and of an answer, in the table of several models."""


def answered_kinds(model: Model, kinds: Sequence[str]) -> list[str]:
    """The kinds whose answers are worth a line. Nobody expects images to move."""
    has_motion = model["n_ok"] and not is_of_images(model)
    return [kind for kind in kinds if kind in model and (kind != "motion" or has_motion)]


def answer_text(found: Mapping[str, Any]) -> str:
    """Why the answer on one kind is this one, and what would settle it. The page, the statement and --verbose share it."""
    if "text" in found:
        return " ".join(filter(None, (found["text"], found.get("remedy"))))
    rate = "" if found["share"] is None else f" The rate by score is {percent(found['share'])} {ends(found)}."
    return sentence(found["reason"]) + rate  # a verdict of a release


def pooled_label(model: Model) -> str:
    """The label of a model beside a result on all its samples, which may be those of many checkpoints."""
    return f"{model['label']} (all steps together)" if "training_runs" in model else model["label"]


def full_answers(models: Sequence[Model], kinds: Sequence[str]) -> list[str]:
    """The whole answer on each model and kind."""
    lines = []
    for model in models:
        for kind in answered_kinds(model, kinds):
            head = f"{on_one_line(pooled_label(model))}, {kind}: {WORDS[model[kind]['answer']]}."
            lines += wrapped(f"{head} {on_one_line(answer_text(model[kind]), 1000)}")
    return lines


def headline(model: Model, kinds: Sequence[str]) -> list[str]:
    """The gravest answer on a model with its finding, and then the answers on the other kinds."""
    word, leading = leading_answer(model)
    about = "" if leading == "content" else f" {leading}" if word == REPLAYS else f" on {leading}"
    finding = _finding(model[leading])
    for unusable in model.get("unusable", {}).values():  # a note below has the cause, with a file
        finding = finding.replace(cause_of(unusable), "")
    others = [kind for kind in answered_kinds(model, kinds) if kind != leading]
    if leading == "content" and "motion" in others and _is_motion_included(model):
        finding = f"{finding.removesuffix('.')}, motion included."
        others.remove("motion")
    lines = wrapped(f"{on_one_line(pooled_label(model))}: {WORDS[word]}{about}. {finding}")
    for kind in others:
        if not _is_alike_inconclusive(model[kind], model[leading]):
            lines += wrapped(_further_answer(kind, model[kind]), "  ")
    return lines


def _finding(found: Mapping[str, Any]) -> str:
    """What was found by one kind, without the tests that show it to be significant."""
    rate = found.get("rests_on", {})
    if found["answer"] != REPLAYS or rate.get("counts") != MEMORIZED or "verified" not in found:
        text = answer_text(found)
        for said_elsewhere in filter(None, (ONLY_PAIRS, found.get("recall", {}).get("text"))):
            text = text.replace(f" {said_elsewhere}", "")
        return on_one_line(text, 1000)
    samples = f"{rate['count']:,} of {some(rate['n'], 'sample')} ({percent(rate['rate'])})"
    n_copies = found["verified"]["n"]
    are_copies = "are verified copies" if n_copies > 1 else "is a verified copy"
    if n_copies == rate["count"]:
        return f"{samples} {are_copies}."
    of_them = f"and {n_copies:,} of them" if n_copies else "but none"
    return f"{samples} {'reproduces' if rate['count'] == 1 else 'reproduce'} training data, {of_them} {are_copies}."


def _is_motion_included(model: Model) -> bool:
    """Whether the verified copies are just the samples that match by motion."""
    motion = model["motion"]
    if motion["answer"] != REPLAYS or not (flagged := motion.get("per_sample")):
        return False
    return motion.get("n_copies") == round(flagged["rate"] * flagged["n"]) == model["content"]["verified"]["n"]


def _is_alike_inconclusive(found: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    is_for_one_reason = found["reason"].startswith(other["reason"]) or found.get("rule") == "motion_of_doubtful_copies"
    return found["answer"] == other["answer"] == INCONCLUSIVE and is_for_one_reason


def _further_answer(kind: str, found: Mapping[str, Any]) -> str:
    if found["answer"] == UNDEFINED:
        return f"The {kind} could not be compared: {on_one_line(found['reason'])}."
    if found["answer"] == REPLAYS:
        return f"It has memorized {kind}. {_finding(found)}"
    if found["answer"] != NO_EVIDENCE:
        return f"The answer on {kind} is {WORDS[found['answer']]}. {_finding(found)}"
    if "bound" in found and not found.get("rests_on", {}).get("count"):
        return f"No sample matches by {kind}; {Recall.stated_in(found).bound_in_words(found['bound'])}."
    return _finding(found)


def answer_table(models: Sequence[Model], kinds: Sequence[str]) -> list[str]:
    """A row for each model. What does not fit a cell follows in sentences, each once for all models that it is about."""
    columns = [kind for kind in KINDS if any(kind in answered_kinds(model, kinds) for model in models)]
    lines = [_table_line("Model", [kind.capitalize() for kind in columns])]
    remarks: dict[str, list[str]] = {}
    for model in models:
        label = textwrap.wrap(on_one_line(pooled_label(model)), LABEL, subsequent_indent="  ")
        cells = [_cell(model[kind], kind) for kind in columns]
        for row in range(max(map(len, (label, *cells)))):
            lines.append(_table_line("".join(label[row : row + 1]), ["".join(cell[row : row + 1]) for cell in cells]))
        for text in _remarks(model, kinds):
            remarks.setdefault(text, []).append(on_one_line(model["label"]))
    return lines + [line for text, labels in remarks.items() for line in wrapped(f"{', '.join(labels)}: {text}")]


def _remarks(model: Model, kinds: Sequence[str]) -> Iterator[str]:
    for kind in answered_kinds(model, kinds):
        is_said = kind != "content" and _is_alike_inconclusive(model[kind], model["content"])
        if not is_said and (kind == REGIONS or model[kind]["answer"] == INCONCLUSIVE or not model["n_ok"]):
            yield _further_answer(kind, model[kind])
    if model["content"]["answer"] == NO_EVIDENCE and OWN_PROMPTS in model["content"]["reason"]:
        yield sentence(OWN_PROMPTS)
    if model["content"]["answer"] != REPLAYS and any(n_listed([model], key) for key in SAMPLE_LISTS):
        yield "Some samples may be memorized. The report names them for review."


def _table_line(label: str, cells: Sequence[str]) -> str:
    return " ".join([f"{label:{LABEL}} ", *(f"{cell:{CELL}}" for cell in cells)]).rstrip()


def _cell(found: Mapping[str, Any], kind: str) -> list[str]:
    """The lines of an answer with the rate that it rests on, or with its bound."""
    word = WORDS[found["answer"]]
    if found["answer"] == REPLAYS and (rate := found.get("rests_on")):
        unit = "prompt" if rate["counts"] == FLAGGED_PROMPTS else "moving sample" if kind == "motion" else "sample"
        return [f"{word}, {percent(rate['rate'])}", f"  {rate['count']:,} of {some(rate['n'], unit)}"]
    if found["answer"] == NO_EVIDENCE and "bound" in found:
        recall = Recall.stated_in(found)
        if not recall.rules_out(found["bound"]):
            return [word, "  no rate is ruled out"]
        lines = [word, f"  its rate is below {percent_up(found['bound'])}"]
        return lines if recall.n else [*lines, f"  ({RECALL_NOT_MEASURED})"]
    return [word]
