"""After a first pass: align the best match by motion again, on the flow of the full estimator.

The rough flow ranks the source of a copy first, but scores it lower. The rivals keep their rough scores, for samples and for
real videos alike.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

import numpy as np

from .._base.identity import video_of
from .._base.logs import LOGGER
from .._datasets.recording import Recording, Recordings
from .._extract.clip_features import ClipFeatures
from .._metrics.flow_measures import FlowFeatures
from .._metrics.motion_rule import MotionRule
from ..errors import ClipError, VidmemError
from .exact_motion import MotionBlock, MotionMatch, motion_block
from .motion_rivals import above_rivals, is_own
from .motion_segments import Aligner, aligner_of
from .references import Candidates, ReferenceShards

CANDIDATES_PER_VIEW = 12
"""Other videos that a first pass compares with a query in each of its views: the source and its rivals, and some to spare."""
MIN_RESCORED_SCORE = 0.4
"""Score in the first pass from which the best match is aligned again. About one unrelated real video in ten reaches it."""
MAX_RESCORED_MATCHES = 2
"""Matches of a query that are aligned again. The next one is, if it has become the best."""
PADDING = 8
"""Frame pairs before and after a segment that are aligned with it."""


def fewer_candidates(queries: MotionBlock, found: Candidates, top: int) -> Candidates:
    """The best `top` candidates of each query, and at least CANDIDATES_PER_VIEW. A real video also keeps itself."""
    videos = np.vectorize(video_of, [str])
    is_other = (found.names != "") & (videos(found.names) != videos(queries.clip_ids)[:, None])
    is_spare = is_other & (is_other.cumsum(axis=1) > max(top, CANDIDATES_PER_VIEW))
    return Candidates(found.scores, np.where(is_spare, "", found.names))


@dataclass(frozen=True)
class FullMotion:
    """Scores matches again from the frames of their videos.

    Attributes:
        queries: the stored flows of the queries, which may be parts of their videos.
        query_footage, corpus_footage: the whole videos.
        flow_of: gives the flows of some frame pairs, float16 [P, 2, g, g], and their measures, float [P, 5].
    """

    queries: ClipFeatures
    query_footage: Recordings
    corpus_footage: Recordings
    flow_of: Callable[[Recording, range], tuple[np.ndarray, np.ndarray]]

    def above_rivals(
        self,
        block: MotionBlock,
        found: Sequence[list[MotionMatch]],
        references: ReferenceShards,
        rule: MotionRule,
        sides: str | None,
    ) -> list[list[MotionMatch]]:
        """What above_rivals gives, once the matches that come near a threshold have been aligned again."""
        found = list(found)
        judged = above_rivals(block, found, references, rule)
        for _ in range(MAX_RESCORED_MATCHES):
            due = {number: name for number, matches in enumerate(judged) if (name := _due_reference(matches))}
            for number, name in due.items():
                matches = [self._rescored(one, rule, sides) if one.reference == name else one for one in found[number]]
                found[number] = sorted(matches, key=lambda match: -(match.score or 0.0))
            for number, matches in zip(due, above_rivals(block, [found[number] for number in due], references, rule)):
                judged[number] = matches
        return judged

    def _rescored(self, match: MotionMatch, rule: MotionRule, sides: str | None) -> MotionMatch:
        try:
            return self._aligned_again(match, rule, sides)
        except (ClipError, VidmemError) as error:
            LOGGER.warning("%s and %s keep the motion score of the first pass: %s", match.query, match.reference, error)
            return match

    def _aligned_again(self, match: MotionMatch, rule: MotionRule, sides: str | None) -> MotionMatch:
        sample = self.query_footage([match.query])[match.query]
        source = self.corpus_footage([match.reference])[match.reference]
        searched = self.queries.table_of([match.query])["pair"].tolist()
        of_sample = _padded(match.query_pair, match.segment_frames, len(searched))
        of_source = _padded(match.reference_pair, round(match.segment_frames * match.speed), source.frames - 1)
        if rule.pairing == "aligned":  # only equal places are compared, so both parts must begin together
            of_source = range(min(of_sample.start, of_source.start), of_source.stop)
            of_sample = range(of_source.start, of_sample.stop)

        flows, measures = self.flow_of(sample, range(searched[0] + of_sample.start, searched[0] + of_sample.stop))
        query = motion_block([match.query], [len(flows)], flows, FlowFeatures(*measures.T), rule, query=True)
        flows, measures = self.flow_of(source, of_source)
        reference = motion_block([match.reference], [len(flows)], flows, FlowFeatures(*measures.T), rule)
        views = Aligner(query, rule, sides).matches(list(range(len(query.views))), reference)
        best = max(views, key=lambda view: view.score or 0.0)
        if best.score is None:  # the full flow shows nothing but natural motion
            return replace(match, score=0.0, support=0.0)

        sample_flows = query.flows[best.view][best.query_pair :][: best.segment_frames]
        source_flows = flows[best.reference_pair :][: max(rule.k, round(best.segment_frames * best.speed))]
        return replace(
            best,
            query_pair=of_sample.start + best.query_pair,
            reference_pair=of_source.start + best.reference_pair,
            support=aligner_of(rule).support(sample_flows, source_flows, best.speed),
        )


def _due_reference(matches: Sequence[MotionMatch]) -> str:
    """The training video of the best match, if that is to be aligned again; else ''."""
    best = next((match for match in matches if not is_own(match)), None)
    if best is None or best.support is not None or (best.score or 0.0) < MIN_RESCORED_SCORE:
        return ""
    return best.reference


def _padded(first: int, length: int, count: int) -> range:
    return range(max(0, first - PADDING), min(count, first + length + PADDING))
