"""The last condition of a moving copy: it agrees with its source far better than with the next take. See `compare_with_takes`.

No constant separates copies from other takes. Two push-ups of one person agree better than a loose copy and its source do.

Special cases:
    * The matched video played backwards is a rival that every moving pair has, because an exercise looks much the same in both
      directions. The same frames always beat it.
    * Other seconds of the matched video are rivals, too, because a long recording holds many takes. They are the only other
      rivals that `vidmem compare` has.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from contextlib import suppress
from itertools import chain, takewhile

from ...errors import ClipError, VidmemError
from ..align.movement import FrameMatch
from .agreement import MIN_CHANGE_EVIDENCE
from .pairs import MAX_DIFFERING, MAX_NEAR_DIFFERING, Pair
from .rivals import MAX_RIVALS, Rival, RivalComparison, least_take_score

MAX_FRAME_DISTANCE_RATIO = 2 / 3
"""A source that has the sample's frames beats a rival if its FrameMatch.distance is under this fraction of the rival's."""

SecondLook = Callable[[Pair], FrameMatch]
"""Compares two videos by all frames of their files."""


def is_far_ahead(evidence: float, next_evidence: float) -> bool:
    """Whether the evidence of a source is far above that of a rival.

    Its *lead* is the difference of their Fisher z, as a correlation. The lead must be evidence enough by itself, and no less
    than the rival's evidence: where a scene repeats itself closely, some repetitions are much closer than others.

    >>> [is_far_ahead(*pair) for pair in ((0.4, 0.0), (0.53, 0.35), (0.76, 0.34), (0.84, 0.6), (1.0, 1.0))]
    [True, False, True, False, False]
    """
    lead = (evidence - next_evidence) / max(1 - evidence * next_evidence, 1e-6)
    return lead >= max(MIN_CHANGE_EVIDENCE, next_evidence)


def has_same_frames(frames: FrameMatch) -> bool:
    """Whether two videos have the same frames, also where they stand still. Two subjects can share a moving backdrop."""
    return frames.is_same and frames.differing <= MAX_NEAR_DIFFERING


def compare_with_takes(
    pair: Pair, score: float, rivals: Iterable[Rival], other_moments: Iterable[Rival], second_look: SecondLook
) -> RivalComparison:
    """Compare a moving sample that agrees with its source with one rival after another; see judge_pair.

    The source beats a rival by its lead in evidence, or by having the sample's very frames, clearly more closely.
    A rival with the frames of the source is its duplicate, or another round of a loop.
    """
    if _repeats_itself(pair) and not has_same_frames(second_look(pair)):
        return RivalComparison(has_close_take=True)
    duplicates = []
    beaten = 0
    items = takewhile(lambda rival: rival.score >= least_take_score(score) and beaten < MAX_RIVALS, rivals)
    for rival in chain((item for item in items if not item.is_version), other_moments):
        with suppress(VidmemError, ClipError):  # a lost file cancels no copy
            if not rival.read().is_video:  # an image shows no events, and takes no place of a rival that does
                continue
            take = rival.paired_with(pair.sample)
            if is_far_ahead(pair.change_evidence, take.change_evidence):
                beaten += 1
            elif _is_duplicate(second_look(Pair(pair.source, take.source))):
                duplicates.append(rival.name)
            elif _has_closer_frames(pair, take, second_look):
                beaten += 1
            else:
                return RivalComparison(has_close_take=True, close_take=rival.name)
    return RivalComparison(has_close_take=False, duplicates=tuple(filter(None, duplicates)))


def _is_duplicate(frames: FrameMatch) -> bool:
    return frames.is_repost and frames.differing <= MAX_DIFFERING


def _repeats_itself(pair: Pair) -> bool:
    """Whether the source explains the sample nearly as well backwards, as an exercise does. Every pair has this rival."""
    backwards = pair.reversed_evidence
    return pair.evidence < 1 and backwards >= MIN_CHANGE_EVIDENCE and not is_far_ahead(pair.evidence, backwards)


def _has_closer_frames(pair: Pair, take: Pair, second_look: SecondLook) -> bool:
    frames = second_look(pair)
    return has_same_frames(frames) and frames.distance < MAX_FRAME_DISTANCE_RATIO * second_look(take).distance
