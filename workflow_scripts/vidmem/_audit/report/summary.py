"""The answer of an audit as the terminal prints it: the answers first, then a few pairs, then what was left out."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import chain, zip_longest
from typing import Any

from ..._base.statistics import Interval
from ..._base.text import on_one_line, percent
from ..._metrics.registry import KINDS, METRICS, REGIONS
from ..decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, difference_interval
from .checkpoint_lines import MAX_LETTERS, checkpoint_paragraphs, run_answer_lines
from .closest_pairs import closest_pairs
from .headlines import answer_table, answered_kinds, full_answers, headline
from .notes import (
    DETAIL,
    NOT_COMPARED,
    SAMPLE_LISTS,
    Model,
    Note,
    contested_in_words,
    merged_notes,
    n_listed,
    notes_on,
    rare_scenes_in_words,
    steps_question,
)
from .phrases import match_sentence, pairs_warnings, part_of, part_warning, wrapped

SHOWN = {"content": "content", "motion": "motion", REGIONS: "regions"}
"""Kind of a verdict -> what people see of it."""
LONGEST = 64
"""Letters of a clip's name in the summary; a longer one is cut in its middle."""
_ONLY_COPIES = re.compile(r"verified cop(y|ies)(, motion included)?\.$")
"""The end of an answer below which copies need no heading."""
_MOST_PAIRS = 5
_MOST_NAMED = 3
"""Pairs under each heading where samples are named beside the copies, so that all fits a screen."""
_WARNINGS = (
    "uncertain_axes",
    "levels",
    "reviewed",
    "dismissed",
    "held_out_copies",
    "templates",
    "shared",
    "calibrated",
    "no_content_score",
)
"""Kinds of notes on a guess or a decision that may have changed the answer. Other explanations need --verbose."""


def summary_lines(models: Sequence[Model], level: float) -> list[str]:
    """The answer as the end of a run prints it, in lines that fit a terminal. The first paragraph has the answers.

    Args:
        level: not read; the page and the statement give the intervals.
    """
    return summary_of_audit(models, [*SHOWN])


def summary_of_audit(models: Sequence[Model], kinds: Sequence[str], verbose: bool = False) -> list[str]:
    """The same for some kinds. With `verbose` it has the whole answers, and all notes."""
    if verbose:
        answers = full_answers(models, kinds)
    else:
        answers = headline(models[0], kinds) if len(models) == 1 else answer_table(models, kinds)
        answers += [line for warning in pairs_warnings(models) if "motion" in kinds for line in wrapped(warning)]
    pairs = _pairs(models, kinds, names_samples=verbose or len(models) == 1)
    if pairs[:1] == ["Copies:"] and _ONLY_COPIES.search(" ".join(map(str.strip, answers))):
        del pairs[0]
    paragraphs = [
        [*run_answer_lines(models), *answers, *_part_lines(models), *pairs, *_note_lines(models, kinds, verbose)],
        _steps_question_lines(models),
        *checkpoint_paragraphs(models),
    ]
    return [line for paragraph in paragraphs if paragraph for line in ("", *paragraph)][1:]


def _part_lines(models: Sequence[Model]) -> list[str]:
    """The searched share of each corpus of which a part was stated."""
    parts = {model["corpus"]: part for model in models if (part := part_of(model))}
    lines = []
    for corpus, part in parts.items():
        is_of_all = all(model["corpus"] == corpus for model in models)
        lines += wrapped(part_warning(part) if is_of_all else f"Corpus {corpus}: {part_warning(part)}")
    return lines


def _steps_question_lines(models: Sequence[Model]) -> list[str]:
    """One option holds for all models, so it is offered once. It is never wrapped, so that it can be copied."""
    for model in models:
        if question := steps_question(model):
            return [*wrapped(question, further=""), f"  {on_one_line(model['possible_steps']['options'], MAX_LETTERS)}"]
    return []


def _pairs(models: Sequence[Model], kinds: Sequence[str], names_samples: bool) -> list[str]:
    """The pairs behind the answers, under a heading for each kind: copies, or else flagged pairs. The closest follow.

    Args:
        names_samples: whether there is room for the samples of _by_sources.
    """
    lines: list[str] = []
    listed: set[tuple[str, ...]] = set()
    by_sources = _by_sources(models) if names_samples else []
    has_steps = any("checkpoints" in model for model in models)
    # With steps the closest pairs always follow, and a copy among them belongs under its own heading.
    most = _MOST_NAMED if (by_sources or len(models) > 1) and not has_steps else _MOST_PAIRS
    has_content = False
    for kind in kinds:
        in_turn = zip_longest(*([(model, match) for match in _pairs_of(model, kind, names_samples)] for model in models))
        pairs = [pair for pair in chain.from_iterable(in_turn) if pair and _names_of(*pair) not in listed]
        if shown := pairs[: most - len(listed)]:
            is_copies = all(match.get("verified") for _, match in shown)
            lines.append("Copies:" if is_copies else f"Flagged by {SHOWN[kind]}:")
            lines += [line for model, match in shown for line in _pair_lines(model, match, len(models) > 1)]
            listed |= {_names_of(*pair) for pair in shown}
            n_copies = sum(model[kind].get("verified", {}).get("n", 0) for model in models)
            if is_copies and n_copies > len(shown):
                lines.append(f"  and {n_copies - len(shown):,} more")
            elif len(pairs) > len(shown):
                lines.append("  and more")
        if kind == "content":
            lines += by_sources
            has_content = bool(lines)
    if not has_content or has_steps:
        lines += _closest_lines(models, lines)
    return lines or closest_match_lines(models)


def _closest_lines(models: Sequence[Model], printed: Sequence[str]) -> list[str]:
    """The closest pairs that are not among some printed lines."""
    pairs = [_pair_lines(model, match, len(models) > 1) for model, match in closest_pairs(models)]
    others = [lines for lines in pairs if "\n".join(lines) not in "\n".join(printed)]
    heading = (
        "Loose copies can be missed. These pairs look most alike (1 is identical):"
        if others == pairs
        else "The next closest pairs:"
    )
    return [heading, *chain.from_iterable(others)] if others else []


def _by_sources(models: Sequence[Model]) -> list[str]:
    """The samples that are memorized without being copies, and those that are named for review. Models share a heading."""
    having = {key: [model for model in models if n_listed([model], key)] for key in SAMPLE_LISTS}
    memorizing = [model for model in models if model["content"]["answer"] == REPLAYS]
    sections = [
        ("Memorized, without a verified copy:", "unverified", [one for one in having["unverified"] if one in memorizing]),
        ("Memorized or chance, for review:", "unverified", [one for one in having["unverified"] if one not in memorizing]),
        (contested_in_words(*having["contested"]), "contested", having["contested"]),
        (rare_scenes_in_words(*having["rare_scenes"]), "rare_scenes", having["rare_scenes"]),
    ]
    lines = []
    for heading, key, own in sections:
        in_turn = zip_longest(*([(model, match) for match in model["content"]["memorized"][key]["worst"]] for model in own))
        if shown := [pair for pair in chain.from_iterable(in_turn) if pair][:_MOST_NAMED]:
            lines += wrapped(heading, further="")
            lines += [line for model, match in shown for line in _pair_lines(model, match, len(models) > 1)]
        if (n_more := n_listed(own, key) - len(shown)) > 0:
            lines.append(f"  and {n_more:,} more")
    for model in memorizing:
        if any(model in own for own in having.values()) and model["training_sources"]["found_by"]:  # else pairs name them
            names = [on_one_line(source["name"], 40) for source in model["content"]["memorized"]["sources"]]
            more = f" and {len(names) - _MOST_NAMED:,} more" * (len(names) > _MOST_NAMED)
            whose = f" of {on_one_line(model['label'])}" * (len(models) > 1)
            lines += wrapped(f"Exposed sources{whose}: {', '.join(names[:_MOST_NAMED])}{more}")
    return lines


def _names_of(model: Model, match: Mapping[str, Any]) -> tuple[str, ...]:
    """What tells the listed pairs apart. A match by regions repeats no other, because it also says where the copy lies."""
    return model["label"], match["generated"], match["training"], match.get("place", "")


def _pairs_of(model: Model, kind: str, names_by_sources: bool) -> list[Mapping[str, Any]]:
    """The verified copies of a model. Without any, the flagged pairs of an answer that points to them."""
    if kind not in model:
        return []
    copies = [match for match in model[kind]["worst"] if match.get("verified")]
    are_others_named = names_by_sources and kind == "content" and _by_sources([model])
    is_counted_above = names_by_sources and kind != "content"  # even if the matches may be chance
    if copies or are_others_named or (model[kind]["answer"] in (NO_EVIDENCE, UNDEFINED) and not is_counted_above):
        return copies
    return [match for match in model[kind]["worst"] if match["memorised"]]


def closest_match_lines(models: Sequence[Model]) -> list[str]:
    for model in models if (best := strongest_match(models)) else ():
        if any(match is best for kind in KINDS for match in model[kind]["worst"]):
            return ["Closest match:", *_pair_lines(model, best or {}, len(models) > 1)]
    return []


def pair_sentence(model: Model, match: Mapping[str, Any]) -> str:
    """Which sample of a model matches which training item, and where."""
    if "place" in match:
        return region_sentence(match)
    if "generated_file" not in match and match.get("prompt"):  # its prompt says more than its id
        number = re.search(r"-s(\d+)$", match["generated"])  # which tells the samples of one prompt apart
        match = {**match, "generated": f"“{on_one_line(match['prompt'], 40)}”{f' (sample {number[1]})' if number else ''}"}
    if "generated_file" not in match and model.get("coverage", {}).get("mode") != "whole":
        match = {**match, "generated_s": None, "training_s": None}  # a window that was generated here has no seconds
    return match_sentence(match)


def _pair_lines(model: Model, match: Mapping[str, Any], with_label: bool) -> list[str]:
    text = pair_sentence(model, match)
    score = f"{match['score']:.2f}" if match["score"] else " n/a"  # lettering verifies without a score
    label = f"{on_one_line(model['label'])}: " if with_label else ""
    if "checkpoint" in match:
        label += f"{match['checkpoint']}: "
    if match.get("shared"):
        text += " (a template)"
    return wrapped(f"{score}  {label}{text.replace(' (one moment)', '')}", "  ", " " * 8)


def _note_lines(models: Sequence[Model], kinds: Sequence[str], verbose: bool) -> list[str]:
    """The notes, each once for all models that it is about. That on a searched part stands beside the answers."""
    notes = [note for note in merged_notes(models, tuple(kinds)) if note.kind != "searched_part"]
    return [line for note in notes if verbose or _is_warning(note, models) for line in wrapped(note.text, "Note: ")]


def _is_warning(note: Note, models: Sequence[Model]) -> bool:
    if note.kind == "no_motion_score":
        answers = [model["motion"]["answer"] for model in models]
        return NO_EVIDENCE in answers or (len(models) == 1 and answers != [UNDEFINED])  # a table counts "moving samples"
    if note.kind in ("held_out_takes", "real_copies", "common_scenes"):
        return any(model["content"]["answer"] != REPLAYS for model in models)
    if note.kind == "regularization":
        return note.numbers["n"] > 0
    return note.priority == NOT_COMPARED or (note.priority < DETAIL and note.kind in _WARNINGS)


def notes_of(model: Model) -> list[str]:
    """What limits or explains the answer on a model, in sentences."""
    return [note.text for note in notes_on(model)]


def common_to(notes: Sequence[Sequence[str]]) -> list[str]:
    """The notes that each of several models has, from those of each model."""
    return [text for text in notes[0] if all(text in own for own in notes)] if len(notes) > 1 else []


def thresholds_in_words(models: Sequence[Model]) -> str:
    """The scores from which samples are flagged. Corpora are named if their thresholds differ."""
    by_corpus: dict[str, dict[str, str]] = {}
    for model in models:
        for kind in answered_kinds(model, [*SHOWN]):
            rule = model[kind]["definition"]
            value = "not set" if rule["threshold"] is None else f"{rule['threshold']:.3g}"
            metric = METRICS[rule["metric"]].label.format(k=rule.get("k", "k")) if rule["metric"] in METRICS else rule["metric"]
            by_corpus.setdefault(model["corpus"], {})[kind] = f"{value} for {SHOWN[kind]} ({metric})"
    texts = {corpus: " and ".join(own.values()) for corpus, own in by_corpus.items()}
    if len({*texts.values()}) > 1:
        texts = {corpus: f"{text} in the corpus “{corpus}”" for corpus, text in texts.items()}
    return f"The threshold is {'; '.join(dict.fromkeys(texts.values()))}."


def chance_of(models: Sequence[Model]) -> Iterator[tuple[str, list[Mapping[str, Any] | None]]]:
    """For each corpus a label, and the rate by score of its real items, by kind."""
    corpora = {model["corpus"]: model for model in models if any(model[kind]["held_out"] for kind in KINDS)}
    for corpus, model in corpora.items():
        named = f" ({on_one_line(corpus)})" if len(corpora) > 1 else ""
        found = [model[kind]["held_out"] for kind in KINDS]
        stands_in = all(one.get("source") == "training" for one in found if one)
        yield f"{'Training-set' if stands_in else 'Held-out'} baseline{named}", found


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
    """Two models by one kind, the worse one first. The rate that their answers rest on is compared."""
    pair = first, second
    if any(model[kind]["share"] is None or model[kind]["answer"] == INCONCLUSIVE for model in pair):
        return []
    rates = [model[kind].get("beyond_input") or model[kind].get("per_sample") for model in pair]
    copies = [(model[kind].get("findings") or {}).get("copies") for model in pair]
    if all(copies) and any(rate and rate["rate"] for rate in copies):
        rates = copies
    memorized = [model[kind].get("memorized") for model in pair]
    if all(copies) and all(memorized) and any(model[kind]["answer"] == REPLAYS for model in pair):
        rates = memorized
    intervals = [
        Interval(rate["rate"], rate["low"], rate["high"])
        if rate
        else Interval(*(model[kind][end] for end in ("share", "low", "high")))
        for model, rate in zip(pair, rates)
    ]
    worse, better = sorted((0, 1), key=lambda place: -intervals[place].value)
    gap = difference_interval(intervals[worse], intervals[better])
    names = [on_one_line(pair[place]["label"]) for place in (worse, better)]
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
