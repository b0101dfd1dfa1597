"""After a first pass: align the best match by motion again, on the flow of the full estimator.

The rough flow ranks the source of a copy first, but scores it lower. Samples and real videos go through the same steps.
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
from .motion_rivals import is_own
from .motion_segments import CANDIDATES, Aligner, aligner_of
from .references import Candidates

CANDIDATES_PER_VIEW = 12
"""Other videos that a first pass compares with a query in each of its views: the source and its rivals, and some to spare."""
MIN_RESCORED_SCORE = 0.4
"""Score in the first pass from which the best match is aligned again. About one unrelated real video in ten reaches it."""
MAX_RESCORED_MATCHES = 2
"""Matches of a query that are aligned again. The next one is, if it has become the best."""
MAX_WHOLE_QUERY = 64
"""Frame pairs up to which all of a query is aligned again, so that the same segments are tried as without a first pass."""
PADDING = 8
"""Frame pairs before and after a segment that are aligned with it."""

Ranked = list[list[MotionMatch]]
"""The matches of each query, the best first."""


def _first_candidates(queries: MotionBlock, found: Candidates, count: int) -> Candidates:
    """The best `count` candidates of each query in each view. A real video also keeps itself."""
    videos = np.vectorize(video_of, [str])
    is_other = (found.names != "") & (videos(found.names) != videos(queries.clip_ids)[:, None])
    return Candidates(found.scores, np.where(is_other & (is_other.cumsum(axis=1) > count), "", found.names))


@dataclass(frozen=True)
class FullMotion:
    """Scores matches again from the frames of their videos.

    Attributes:
        queries: the stored flows of the queries, which may be parts of their videos.
        query_footage, corpus_footage: the whole videos.
        flow_of: gives the flows of some frame pairs, float16 [P, 2, g, g], and their measures, float [P, 5].
        top_k: the matches that are wanted of each query.
    """

    queries: ClipFeatures
    query_footage: Recordings
    corpus_footage: Recordings
    flow_of: Callable[[Recording, range], tuple[np.ndarray, np.ndarray]]
    top_k: int

    def shortlist(self, block: MotionBlock, found: Candidates) -> Candidates:
        """The candidates that are compared with a query that resembles nothing."""
        return _first_candidates(block, found, max(self.top_k, CANDIDATES_PER_VIEW))

    def matches(
        self,
        block: MotionBlock,
        found: Candidates,
        align: Callable[[Candidates], Ranked],
        judge: Callable[[Ranked], Ranked],
        rule: MotionRule,
        sides: str | None,
    ) -> Ranked:
        """What `judge(align(found))` gives. Only a query that comes near a threshold gets all candidates, and the full flow."""
        judged = judge(align(self.shortlist(block, found)))
        close = {number: matches[0].query for number, matches in enumerate(judged) if _due_reference(matches)}
        if not close:
            return judged
        scores, names = _first_candidates(block, found, max(self.top_k, CANDIDATES))
        ranked = align(Candidates(scores, np.where(np.isin(block.clip_ids, list(close.values()))[:, None], names, "")))
        due = list(close)
        for _ in range(MAX_RESCORED_MATCHES):
            for number in due:
                ranked[number] = self._with_rescored(ranked[number], _due_reference(judged[number]), rule, sides)
            for number, matches in zip(due, judge([ranked[number] for number in due])):
                judged[number] = matches
            due = [number for number in due if _due_reference(judged[number])]
        return judged

    def _with_rescored(self, matches: list[MotionMatch], name: str, rule: MotionRule, sides: str | None) -> list[MotionMatch]:
        """The matches of one query, after that with one training video has been aligned again.

        Its rivals would gain from the full flow, too, where they show the same action. Estimating their flow would cost
        eight times as much, so their evidence is raised by the factor that the best match has gained.
        """
        rough = next((match for match in matches if match.reference == name), None)
        if rough is None:
            return matches
        aligner = aligner_of(rule)

        def evidence(match: MotionMatch) -> float:
            return float(aligner.evidence_of(np.array(match.score or 0.0)))

        full = self._rescored(rough, rule, sides)
        others = [match for match in matches if match is not rough]
        gain = evidence(full) / evidence(rough)
        if gain > 1 and all(match.support is None for match in others):
            others = [replace(match, score=aligner.score_of(gain * evidence(match))) for match in others]
        return sorted([full, *others], key=lambda match: -(match.score or 0.0))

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
        of_sample = range(len(searched))
        if len(searched) > MAX_WHOLE_QUERY:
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
