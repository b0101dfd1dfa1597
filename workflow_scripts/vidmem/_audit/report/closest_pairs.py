"""The few pairs that are shown whatever the answer is, because a loose copy can stay below every threshold."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from .notes import Model

MAX_PAIRS = 5

Pair = tuple[Model, Mapping[str, Any]]
"""The verdict on a model, and one of its strongest matches."""


def closest_pairs(models: Sequence[Model]) -> list[Pair]:
    """The closest pairs by content, copies first.

    One plain training image may come close to every sample of its subject, and would crowd the others out.
    So among the pairs that are not flagged, the training items of the closest ones take turns.
    """
    pairs = sorted(((model, match) for model in models for match in model["content"]["worst"]), key=_by_strength)
    items = [match["training"] for _, match in pairs[:MAX_PAIRS]]
    seen = Counter[str]()
    turns = {}
    for place, (_, match) in enumerate(pairs):
        if (item := match["training"]) in items:
            seen[item] += 1
            turns[place] = (0, place) if match["memorised"] else (seen[item], items.index(item))
    return [pairs[place] for place in sorted(sorted(turns, key=turns.__getitem__)[:MAX_PAIRS])]


def _by_strength(pair: Pair) -> tuple[bool, bool, float]:
    _, match = pair
    return not match.get("verified"), not match["memorised"], -match["score"]
