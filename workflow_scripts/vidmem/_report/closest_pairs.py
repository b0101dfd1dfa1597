"""The few pairs that are shown whatever the answer is, because a loose copy can stay below every threshold."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence

from .._records.answer import KindVerdict, SomeSamples
from .._records.match import Match
from .._records.values import Kind
from .._records.verdict import ModelVerdict
from .notes import SAMPLE_LISTS

MAX_PAIRS = 5
"""Pairs that are always shown: copies first, then flagged pairs, then those with the closest training items in turn."""

Pair = tuple[ModelVerdict, Match]
"""The verdict on a model, and one of its strongest matches."""


def parts_with_matches(model: ModelVerdict, kinds: Sequence[Kind]) -> list[KindVerdict | SomeSamples]:
    """The parts of a verdict that list matches by some kinds: the answers, and the lists of samples of that on content."""
    parts: list[KindVerdict | SomeSamples] = [model[kind] for kind in kinds if kind in model]
    if memorized := model["content"].get("memorized"):
        parts += [memorized[key] for key in SAMPLE_LISTS if key in memorized]
    return parts


def strongest_of(part: KindVerdict | SomeSamples) -> list[Match]:
    """The matches that a part of a verdict lists, the strongest first."""
    return [Match.from_verdict(stored) for stored in part["worst"]]


def closest_pairs(models: Sequence[ModelVerdict]) -> list[Pair]:
    """The closest pairs by content, copies first.

    One plain training image may come close to every sample of its subject, and would crowd the others out.
    So among the pairs that are not flagged, the training items of the closest ones take turns.
    """
    pairs = sorted(((model, match) for model in models for match in strongest_of(model["content"])), key=_by_strength)
    items = [match.source for _, match in pairs[:MAX_PAIRS]]
    seen = Counter[str]()
    turns = {}
    for place, (_, match) in enumerate(pairs):
        if (item := match.source) in items:
            seen[item] += 1
            turns[place] = (0, place) if match.flagged else (seen[item], items.index(item))
    return [pairs[place] for place in sorted(sorted(turns, key=turns.__getitem__)[:MAX_PAIRS])]


def _by_strength(pair: Pair) -> tuple[bool, bool, float]:
    _, match = pair
    return not match.verified, not match.flagged, -match.score
