"""The answer of an audit in words: a table that fits a terminal, the strongest match, and notes on every model."""

from __future__ import annotations

import math
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, takewhile
from typing import Any

from ..features.metrics import KINDS, REGIONS, _aligning_metrics
from ..features.statistics import Interval
from ._text import (
    as_shown,
    check_sentences,
    copy_notes,
    coverage_sentences,
    findings_sentences,
    headline,
    match_sentence,
    on_one_line,
    percent,
    review_sentences,
    unread,
    unusable_sentences,
)
from .answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, WORDS, difference_interval

SHOWN = {"content": "content", "motion": "motion", REGIONS: "regions"}
"""Kind of a verdict -> what people see of it."""
WIDTH, LABEL, CELL = 80, 23, 27
"""Columns of the table, of the name of a model, and of an answer."""
FEW = 0.05
"""Share of real clips above which a threshold tells little, because chance reaches it."""
_PLACES = 5
"""Matches whose places the summary names."""
LONGEST = 64
"""Letters of a clip's name in the summary; a longer one is cut in its middle."""

_SCREEN = 19
"""Lines of a brief summary that leave room for the paths of the results on a terminal of 24 lines."""
_MORE = "  and more: the CSV file of matches lists them all"
_BEGINNING = 30
"""Letters by which the reason of an answer is known in a paragraph."""
Model = Mapping[str, Any]
"""Part of a verdict on one model, see verdict.schema.yaml. Labels and names of clips are untrusted."""


def summary_lines(models: Sequence[Model], level: float) -> list[str]:
    """The answer as the end of a run prints it, in lines of at most WIDTH letters.

    Args:
        level: confidence level of the intervals, 0 to 1.
    """
    return _summary(models, level, KINDS)


def _summary(models: Sequence[Model], level: float, kinds: Sequence[str]) -> list[str]:
    counted = " or ".join(dict.fromkeys(things(model) for model in sorted(models, key=lambda model: not model["prompted"])))
    told = [*_headlines(models), f"Memorization rate of {counted}, with its {percent(level)} interval:"]
    told += ["", _line("", *(SHOWN[kind].capitalize() for kind in kinds))]
    for model in models:
        told += _row(
            on_one_line(model["label"]), [_cell(as_shown(model[kind]), WORDS[model[kind]["answer"]]) for kind in kinds]
        )
    told += [
        line
        for label, held_out in chance_of(models)
        for line in _row(label, [_cell(own, "") for own in held_out[: len(kinds)]])
    ]
    return [
        *told,
        *_reviewed(models),
        *_scenes_in_rate(models),
        *([] if _verified_pairs(models) else _strongest(models)),
        *(_moving_alike(models) if "motion" in kinds else []),
        *_strongest_parts(models),
        *_explained(models, kinds),
        *_covered(models),
        *_unusable(models),
    ]


def _reviewed(models: Sequence[Model]) -> list[str]:
    told = [f"{on_one_line(model['label'])}: {' '.join(own)}" for model in models if (own := review_sentences(model))]
    return [line for text in told for line in ["", *_wrapped(text)]]


def _scenes_in_rate(models: Sequence[Model]) -> list[str]:
    """Where many real items are flagged, the table alone would seem to contradict an answer that rests on copies."""
    crowded = (model["content"] for model in models if ((model["content"]["held_out"] or {}).get("share") or 0) > 2 * FEW)
    said = "The content rate counts flagged samples, which include the same scene. The answer rests on the verified copies."
    return ["", *_wrapped(said)] * any(one.get("findings") and one["verified"]["n"] for one in crowded)


def _verified_pairs(models: Sequence[Model]) -> list[Mapping[str, Any]]:
    return [match for model in models for match in model["content"]["worst"] if match.get("verified")]


def _headlines(models: Sequence[Model], only: int | None = None) -> list[str]:
    """The verified copies of each model, with its strongest pairs and its rates, or with `only` so many pairs."""
    told = []
    for model in (model for model in models if headline(model)):
        pairs = _verified_pairs([model])[: max(2, _PLACES // len(models)) if only is None else only]
        if model.get("coverage", {}).get("mode") != "whole":  # a window that was generated here has no seconds to look up
            pairs = [one if "generated_file" in one else {**one, "generated_s": None, "training_s": None} for one in pairs]
        told += _wrapped(f"{on_one_line(model['label'])}: {headline(model)}")
        told += _pair_lines(pairs, only is None and model["content"]["verified"]["n"] > len(pairs))
        told += _wrapped(" ".join(findings_sentences(model))) if only is None else []
    return [*told, ""] if told else []


def _score(match: Mapping[str, Any]) -> str:
    """Lettering verifies without a score."""
    return f"{match['score']:.2f}" if match["score"] else " n/a"


def _pair_lines(matches: Sequence[Mapping[str, Any]], more: bool) -> list[str]:
    # A sample that was generated here has no file, and its prompt says more than its id.
    matches = [{**one, "generated": f"“{on_one_line(one['prompt'], 40)}”"} if one.get("prompt") else one for one in matches]
    lines = [textwrap.wrap(f"{_score(one)}  {match_sentence(one)}", WIDTH - 8, break_on_hyphens=False) for one in matches]
    lines += [[_MORE.strip()]] * more
    return [f"{'  ' if not place else '        '}{line}" for own in lines for place, line in enumerate(own)]


def _line(label: str, first: str, second: str = "") -> str:
    return f"{label:{LABEL}}  {first:{CELL}} {second}".rstrip()


def _row(label: str, cells: Sequence[str]) -> list[str]:
    """A line of the table. A long label takes further lines."""
    first, *rest = textwrap.wrap(label, LABEL) or [""]
    return [_line(first, *cells), *(f"  {part}" for part in textwrap.wrap(" ".join(rest), LABEL - 2))]


def _cell(found: Mapping[str, Any] | None, word: str) -> str:
    """An answer with its share and interval, in CELL letters."""
    if found is None or found["share"] is None:
        return word
    head = f"{word} {percent(found['share']):>{16 - len(word)}}"
    if len(cell := f"{head} {ends(found)}") <= CELL:
        return cell
    return f"{head} ({math.floor(100 * found['low'])}-{math.ceil(100 * found['high'])})"  # rounded outwards, to fit


def ends(found: Mapping[str, Any]) -> str:
    """The interval of a share in brackets.

    >>> ends({"low": 0.011, "high": 0.088}), ends({"low": 0.265, "high": 0.453})
    ('(1.1-8.8)', '(26-45)')
    """
    return f"({'-'.join(percent(found[end]).removesuffix(' %') for end in ('low', 'high'))})"


def chance_of(models: Sequence[Model]) -> Iterator[tuple[str, list[Mapping[str, Any] | None]]]:
    """For each corpus a label, and what chance does there by kind."""
    corpora = {model["corpus"]: model for model in models if any(model[kind]["held_out"] for kind in KINDS)}
    for corpus, model in corpora.items():
        named = f" ({on_one_line(corpus)})" if len(corpora) > 1 else ""
        found = [as_shown(model[kind])["held_out"] for kind in KINDS]
        stands_in = all(one.get("source") == "training" for one in found if one)
        yield f"{'Training-set' if stands_in else 'Held-out'} baseline{named}", found


def _strongest(models: Sequence[Model]) -> list[str]:
    """The strongest match of all models, with the names of both clips."""
    best = strongest_match(models)
    if best is None:
        return []
    if "duration_s" in best and any("generated_file" in best or model["coverage"]["mode"] == "whole" for model in models):
        return _places(models, best)
    names = {side: on_one_line(best.get(f"{side}_file", best[side]), 1000) for side in ("generated", "training")}
    about = f"Strongest match, {at_least(best['score'])} of 1"
    return ["", f"{about}:", *(f"  {side:9}  {shortened(name)}" for side, name in names.items())]


def _places(models: Sequence[Model], best: Mapping[str, Any]) -> list[str]:
    """The strongest flagged matches by content with their files and times, or the closest match if none is flagged."""
    flagged = [match for model in models for match in model["content"]["worst"] if match["memorised"]]
    shown = sorted(flagged, key=lambda match: -match["score"])[:_PLACES] or [best]
    head = "Strongest matches" if len(shown) > 1 else "Strongest match" + ("" if best["memorised"] else ", below the threshold")
    head = "Strongest match, a template" if len(shown) == 1 and shown[0].get("shared") else head
    total = sum(len(model["content"].get("templates", {}).get("replayed", model["replayed"]["content"])) for model in models)
    return ["", f"{head}:", *_pair_lines(shown, max(total, len(flagged)) > len(shown))]


def _moving_alike(models: Sequence[Model]) -> list[str]:
    """The strongest flagged matches by motion with their files and times, if the metric aligns segments."""
    told = []
    for model in (model for model in models if model["motion"]["definition"]["metric"] in _aligning_metrics()):
        flagged = [match for match in model["motion"]["worst"] if match["memorised"] and "duration_s" in match]
        shown, count = flagged[: max(2, _PLACES // len(models))], len(model["replayed"]["motion"])
        head = (
            f"{on_one_line(model['label'])}: {count} of {model['n_prompts']} {things(model)} match a training video in motion."
        )
        told += ["", *_wrapped(head), *_pair_lines(shown, count > len(shown))] if shown else []
    return told


def _covered(models: Sequence[Model]) -> list[str]:
    """Seconds compared of seconds present, in wrapped lines. What holds for all models is said once, at the end."""
    each = [coverage_sentences(model) for model in models]
    common = [text for own in each[:1] for text in own if all(text in other for other in each)]
    said = [f"{on_one_line(model['label'])}. {text}" for model, own in zip(models, each) for text in own if text not in common]
    return [*[""] * any(each), *(line for text in (*said, *common) for line in _wrapped(text))]


def _strongest_parts(models: Sequence[Model]) -> list[str]:
    """The answer on parts of pictures of each model that was asked for them, and its strongest one."""
    told = []
    for model in (model for model in models if REGIONS in model):
        found = model[REGIONS]
        told.append(f"{on_one_line(model['label'])}, {SHOWN[REGIONS]}: {_cell(found, WORDS[found['answer']])}.")
        told += [region_sentence(match) for match in found["worst"][:1] if match["memorised"]]
    return [line for text in told for line in ["", *_wrapped(" ".join(text.split()))]]


def strongest_match(models: Sequence[Model]) -> Mapping[str, Any] | None:
    """The best match by content of all models; by motion, if there is none by content."""
    for kind in KINDS:
        found = [match for model in models for match in model[kind]["worst"][:1]]
        if found:
            return max(found, key=lambda match: match["score"])
    return None


def at_least(score: float) -> str:
    """A score in words that do not depend on the processor, which moves the third digit.

    >>> at_least(0.9648), at_least(0.9701), at_least(0.31)
    ('at least 0.95', 'at least 0.95', 'at least 0.30')
    """
    return f"at least {math.floor(score * 20 + 1e-9) / 20:.2f}"


def shortened(name: str) -> str:
    """A name of at most LONGEST letters; the ends of a path say most."""
    half = (LONGEST - 1) // 2
    return name if len(name) <= LONGEST else f"{name[:half]}…{name[-half:]}"


def _explained(models: Sequence[Model], kinds: Sequence[str] = KINDS) -> list[str]:
    """Why an answer cannot be given, and where chance reaches a threshold, in wrapped lines."""
    said = []
    for model in models:
        label = on_one_line(model["label"])
        # The coverage has lines of its own.
        part = f"; {unread(model['coverage'])}" if "coverage" in model else ""
        reasons = {kind: model[kind]["reason"].removesuffix(part) for kind in kinds}
        if model.get("doubt") and set(reasons.values()) == {model["doubt"]}:
            said.append(f"{label}: {WORDS[INCONCLUSIVE]}. {sentence(model['doubt'])}")
            continue
        for kind in kinds:
            borrowed = (
                kind == "motion" and model[kind]["answer"] == REPLAYS and (model[kind]["held_out"] or {}).get("share") is None
            )
            if model[kind]["answer"] == INCONCLUSIVE or not model["n_ok"] or borrowed or model[kind].get("beyond_input"):
                said.append(f"{label}, {SHOWN[kind]}: {WORDS[model[kind]['answer']]}. {sentence(reasons[kind])}")
            said += [f"{label}, {SHOWN[kind]}: {text}" for text in [*calibrated_words(model, kind), *_dismissed(model, kind)]]
        moving = "motion" in kinds and model["motion"]["share"] is not None
        notes = [*_motionless(model), *_raised(model)] if moving else []
        said += [f"{label}: {text}" for text in [*_shared(model), *copy_notes(model), *check_sentences(model), *notes]]
    return [line for text in said for line in ["", *_wrapped(text)]]


def _unusable(models: Sequence[Model]) -> list[str]:
    """What could not be compared, and why, in wrapped lines. The clips of a corpus are named once for all its models."""
    several = len({model["corpus"] for model in models}) > 1
    said: dict[str, None] = {}
    for model in models:
        for side, text in unusable_sentences(model).items():
            whose = model["label"] if side == "generated" else model["corpus"] if several else ""
            said[f"{on_one_line(whose)}: {text}" if whose else text] = None
    return [line for text in said for line in ["", *_wrapped(text)]]


def _shared(model: Model) -> list[str]:
    """A caution where clips match by what many training clips have in common."""
    shared = model.get("shared")
    scenes = (model["content"].get("findings") or {}).get("check", {}).get("neighbours", {}).get("of")
    if not shared or scenes or "templates" in model["content"]:
        return []
    count = f"{shared['n']} of {shared['of']} matching samples match several training items at once"
    return [f"{count}, perhaps through a common logo or layout: review them."]


def _wrapped(text: str) -> list[str]:
    return textwrap.wrap(text, WIDTH, break_on_hyphens=False)


def sentence(reason: str) -> str:
    """A reason as a sentence. A name in it keeps its letters."""
    return f"{reason[:1].upper()}{reason[1:]}{'' if reason.endswith('.') else '.'}"


def calibrated_words(model: Model, kind: str) -> list[str]:
    """The answer at a threshold that hardly any real clip reaches, where many reach the one in force, or where it accuses."""
    found, there = model[kind], model[kind].get("calibrated")
    floor = (found["held_out"] or {}).get("share") or 0
    if not there or found["share"] is None or "templates" in found:
        return []
    if found.get("verified", {}).get("n") and (there["low"] or 0) <= ((there["held_out"] or {}).get("high") or 0):
        return []  # the copies decide there, too, and its rate adds nothing
    threshold = found["definition"]["threshold"]
    often = [f"The threshold {threshold:g} has a false-positive rate of {percent(floor)}."] if floor > FEW else []
    if not (often and there["threshold"] > threshold) and (there["answer"] != REPLAYS or found["answer"] == REPLAYS):
        return []
    measured = (there["held_out"] or {}).get("share")  # by clips that did not choose the threshold, where there are any
    rate = percent(there["rate"] if measured is None else measured)
    higher = f"At the threshold {there['threshold']:.2f}, with {rate} false positives"
    open_now = found["answer"] == INCONCLUSIVE != there["answer"]
    taken = [f"To use this as the verdict, set {kind}: {{threshold: {there['threshold']:g}}}."] if open_now else []
    return [" ".join([*often, f"{higher}: {WORDS[there['answer']]}, {percent(there['share'] or 0)} {ends(there)}.", *taken])]


def notes_of(model: Model) -> list[str]:
    """What limits the numbers of a model, in short sentences."""
    counted, said = things(model), []
    for kind in (kind for kind in SHOWN if kind in model and model[kind]["share"] is not None):
        said += [*_scored(model, kind, counted), *_matches(model, kind), *_dismissed(model, kind)]
        said += [f"{SHOWN[kind].capitalize()}: {text}" for text in calibrated_words(model, kind)]
        said += _uncalibrated(model, kind)
    tries = max(model[kind]["tries"] for kind in KINDS)
    said += [f"A prompt counts if any of its {tries} samples matches."] if tries > 1 else []
    training, unusable = model["training"], unusable_sentences(model)
    said += unusable.values()
    if (absent := training["n_clips"] - training["n_compared"]) and "training" not in unusable:  # of an earlier release
        said.append(f"{absent} of {training['n_clips']} training items could not be compared.")
    if model["n_failed"] and (model["prompted"] or "generated" not in unusable):
        failed = "produced no sample" if model["prompted"] else "were not generated"
        said.append(f"{model['n_failed']} of {model['n_prompts']} {counted} {failed}.")
    return [
        *said,
        *_raised(model),
        *_shared(model),
        *copy_notes(model),
        *check_sentences(model),
        *_looks(model),
        *_leaks(model),
    ]


def _motionless(model: Model) -> list[str]:
    total, lacking = model["n_prompts"], model["n_prompts"] - model["motion"]["n_scored"]
    why = "A score needs motion other than camera motion."
    return [f"{lacking} of {total} {things(model)} have no motion score. {why}"] if lacking else []


def _raised(model: Model) -> list[str]:
    definition = model["motion"]["definition"]
    few = definition.get("uncalibrated", {})
    if not (why := few.get("reason")):
        return []
    if few["n"] >= few["needs"]:
        return [f"The motion calibration is not used: {why}. The threshold is {definition['threshold']:g}."]
    told = f"The motion threshold is raised to {definition['threshold']:g}: {why}."
    return [f"{told} Most copies of a motion onto another subject score lower."]


def _looks(model: Model) -> list[str]:
    count = model["content"].get("verified", {}).get("n_worth_a_look")
    near = f"{count} sample{'s score' if count != 1 else ' scores'} below the threshold, but as high as some known copies"
    return [f"{near}: worth a look."] if count else []


def _scored(model: Model, kind: str, counted: str) -> list[str]:
    scored, total = model[kind]["n_scored"], model["n_prompts"]
    lacking = f"{total - scored} of {total} {counted} have no {kind.removesuffix('s')} score, and count as not memorized."
    return [lacking] if scored < total else []


def _matches(model: Model, kind: str) -> list[str]:
    """Strong matches that chance explains are worth a look."""
    count = len(model["replayed"][kind])
    count = len(model[kind]["templates"]["replayed"]) if "templates" in model[kind] else count
    if model[kind]["answer"] != NO_EVIDENCE or not count:
        return []
    matches, whose = ("1 strong match", "its") if count == 1 else (f"{count} strong matches", "their")
    return [f"{SHOWN[kind].capitalize()}: {matches} to review; {whose} rate is not above the held-out baseline."]


def _dismissed(model: Model, kind: str) -> list[str]:
    gone = model[kind].get("dismissed")
    if not gone:
        return []
    counted = f"{gone['n']} {things(model, gone['n'])}"
    return [
        f"Without {counted} whose matches were dismissed, the memorization rate of {SHOWN[kind]} is {percent(gone['share'])}."
    ]


def _uncalibrated(model: Model, kind: str) -> list[str]:
    few = model[kind]["definition"].get("uncalibrated")
    if not few or "reason" in few:
        return []
    counts = f"Calibrating the {SHOWN[kind]} threshold needs {few['needs']} real videos or images, and there are {few['n']}"
    return [f"{counts}: {model[kind]['definition']['threshold']:g} is used."]


def _leaks(model: Model) -> list[str]:
    """The held-out clips that are left out, and what stands in for them."""
    leaks, source = model.get("leaks", []), (model["content"]["held_out"] or {}).get("source")
    if not leaks:
        return []
    first = f"such as {leaks[0]['held_out']} (matches {leaks[0]['training']}, {leaks[0]['score']:.2f})"
    verb = "shows a training scene and is" if len(leaks) == 1 else "show a training scene and are"
    instead = ["The baseline uses training items instead, each compared with all others."] if source else []
    return [f"{len(leaks)} held-out item{'s' * (len(leaks) > 1)} {verb} excluded, {first}.", *instead]


def things(model: Model, count: int = 2) -> str:
    """What a verdict counts: prompts, or clips of a model that takes none."""
    return ("prompt" if model["prompted"] else "sample") + ("s" if count != 1 else "")


def comparison_of(models: Sequence[Model], level: float) -> list[str]:
    """Which of two models replays more, in sentences. Only models with the same prompts and corpus are ranked.

    Args:
        level: confidence level of the intervals, 0 to 1.
    """
    said = []
    for place, first in enumerate(models):
        for second in models[place + 1 :]:
            if first["corpus"] == second["corpus"] and set(first["prompts"]) == set(second["prompts"]):
                said += [text for kind in KINDS for text in _compared(first, second, kind, level)]
    return said


def _compared(first: Model, second: Model, kind: str, level: float) -> list[str]:
    """Two models by one kind, the worse one first."""
    if any(model[kind]["share"] is None or model[kind]["answer"] == INCONCLUSIVE for model in (first, second)):
        return []
    worse, better = sorted((first, second), key=lambda model: -model[kind]["share"])
    shares = (Interval(model[kind]["share"], model[kind]["low"], model[kind]["high"]) for model in (worse, better))
    gap = difference_interval(*shares)
    names = [on_one_line(model["label"]) for model in (worse, better)]
    if gap.low <= 0:
        return [f"{SHOWN[kind].capitalize()}: {names[0]} and {names[1]} do not differ significantly."]
    points = " to ".join(percent(end).removesuffix(" %") for end in gap[1:])
    more = f"{names[0]} memorizes more than {names[1]}, by {points} percentage points"
    return [f"{SHOWN[kind].capitalize()}: {more} ({percent(level)} interval)."]


def region_sentence(match: Mapping[str, Any]) -> str:
    """Which seconds of a training clip appear where in a generated clip.

    Args:
        match: strongest match by regions, see verdict.schema.yaml.
    """
    seconds = match["training_seconds"]
    times = f"seconds {seconds[0]:.1f} to {seconds[1]:.1f} of " if seconds else ""
    part = "" if match["part"] == "the whole picture" else f"{match['part']} of "
    file = f" ({on_one_line(match['generated_file'])})" if "generated_file" in match else ""
    told = f"{part}{times}training {'video' if seconds else 'item'} {match['training']}"
    verb = "appear" if seconds and not part else "appears"
    place = match["place"].replace("picture", "frame")  # verdicts store 'the whole picture'
    return f"{told[0].upper()}{told[1:]} {verb} in {place} of sample {match['generated']}{file}."


def _paragraphs(lines: Iterable[str]) -> list[list[str]]:
    return [list(own) for is_text, own in groupby(lines, bool) if is_text]


def _brief_summary(verdict: Mapping[str, Any]) -> list[str]:
    """The lines of a verdict's summary without its notes, which the page has. Why an answer is missing stays."""
    models = list(verdict["models"].values())
    told = {"content": (INCONCLUSIVE, UNDEFINED), "motion": (INCONCLUSIVE,)}
    open_ones = (model[kind] for model in models for kind, answers in told.items() if model[kind]["answer"] in answers)
    reasons = [sentence(found["reason"])[:_BEGINNING] for found in open_ones]
    notes = [own for own in _paragraphs(_explained(models)) if not any(reason in " ".join(own) for reason in reasons)]
    shown = [own for own in _paragraphs(verdict["summary"]) if own not in notes]
    shown = [[*takewhile(lambda line: not line.startswith("Self-test:"), own)] for own in shown]
    for most in range(_PLACES, 1, -1):
        cut = [_with_first_pairs(own, most) for own in shown]
        if sum(len(own) + 1 for own in cut) <= _SCREEN + 1:
            break
    else:  # the answer and its table then come last, so that they stay on the screen
        end = next((place for place, own in enumerate(cut, 2) if own[0].startswith("Memorization rate of")), 0)
        for only in (2, 1, 0) if _headlines(models) else ():
            if sum(len(own) + 1 for own in cut[:end]) > _SCREEN + 1:
                cut[0] = _headlines(models, only)[:-1]
        cut = cut[end:] + cut[:end]
    return [line for own in cut for line in ("", *own)][1:]


def _with_first_pairs(paragraph: Sequence[str], most: int) -> list[str]:
    """A paragraph in which a list of _pair_lines has at most so many pairs."""
    kept, count = list[str](), 0
    for line in paragraph:
        count = count + (line[2] != " ") if line.startswith("  ") and (count or line[2:3].isdigit()) else 0
        kept += [line] if count <= most else [_MORE] * (kept[-1] != _MORE)
    return kept
