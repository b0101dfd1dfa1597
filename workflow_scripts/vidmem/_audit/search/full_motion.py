"""After a first pass: align the best match by motion again, on the flow of the full estimator.

The rough flow ranks the source of a copy first, but scores it lower. Samples and real videos go through the same steps.

Special cases:
    * Only an audit by COFS on DIS flow stores the rough flow, `dis-fast`. That is DIS with a quarter of its patches, and
      without variational refinement.
    * The rough flow also understates the rivals, so their evidence is raised by the same factor as that of the best match. If
      that alone may keep the match below 0.5, the rivals are scored on the full flow, too.
    * OFS-k, WOFS-k, the validation and a sample's score against its own target all come from the rough flow.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

import numpy as np

from ..._base.identity import video_of
from ..._base.logs import LOGGER
from ..._inputs.datasets.recording import Recording, Recordings
from ..._metrics.flow_encoder import SegmentAligner
from ..._metrics.motion_rule import MotionRule
from ..._video_paper.method.flow_measures import FlowFeatures
from ...errors import ClipError, VidmemError
from ..extract.clip_features import ClipFeatures
from .exact_motion import MotionBlock, MotionMatch, motion_block
from .motion_rivals import RIVALS, is_own
from .motion_segments import CANDIDATES, Aligner, aligner_of
from .references import Candidates

CANDIDATES_PER_VIEW = 12
"""Other videos that a first pass compares with a query in each of its views: the source and its rivals, and some to spare."""
MIN_RESCORED_SCORE = 0.4
"""Score in the first pass from which the best match is aligned again. About one unrelated real video in ten reaches it."""
MAX_RESCORED_MATCHES = 2
"""Matches of a query that are aligned again. The rough flow may swap the best two."""
MAX_SWAP_GAP = 0.1
"""It does so only if their rough scores differ by less than this."""
ROUGH_ERROR = 0.03
"""By about so much rough rivals may lower a score too far, because the noise of their flow has helped to select them."""
MAX_WHOLE_QUERY = 64
"""Frame pairs up to which all of a query is aligned again, so that the same segments are tried as without a first pass."""
PADDING = 8
"""Frame pairs before and after a segment that are aligned with it."""

Ranked = list[list[MotionMatch]]
"""The matches of each query, the best first."""


@dataclass(frozen=True)
class FullMotion:
    """Scores matches again from the frames of their videos.

    Attributes:
        queries: the stored flows of the queries, which may be parts of their videos.
        query_footage, corpus_footage: the whole videos.
        flow_of: gives the flows of some frame pairs, float16 [P, 2, g, g], and their measures, float [P, 5].
        top_k: the matches that are wanted of each query.
        threshold: the metric's usual one. That in force is not known yet, because these matches calibrate it.
        unread: collects the matches that have kept their rough score, because a file could not be read again.
    """

    queries: ClipFeatures
    query_footage: Recordings
    corpus_footage: Recordings
    flow_of: Callable[[Recording, range], tuple[np.ndarray, np.ndarray]]
    top_k: int
    threshold: float
    unread: list[MotionMatch] = field(default_factory=list)

    def shortlist(self, block: MotionBlock, found: Candidates, count: int = CANDIDATES_PER_VIEW) -> Candidates:
        """The best `count` candidates of each query in each view. A real video also keeps itself."""
        videos = np.vectorize(video_of, [str])
        is_other = (found.names != "") & (videos(found.names) != videos(block.clip_ids)[:, None])
        is_spare = is_other & (is_other.cumsum(axis=1) > max(self.top_k, count))
        return Candidates(found.scores, np.where(is_spare, "", found.names))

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
        close = {number: matches[0].query for number, matches in enumerate(judged) if _close_references(matches)}
        if not close:
            return judged
        is_close = np.isin(block.clip_ids, list(close.values()))
        of_close = Candidates(found.scores, np.where(is_close[:, None], found.names, ""))
        ranked = align(self.shortlist(block, of_close, CANDIDATES))
        rough = [ranked[number] for number in close]
        rescore = partial(self._with_rescored, rule=rule, sides=sides)
        full = [rescore(matches, _close_references(own)) for matches, own in zip(rough, judge(rough))]
        # Rivals that match by chance gain nothing from the full flow, and those with the same action gain as the best one
        # does. Their own flow is estimated only where that difference decides.
        highest = judge(full)
        lowest = judge([_with_raised_rivals(*both, aligner_of(rule)) for both in zip(rough, full)])
        for number, matches, low, high in zip(close, full, lowest, highest):
            judged[number] = _lower_of(low, high)
            if _best_score(low) < self.threshold <= min(_best_score(high) + ROUGH_ERROR, _best_score(matches)):
                rivals = [match.reference for match in matches if not is_own(match)][: 1 + RIVALS]
                (judged[number],) = judge([rescore(matches, rivals)])
        return judged

    def _with_rescored(
        self, matches: list[MotionMatch], names: Sequence[str], rule: MotionRule, sides: str | None
    ) -> list[MotionMatch]:
        """The matches of one query, after those with some training videos have been aligned again."""
        return _best_first(
            self._rescored(one, rule, sides) if one.reference in names and _is_rough(one) else one for one in matches
        )

    def _rescored(self, match: MotionMatch, rule: MotionRule, sides: str | None) -> MotionMatch:
        try:
            return self._aligned_again(match, rule, sides)
        except (ClipError, VidmemError) as error:
            LOGGER.warning("%s and %s keep the motion score of the first pass: %s", match.query, match.reference, error)
            self.unread.append(match)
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


def _with_raised_rivals(rough: list[MotionMatch], full: list[MotionMatch], aligner: SegmentAligner) -> list[MotionMatch]:
    """The matches `full`, in which those that are still rough have gained the same factor of evidence as the best one."""

    def evidence(score: float | None) -> float:
        return float(aligner.evidence_of(np.array(score or 0.0)))

    if _best_score(full) <= _best_score(rough):
        return full
    gain = evidence(_best_score(full)) / evidence(_best_score(rough))
    return _best_first(
        replace(one, score=aligner.score_of(gain * evidence(one.score))) if _is_rough(one) else one for one in full
    )


def _lower_of(low: list[MotionMatch], high: list[MotionMatch]) -> list[MotionMatch]:
    """Each match with the lower of its two scores, so that no rival is reported with evidence that was never measured."""
    others = {match.reference: match for match in high}
    return _best_first(min(match, others[match.reference], key=lambda one: one.score or 0.0) for match in low)


def _is_rough(match: MotionMatch) -> bool:
    return match.support is None


def _best_first(matches: Iterable[MotionMatch]) -> list[MotionMatch]:
    return sorted(matches, key=lambda match: -(match.score or 0.0))


def _best_score(matches: Sequence[MotionMatch]) -> float:
    return max((match.score or 0.0 for match in matches if not is_own(match)), default=0.0)


def _close_references(matches: Sequence[MotionMatch]) -> list[str]:
    """The training videos that are aligned with a query again, from its matches in the first pass."""
    least = max(MIN_RESCORED_SCORE, _best_score(matches) - MAX_SWAP_GAP)
    close = [match.reference for match in matches if not is_own(match) and (match.score or 0.0) >= least]
    return close[:MAX_RESCORED_MATCHES]


def _padded(first: int, length: int, count: int) -> range:
    return range(max(0, first - PADDING), min(count, first + length + PADDING))
