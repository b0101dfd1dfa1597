"""Judge a match by motion against its *rivals*: the training videos that follow the best match of its query.

Among many videos, or before one fixed camera, every clip moves somewhat like several others. A copy moves like one.
docs/reference/methods/motion.md has the equation.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import compress, dropwhile, islice

import numpy as np

from ..._base.cache import Entry
from ..._base.identity import video_of
from ..._metrics.flow_encoder import SegmentAligner, encoder_key
from ..._metrics.motion_rule import MotionRule
from ..extract.clip_features import ClipFeatures
from .exact_motion import MotionBlock, MotionMatch
from .motion_segments import aligner_of
from .references import ReferenceShards

RIVALS = 8
"""Training videos whose mean evidence is that of chance. One that the corpus lacks counts as no evidence."""
AMONG = 32
"""Best matches of a query among which its rivals are sought."""
LARGE_CORPUS = 100
"""Videos from which a match is judged by its margin. Among fewer, the rivals are not the best of many, and vary too much."""
DUPLICATE_SHARE = 0.75
"""Two training videos have one motion if they align with this share of the evidence that the first has with itself."""


def above_rivals(
    queries: MotionBlock, found: Sequence[list[MotionMatch]], references: ReferenceShards, rule: MotionRule
) -> list[list[MotionMatch]]:
    """The matches of each query clip, the best first, with lower scores where its rivals match nearly as well."""
    aligner = aligner_of(rule)
    offset = aligner.margin_offset if any(found) and references.has_videos(LARGE_CORPUS) else None
    # The mean evidence of the rivals is at most that of the next matches, which is known without reading any flow.
    is_due = [offset is not None or _mean_evidence(matches[1:], aligner) > aligner.usual_chance for matches in found]
    if not any(is_due):
        return list(found)
    features = references.features_of({match.reference for matches in compress(found, is_due) for match in matches[:AMONG]})
    comparison = _Comparison(queries, features, rule)
    lowered = comparison.scaled if offset is None else partial(comparison.within_margins, offset=offset)
    return [lowered(matches) if due else matches for matches, due in zip(found, is_due)]


class _Comparison:
    """Compares the matches of some query clips with each other. `features` has the flows of the matched videos."""

    def __init__(self, queries: MotionBlock, features: ClipFeatures, rule: MotionRule) -> None:
        self._queries = queries
        self._features = features
        self._rule = rule
        self._aligner = aligner_of(rule)

    def scaled(self, matches: list[MotionMatch]) -> list[MotionMatch]:
        """The matches of one query, with their evidence divided by as much as the rivals exceed what is usual."""
        excess = _mean_evidence(self._rivals(matches[:AMONG]), self._aligner) / self._aligner.usual_chance
        if excess <= 1:
            return matches
        return [self._with_evidence(match, self._evidence(match.score) / excess) for match in matches]

    def within_margins(self, matches: list[MotionMatch], offset: float) -> list[MotionMatch]:
        """The matches of one query, the best first, each with no more evidence than `offset` and its margin."""
        rivals = self._rivals(matches[:AMONG])
        if not rivals:
            return matches
        support = {match: self._support(match) for match in matches[: matches.index(rivals[-1]) + 1]}
        chance = _mean_evidence(rivals, self._aligner) + sum(support[rival] for rival in rivals) / RIVALS
        lowered = []
        for match in matches:
            evidence = self._evidence(match.score)
            margin = evidence + support.get(match, 0.0) - chance
            lowered.append(self._with_evidence(match, min(evidence, offset + margin)))
        return sorted(lowered, key=lambda match: -(match.score or 0.0))

    def _with_evidence(self, match: MotionMatch, evidence: float) -> MotionMatch:
        return match if is_own(match) else replace(match, score=self._aligner.score_of(evidence))

    def _rivals(self, matches: Sequence[MotionMatch]) -> list[MotionMatch]:
        """The next matches after the best one, without its duplicates. A real video passes over its own, too."""
        if own := next(filter(is_own, matches), None):
            matches = [*self._unlike(own, matches)]
        return [*islice(self._unlike(matches[0], matches[1:]), RIVALS)] if matches else []

    def _unlike(self, first: MotionMatch, others: Sequence[MotionMatch]) -> Iterator[MotionMatch]:
        """The other matches, from the first on that is no duplicate of the training video of `first`."""
        rule, aligner = self._rule, self._aligner
        segment = self._segment(first)
        queries = cache(lambda: [aligner.prepare(rule.fields(flows), view) for view, flows in rule.seen(segment).items()])

        @cache
        def evidence(other: MotionMatch) -> float:
            def compute() -> float:
                found = aligner.align(queries(), rule.fields(around), False)
                return max((self._evidence(one.score) for one in found if one), default=0.0)

            around = self._segment(other, first.segment_frames)
            return Entry(segment, around, repr(rule), partial(encoder_key, rule.encoder)).get(compute)

        def is_duplicate(other: MotionMatch) -> bool:
            is_as_close = self._evidence(other.score) >= DUPLICATE_SHARE * self._evidence(first.score)
            return is_as_close and evidence(other) >= DUPLICATE_SHARE * evidence(first)

        return dropwhile(is_duplicate, (one for one in others if video_of(one.reference) != video_of(first.reference)))

    def _segment(self, match: MotionMatch, padding: int = 0) -> np.ndarray:
        """The flows of the matched part of a training video, and `padding` more on each side."""
        end = match.reference_pair + max(self._rule.k, round(match.segment_frames * match.speed)) + padding
        return self._features.of(match.reference)[max(0, match.reference_pair - padding) : end]

    def _support(self, match: MotionMatch) -> float:
        if match.support is not None:
            return match.support
        first = self._queries.starts[self._queries.clip_ids.index(match.query)] + match.query_pair
        of_query = self._queries.flows[match.view][first : first + match.segment_frames]
        return self._aligner.support(of_query, self._segment(match), match.speed)

    def _evidence(self, score: float | None) -> float:
        return float(self._aligner.evidence_of(np.array(score or 0.0)))


def _mean_evidence(matches: Sequence[MotionMatch], aligner: SegmentAligner) -> float:
    scores = np.array([match.score or 0.0 for match in matches[:RIVALS]])
    return float(aligner.evidence_of(scores).clip(0).sum()) / RIVALS


def is_own(match: MotionMatch) -> bool:
    """Whether a real video has matched itself."""
    return video_of(match.reference) == video_of(match.query)
