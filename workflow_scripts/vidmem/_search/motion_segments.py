"""Align whole segments of clips, by the aligner of a metric. Their best windows only say which pairs are worth it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import dropwhile, islice

import numpy as np

from .._base.cache import Entry, array_hash, get_all
from .._base.identity import video_of
from .._extract.clip_features import ClipFeatures
from .._metrics.flow_encoder import Alignment, SegmentAligner, encoder_key
from .._metrics.motion_rule import MotionRule
from .exact_motion import MotionBlock, MotionMatch, few_clips
from .references import Candidates, ReferenceShards

CANDIDATES = 32
"""References that are aligned with a query clip in each of its views."""
AT_ONCE = 2048
"""Query fields that are prepared at once. At all speeds they take up to 50 MB."""
NEIGHBOURS, AMONG = 8, 32
"""Next best training videos whose mean evidence is that of chance, and the matches among which they are sought."""
DUPLICATE_SHARE = 0.75
"""Two training videos have one motion if they align with this share of the evidence that the first has with itself."""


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
        self._query = cache(lambda index: _aligner_of(rule).prepare(fields(index), queries.views[index]))
        self._query_hash = cache(lambda index: array_hash(fields(index)))

    def matches(self, asked: list[int], block: MotionBlock, place: int = 0) -> list[MotionMatch]:
        """The match of each of some query clips with one clip of a block, both given by their places."""
        fields = counted_fields(block, place, self._rule.k, self._sides in ("either", "both", "reference"))
        source, aligned = array_hash(fields), self._rule.pairing == "aligned"
        method = cache(partial(encoder_key, self._rule.encoder))
        align = _aligner_of(self._rule).align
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


def above_neighbours(
    found: Sequence[list[MotionMatch]], references: ReferenceShards, rule: MotionRule
) -> list[list[MotionMatch]]:
    """The matches of each query, the best first, with lower scores where other training videos match nearly as well.

    In a narrow domain the same things move at the same places, so every video follows its neighbours. A copy follows one.
    """
    aligner = _aligner_of(rule)
    crowded = [own for own in found if _mean_evidence(own[1:], aligner) > aligner.usual_chance]  # _chance is at most that
    features = references.features_of({match.reference for own in crowded for match in own[:AMONG]}) if crowded else None
    chance = {own[0].query: _chance(own[:AMONG], features, rule) for own in crowded if features}

    def lowered(match: MotionMatch) -> MotionMatch:
        if (excess := chance.get(match.query, 0.0) / aligner.usual_chance) <= 1 or video_of(match.reference) == video_of(
            match.query
        ):
            return match
        return replace(match, score=aligner.score_of(_evidence(match.score, aligner) / excess))

    return [[*map(lowered, own)] for own in found]


def _chance(matches: Sequence[MotionMatch], features: ClipFeatures, rule: MotionRule) -> float:
    """Mean evidence of the next matches after the best one, without its duplicates. A real video passes over its own, too."""
    aligner = _aligner_of(rule)

    def flows(match: MotionMatch, margin: int = 0) -> np.ndarray:
        end = match.reference_pair + max(rule.k, round(match.segment_frames * match.speed)) + margin
        return features.of(match.reference)[max(0, match.reference_pair - margin) : end]

    def unlike(first: MotionMatch, others: Sequence[MotionMatch]) -> Iterator[MotionMatch]:
        queries = cache(lambda: [aligner.prepare(rule.fields(own), view) for view, own in rule.seen(flows(first)).items()])

        @cache
        def evidence(other: MotionMatch) -> float:
            def compute() -> float:
                found = aligner.align(queries(), rule.fields(around), False)
                return max((_evidence(one.score, aligner) for one in found if one), default=0.0)

            around = flows(other, first.segment_frames)
            return Entry(flows(first), around, repr(rule), partial(encoder_key, rule.encoder)).get(compute)

        def is_duplicate(other: MotionMatch) -> bool:
            is_as_close = _evidence(other.score, aligner) >= DUPLICATE_SHARE * _evidence(first.score, aligner)
            return is_as_close and evidence(other) >= DUPLICATE_SHARE * evidence(first)

        return dropwhile(is_duplicate, (one for one in others if video_of(one.reference) != video_of(first.reference)))

    if own := [match for match in matches if video_of(match.reference) == video_of(match.query)]:
        matches = [*unlike(own[0], matches)]
    return _mean_evidence(unlike(matches[0], matches[1:]) if matches else (), aligner)


def _mean_evidence(matches: Iterable[MotionMatch], aligner: SegmentAligner) -> float:
    return sum(max(0.0, _evidence(one.score, aligner)) for one in islice(matches, NEIGHBOURS)) / NEIGHBOURS


def _evidence(score: float | None, aligner: SegmentAligner) -> float:
    return float(aligner.evidence_of(np.array(score or 0.0)))


def _aligner_of(rule: MotionRule) -> SegmentAligner:
    if rule.aligner is None:
        raise ValueError(f"the cosine {rule.cosine} aligns no segments")
    return rule.aligner
