"""The answer of an audit as the terminal prints it: the answers first, then a few pairs, then what was left out."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import chain, zip_longest
from typing import NamedTuple

from .._audit.decide.answers import INCONCLUSIVE, NO_EVIDENCE, REPLAYS, UNDEFINED, difference_interval
from .._audit.decide.evidence import COPIES, FLAGGED_PROMPTS, FLAGGED_SAMPLES, MEMORIZED
from .._base.statistics import Interval
from .._base.text import on_one_line, percent, threshold_text
from .._metrics.registry import KINDS, METRICS, metric_label
from .._records.answer import KindVerdict, Rate, SampleList, ScoreBaseline
from .._records.match import Match, score_text
from .._records.values import Kind
from .._records.verdict import ModelVerdict
from .answer_table import answer_table
from .answer_words import (
    ALL_KINDS,
    answered_kinds,
    headline,
    headline_ends_with_copies,
    whole_answer,
    whole_answer_ends_with_copies,
)
from .checkpoint_lines import MAX_LETTERS, checkpoint_paragraphs, run_answer_lines
from .closest_pairs import Pair, closest_pairs, strongest_of
from .notes import (
    DETAIL,
    NOT_COMPARED,
    SAMPLE_LISTS,
    Note,
    contested_in_words,
    descriptor_of_models,
    merged_notes,
    n_listed,
    notes_to_send,
    rare_scenes_in_words,
    steps_question,
)
from .outcome import n_copies
from .phrases import is_read_whole, match_sentence, pairs_warnings, part_of, part_warning, region_sentence, wrapped

LONGEST = 64
"""Letters of a clip's name in the summary; a longer one is cut in its middle."""
_MOST_PAIRS = 5
_MOST_NAMED = 3
"""Pairs under each heading where samples are named beside the copies, so that all fits a screen."""
_WARNINGS = (
    "descriptor",
    "uncertain_axes",
    "levels",
    "reviewed",
    "dismissed",
    "held_out_copies",
    "against_training",
    "templates",
    "shared",
    "calibrated",
    "no_content_score",
)
"""Kinds of notes on a guess or a decision that may have changed the answer. Other explanations need --verbose."""


class _Section(NamedTuple):
    """Some pairs under a heading, and the lines that follow them, such as 'and 3 more'."""

    heading: str
    pairs: list[Pair]
    closing: list[str]
    lists_copies: bool = False


def summary_lines(models: Sequence[ModelVerdict], level: float) -> list[str]:
    """The answer as the end of a run prints it, in lines that fit a terminal. The first paragraph has the answers.

    Args:
        level: not read; the page and the statement give the intervals.
    """
    return summary_of_audit(models, ALL_KINDS)


def summary_of_audit(models: Sequence[ModelVerdict], kinds: Sequence[Kind], verbose: bool = False) -> list[str]:
    """The same for some kinds. With `verbose` it has the whole answers, and all notes."""
    warnings = pairs_warnings(models) if "motion" in kinds else []
    sections = _sections(models, kinds, names_samples=verbose or len(models) == 1)
    if verbose:
        answers = full_answers(models, kinds)
        last_kinds = answered_kinds(models[-1], kinds)[-1:]
        are_copies_announced = any(whole_answer_ends_with_copies(models[-1], kind) for kind in last_kinds)
    else:
        answers = _headline_lines(models[0], kinds) if len(models) == 1 else answer_table(models, kinds)
        answers += [line for warning in warnings for line in wrapped(warning)]
        are_copies_announced = len(models) == 1 and not warnings and headline_ends_with_copies(models[0], kinds)
    if are_copies_announced and sections and sections[0].lists_copies:
        sections[0] = sections[0]._replace(heading="")
    pairs = [line for section in sections for line in _section_lines(section, len(models) > 1)]
    paragraphs = [
        [*run_answer_lines(models), *answers, *_part_lines(models), *pairs, *_note_lines(models, kinds, verbose)],
        _steps_question_lines(models),
        *checkpoint_paragraphs(models),
    ]
    return [line for paragraph in paragraphs if paragraph for line in ("", *paragraph)][1:]


def full_answers(models: Sequence[ModelVerdict], kinds: Sequence[Kind]) -> list[str]:
    """The whole answer on each model and kind, in lines that fit a terminal."""
    return [line for model in models for kind in answered_kinds(model, kinds) for line in wrapped(whole_answer(model, kind))]


def _headline_lines(model: ModelVerdict, kinds: Sequence[Kind]) -> list[str]:
    leading, *further = headline(model, kinds)
    return [*wrapped(leading), *(line for text in further for line in wrapped(text, "  "))]


def _part_lines(models: Sequence[ModelVerdict]) -> list[str]:
    """The searched share of each corpus of which a part was stated."""
    parts = {model["corpus"]: part for model in models if (part := part_of(model))}
    lines = []
    for corpus, part in parts.items():
        is_of_all = all(model["corpus"] == corpus for model in models)
        lines += wrapped(part_warning(part) if is_of_all else f"Corpus {corpus}: {part_warning(part)}")
    return lines


def _steps_question_lines(models: Sequence[ModelVerdict]) -> list[str]:
    """One option holds for all models, so it is offered once. It is never wrapped, so that it can be copied."""
    for model in models:
        if question := steps_question(model):
            return [*wrapped(question, further=""), f"  {on_one_line(model['possible_steps']['options'], MAX_LETTERS)}"]
    return []


def _sections(models: Sequence[ModelVerdict], kinds: Sequence[Kind], names_samples: bool) -> list[_Section]:
    """The pairs behind the answers, in a section for each kind: copies, or else flagged pairs. The closest follow.

    Args:
        names_samples: whether there is room for the sections of _by_sources.
    """
    sections: list[_Section] = []
    listed: set[tuple[str, ...]] = set()
    by_sources = _by_sources(models) if names_samples else []
    has_steps = any("checkpoints" in model for model in models)
    # With steps the closest pairs always follow, and a copy among them belongs under its own heading.
    most = _MOST_NAMED if (by_sources or len(models) > 1) and not has_steps else _MOST_PAIRS
    has_content = False
    for kind in kinds:
        pairs = _in_turn([(model, _matches_to_list(model, kind, names_samples)) for model in models])
        pairs = [pair for pair in pairs if _key_of(pair) not in listed]
        if shown := pairs[: most - len(listed)]:
            are_copies = all(match.verified for _, match in shown)
            n_more = sum(map(n_copies, models)) - len(shown) if are_copies else 0
            closing = [f"  and {n_more:,} more"] if n_more > 0 else ["  and more"] * (len(pairs) > len(shown))
            sections.append(_Section("Copies:" if are_copies else f"Flagged by {kind}:", shown, closing, are_copies))
            listed |= set(map(_key_of, shown))
        if kind == "content":
            sections += by_sources
            has_content = bool(sections)
    if not has_content or has_steps:
        sections += _closest(models, sections)
    return sections or _closest_match(models)


def _in_turn(matches_by_model: Sequence[tuple[ModelVerdict, Sequence[Match]]]) -> list[Pair]:
    """The first match of each model, then the second of each, and so on."""
    turns = zip_longest(*([(model, match) for match in matches] for model, matches in matches_by_model))
    return [pair for pair in chain.from_iterable(turns) if pair]


def _closest(models: Sequence[ModelVerdict], printed: Sequence[_Section]) -> list[_Section]:
    """A section with the closest pairs by content that some sections do not have already; none without such pairs."""
    known = {(_key_of(pair), pair[1].score) for section in printed for pair in section.pairs}  # the score tells the kinds apart
    pairs = closest_pairs(models)
    others = [pair for pair in pairs if (_key_of(pair), pair[1].score) not in known]
    heading = "The next closest pairs:"
    if len(others) == len(pairs):
        heading = "Loose copies can be missed. These pairs look most alike (1 is identical):"
    return [_Section(heading, others, [])] if others else []


def _by_sources(models: Sequence[ModelVerdict]) -> list[_Section]:
    """The samples that are memorized without being copies, and those that are named for review. Models share a heading."""
    having = {key: [model for model in models if n_listed([model], key)] for key in SAMPLE_LISTS}
    memorizing = [model for model in models if model["content"]["answer"] == REPLAYS]
    unverified = having["unverified"]
    lists: list[tuple[str, SampleList, list[ModelVerdict]]] = [
        ("Memorized, without a verified copy:", "unverified", [model for model in unverified if model in memorizing]),
        ("Memorized or chance, for review:", "unverified", [model for model in unverified if model not in memorizing]),
        (contested_in_words(*having["contested"]), "contested", having["contested"]),
        (rare_scenes_in_words(*having["rare_scenes"]), "rare_scenes", having["rare_scenes"]),
    ]
    sections = []
    for heading, key, owners in lists:
        shown = _in_turn([(model, strongest_of(model["content"]["memorized"][key])) for model in owners])[:_MOST_NAMED]
        closing = [f"  and {n_more:,} more"] if (n_more := n_listed(owners, key) - len(shown)) > 0 else []
        if shown or closing:
            sections.append(_Section(heading if shown else "", shown, closing))
    for model in memorizing:
        is_named = any(model in owners for owners in having.values())
        if is_named and model["training_sources"]["found_by"]:  # otherwise the pairs name the sources
            names = [on_one_line(source["name"], 40) for source in model["content"]["memorized"]["sources"]]
            more = f" and {len(names) - _MOST_NAMED:,} more" * (len(names) > _MOST_NAMED)
            whose = f" of {on_one_line(model['label'])}" * (len(models) > 1)
            sections.append(_Section("", [], wrapped(f"Exposed sources{whose}: {', '.join(names[:_MOST_NAMED])}{more}")))
    return sections


def _key_of(pair: Pair) -> tuple[str, ...]:
    """What tells the listed pairs apart. A match by regions repeats no other, because it also says where the copy lies."""
    model, match = pair
    return model["label"], match.sample, match.source, match.sample_region


def _matches_to_list(model: ModelVerdict, kind: Kind, names_by_sources: bool) -> list[Match]:
    """The verified copies of a model. Without any, the flagged matches of an answer that points to them."""
    if kind not in model:
        return []
    matches = strongest_of(model[kind])
    copies = [match for match in matches if match.verified]
    are_others_named = names_by_sources and kind == "content" and _by_sources([model])
    is_counted_above = names_by_sources and kind != "content"  # even if the matches may be chance
    if copies or are_others_named or (model[kind]["answer"] in (NO_EVIDENCE, UNDEFINED) and not is_counted_above):
        return copies
    return [match for match in matches if match.flagged]


def _closest_match(models: Sequence[ModelVerdict]) -> list[_Section]:
    return [_Section("Closest match:", [pair], [])] if (pair := strongest_pair(models)) else []


def _section_lines(section: _Section, with_labels: bool) -> list[str]:
    pairs = (line for model, match in section.pairs for line in _pair_lines(model, match, with_labels))
    return [*wrapped(section.heading, further=""), *pairs, *section.closing]


def pair_sentence(model: ModelVerdict, match: Match, names_moment: bool = True) -> str:
    """Which sample of a model matches which training item, and where. For `names_moment`, see match_sentence."""
    if match.sample_region:
        return region_sentence(match)
    if not match.sample_file and match.prompt:  # its prompt says more than its id
        number = re.search(r"-s(\d+)$", match.sample)  # which tells the samples of one prompt apart
        match = replace(match, sample=f"“{on_one_line(match.prompt, 40)}”{f' (sample {number[1]})' if number else ''}")
    if not match.sample_file and not is_read_whole(model):
        match = replace(match, sample_s=None, source_s=None)  # a window that was generated here has no seconds
    return match_sentence(match, names_moment)


def _pair_lines(model: ModelVerdict, match: Match, with_label: bool) -> list[str]:
    text = pair_sentence(model, match, names_moment=False)
    label = f"{on_one_line(model['label'])}: " if with_label else ""
    if match.checkpoint:
        label += f"{match.checkpoint}: "
    if match.template:
        text += " (a template)"
    return wrapped(f"{score_text(match.score):>4}  {label}{text}", "  ", " " * 8)


def _note_lines(models: Sequence[ModelVerdict], kinds: Sequence[Kind], verbose: bool) -> list[str]:
    """The notes, each once for all models that it is about. That on a searched part stands beside the answers."""
    notes = [note for note in merged_notes(models, tuple(kinds)) if note.kind != "searched_part"]
    notes.sort(key=lambda note: note.kind != "descriptor")  # it is about the scores just above
    return [line for note in notes if verbose or _is_warning(note, models) for line in wrapped(note.text, "Note: ")]


def _is_warning(note: Note, models: Sequence[ModelVerdict]) -> bool:
    if note.kind == "no_motion_score":
        answers = [model["motion"]["answer"] for model in models]
        return NO_EVIDENCE in answers or (len(models) == 1 and answers != [UNDEFINED])  # a table counts "moving samples"
    if note.kind in ("held_out_takes", "real_copies", "common_scenes"):
        return any(model["content"]["answer"] != REPLAYS for model in models)
    if note.kind == "first_frames":
        return any(model["content"]["answer"] != NO_EVIDENCE for model in models)
    if note.kind == "regularization":
        return note.numbers["n"] > 0
    return note.priority == NOT_COMPARED or (note.priority < DETAIL and note.kind in _WARNINGS)


def notes_of(model: ModelVerdict) -> list[str]:
    """What limits or explains the answer on a model, for the report and the statement. Both name the descriptor on top."""
    return [note.text for note in notes_to_send(model) if note.kind != "descriptor"]


def common_to(notes: Sequence[Sequence[str]]) -> list[str]:
    """The notes that each of several models has, from those of each model."""
    return [text for text in notes[0] if all(text in of_model for of_model in notes)] if len(notes) > 1 else []


def thresholds_in_words(models: Sequence[ModelVerdict]) -> str:
    """The scores from which samples are flagged. Corpora are named if their thresholds differ."""
    by_corpus: dict[str, dict[str, str]] = {}
    for model in models:
        for kind in answered_kinds(model, ALL_KINDS):
            rule = model[kind]["definition"]
            value = threshold_text(rule["threshold"])
            name = rule["metric"]
            metric = metric_label(name, rule.get("k", "k"), descriptor_of_models(models)) if name in METRICS else name
            by_corpus.setdefault(model["corpus"], {})[kind] = f"{value} for {kind} ({metric})"
    texts = {corpus: " and ".join(by_kind.values()) for corpus, by_kind in by_corpus.items()}
    if len({*texts.values()}) > 1:
        texts = {corpus: f"{text} in the corpus “{corpus}”" for corpus, text in texts.items()}
    return f"The threshold is {'; '.join(dict.fromkeys(texts.values()))}."


def chance_of(models: Sequence[ModelVerdict]) -> Iterator[tuple[str, list[ScoreBaseline | None]]]:
    """For each corpus a label, and the rate by score of its real items, by kind."""
    corpora = {model["corpus"]: model for model in models if any(model[kind]["held_out"] for kind in KINDS)}
    for corpus, model in corpora.items():
        named = f" ({on_one_line(corpus)})" if len(corpora) > 1 else ""
        baselines = [model[kind]["held_out"] for kind in KINDS]
        stands_in = all(baseline.get("source") == "training" for baseline in baselines if baseline)
        yield f"{'Training-set' if stands_in else 'Held-out'} baseline{named}", baselines


def strongest_pair(models: Sequence[ModelVerdict]) -> Pair | None:
    """The best match by content of all models, with its model; by motion, if there is none by content."""
    for kind in KINDS:
        if pairs := [(model, match) for model in models for match in strongest_of(model[kind])[:1]]:
            return max(pairs, key=lambda pair: pair[1].score)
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


def comparison_of(models: Sequence[ModelVerdict], level: float) -> list[str]:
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


def _compared(first: ModelVerdict, second: ModelVerdict, kind: Kind, level: float) -> list[str]:
    """Two models by one kind, the worse one first. The rate that their answers rest on is compared."""
    pair = first, second
    if any(model[kind]["share"] is None or model[kind]["answer"] == INCONCLUSIVE for model in pair):
        return []
    counts, intervals = _comparable_rates([model[kind] for model in pair])
    worse, better = sorted((0, 1), key=lambda place: -intervals[place].value)
    gap = difference_interval(intervals[worse], intervals[better])
    names = [on_one_line(pair[place]["label"]) for place in (worse, better)]
    heading = f"{kind.capitalize()}, by the rate of {counts}"
    if gap.low <= 0:
        return [f"{heading}: {names[0]} and {names[1]} do not differ significantly."]
    points = " to ".join(percent(end).removesuffix(" %") for end in gap[1:])
    more = f"{names[0]} memorizes more than {names[1]}, by {points} percentage points"
    return [f"{heading}: {more} ({percent(level)} interval)."]


def _comparable_rates(answers: Sequence[KindVerdict]) -> tuple[str, list[Interval]]:
    """The strictest rate that some answers on one kind all have: what it counts, and that of each answer."""
    counts: str = FLAGGED_SAMPLES
    rates: Sequence[Rate | None] = [answer.get("beyond_input") or answer.get("per_sample") for answer in answers]
    copies = [findings["copies"] if (findings := answer.get("findings")) else None for answer in answers]
    if all(copies) and any(rate and rate["rate"] for rate in copies):
        counts, rates = COPIES, copies
    memorized = [answer.get("memorized") for answer in answers]
    if all(copies) and all(memorized) and any(answer["answer"] == REPLAYS for answer in answers):
        counts, rates = MEMORIZED, memorized
    return counts if all(rates) else FLAGGED_PROMPTS, [
        Interval(rate["rate"], rate["low"], rate["high"])
        if rate
        else Interval(answer["share"] or 0.0, answer["low"] or 0.0, answer["high"] or 0.0)
        for answer, rate in zip(answers, rates)
    ]
