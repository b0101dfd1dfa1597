"""Align whole segments of clips, by the aligner of a metric. Their best windows only say which pairs are worth it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, partial

import numpy as np

from ..._base.cache import Entry, array_hash, get_all
from ..._metrics.flow_encoder import Alignment, SegmentAligner, encoder_key
from ..._metrics.motion_rule import MotionRule
from .exact_motion import MotionBlock, MotionMatch, few_clips
from .references import Candidates

CANDIDATES = 32
"""References that are aligned with a query clip in each of its views."""
AT_ONCE = 2048
"""Query fields that are prepared at once. At all speeds they take up to 50 MB."""


def counted_fields(block: MotionBlock, index: int, k: int, filtered: bool) -> np.ndarray:
    """Fields of one clip of a block, float32 [P, d]. A field in no window that counts is zero."""
    own = slice(first := int(block.starts[index]), first + int(block.counts[index]))
    counts = block.natural[own] == "" if filtered else block.natural[own] != "short"
    if not counts.any():
        return block.fields[:0]
    return block.fields[own] * (np.convolve(counts, np.ones(k))[: len(counts)] > 0)[:, None]


def passes(queries: MotionBlock, found: Candidates, top: int) -> Iterator[Candidates]:
    """The candidates that are aligned, for a few query clips at a time; the others have none."""
    scores, names = (own[:, : max(top, CANDIDATES)] for own in found)
    for clips, _, _ in few_clips(queries, AT_ONCE):
        chosen = np.zeros((len(names), 1), bool)
        chosen[clips] = True
        yield Candidates(np.where(chosen, scores, -np.inf), np.where(chosen, names, ""))


class Aligner:
    """Aligns the query clips of a block with one reference after another.

    Args:
        sides: whose natural windows are left out, see NaturalMotionFilter; None for no filter. 'both' counts as 'either'.
    """

    def __init__(self, queries: MotionBlock, rule: MotionRule, sides: str | None) -> None:
        self._queries, self._rule, self._sides = queries, rule, sides
        # These do not refer to self, so their memory is free as soon as the aligner is dropped.
        fields = partial(counted_fields, queries, k=rule.k, filtered=sides in ("either", "both", "query"))
        self._query = cache(lambda index: aligner_of(rule).prepare(fields(index), queries.views[index]))
        self._query_hash = cache(lambda index: array_hash(fields(index)))

    def matches(self, asked: list[int], block: MotionBlock, place: int = 0) -> list[MotionMatch]:
        """The match of each of some query clips with one clip of a block, both given by their places."""
        fields = counted_fields(block, place, self._rule.k, self._sides in ("either", "both", "reference"))
        source, aligned = array_hash(fields), self._rule.pairing == "aligned"
        method = cache(partial(encoder_key, self._rule.encoder))
        align = aligner_of(self._rule).align
        entries = [Entry(source, method, self._query_hash(index), self._queries.views[index], aligned) for index in asked]

        def compute(new: list[int]) -> list[Sequence]:
            return [one or () for one in align((self._query(asked[one]) for one in new), fields, aligned)]

        found = get_all(entries, compute)
        return [self._match(index, one, block.clip_ids[place], len(fields)) for index, one in zip(asked, found)]

    def _match(self, index: int, alignment: Sequence, name: str, length: int) -> MotionMatch:
        queries, k = self._queries, self._rule.k
        if not alignment:
            return MotionMatch(queries.clip_ids[index], name, None, -1, -1)
        found = Alignment(*alignment)
        # Figures show a whole window from these places on.
        places = min(found.first, int(queries.counts[index]) - k), min(found.second, length - k)
        return MotionMatch(queries.clip_ids[index], name, found.score, *places, queries.views[index], found.fields, found.speed)


def aligner_of(rule: MotionRule) -> SegmentAligner:
    """The aligner of a rule. Raises ValueError if it has none."""
    if rule.aligner is None:
        raise ValueError(f"the cosine {rule.cosine} aligns no segments")
    return rule.aligner
