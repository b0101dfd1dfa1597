"""The rule by which a pair becomes a copy: `judge_pair`.

docs/reference/methods/verification.md explains it. In this package, the *source* is the training item that a sample matched.

Special cases:
    * Two videos that move only in a small place, or only for a few sampled frames, are copies only if they have the same
      frames.
    * Between an image and a video, matching keypoints rule out a common pose. The image falls between the sampled frames of the
      video, so its finest detail differs even in a copy.
    * The mismatch of two moving videos is the fraction by which their evidence falls short of that of equal videos. With the
      same frames it can be lower, and without them it is at least 0.2.
    * A video copy is also loose if some of its frames differ far more than others. That happens if two animations only begin
      alike, or if a subtitle appears midway.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable
from functools import cache
from typing import NamedTuple

from ..align.keypoints import MIN_INLIERS
from ..align.mismatch import MAX_CLOSE_MISMATCH
from ..align.movement import FrameMatch
from .agreement import MIN_CHANGE_EVIDENCE, Agreement, agreement_of
from .layout import LayoutMatcher
from .next_take import SecondLook, compare_with_takes, has_same_frames
from .pairs import Pair
from .pose import has_backdrop, shares_only_pose
from .rivals import Rival, RivalComparison, compare_with_rivals, count_template_items

FrameComparer = Callable[[Pair, float], FrameMatch]
"""Compares two videos with some GSSCD by all frames of their files, unless their sampled frames rule a copy out."""


class Finding(NamedTuple):
    """What the pixels say of a pair. All fields but `close_take` are columns of the verifier's table.

    Attributes:
        verified: whether the sample is a copy of the source.
        shared: the number of training items that show what the pair has in common, if that is a template; else 0.
        duplicates: for a copy, the rivals that are duplicates of its source.
        scene: whether the pair shows the same scene, and is no copy.
        contested: whether the pair agrees, and fails only because a rival explains the sample nearly as well.
        close_take: the id of that rival, if it is one training item.
        mismatch: how loose a copy is; see Pair.mismatch.
    """

    verified: bool
    shared: int = 0
    duplicates: tuple[str, ...] = ()
    scene: bool = False
    contested: bool = False
    close_take: str = ""
    mismatch: float = math.nan


def judge_pair(
    pair: Pair,
    score: float,
    rivals: Iterable[Rival],
    other_moments: Iterable[Rival],
    layouts: LayoutMatcher | None,
    second_look: FrameComparer | None = None,
) -> Finding:
    """A sample is a copy if it shares more than a pose or camera motion with its source, and no other take comes near.

    Any other pair is the same scene, a template such as a watermark, or unrelated.
    Blank samples, such as a title card, do not come here: queries.py compares their lettering instead.

    Args:
        score: GSSCD of the pair.
        rivals: the other training items that the search found for the sample, best first. Only those needed are read.
        other_moments: other moments of the source video that resemble the matching one.
        layouts: None if the network has no suitable feature map. Pixels alone then decide.
    """
    compare_frames = cache(lambda videos: second_look(videos, score) if second_look else FrameMatch())
    agreement = Agreement(by_pixels=False) if _is_common_pose(pair) else agreement_of(pair, score, layouts)
    # The files show movements that are too small or too brief for the sampled frames.
    if agreement.holds and not pair.change and not (pair.are_videos and compare_frames(pair).moves):
        return _finding(compare_with_rivals(pair, score, agreement, rivals, other_moments, layouts), pair.mismatch)
    has_same_events = agreement.holds and pair.change and _agrees_in_events(pair, compare_frames)
    if has_same_events or (pair.are_videos and has_same_frames(compare_frames(pair))):
        comparison = compare_with_takes(pair, score, rivals, other_moments, compare_frames)
        mismatch = math.nan if comparison.has_close_take else _mismatch_of_videos(pair, compare_frames(pair))
        return _finding(comparison, mismatch)

    if pair.overlay.shows_one_scene:
        return Finding(verified=False, scene=True)
    template_items = count_template_items(pair, rivals)
    if template_items:
        return Finding(verified=False, shared=template_items)
    # Frames that agree broadly, but not in their centre, still show one place.
    return Finding(verified=False, scene=pair.overlay.is_broad)


def _finding(comparison: RivalComparison, mismatch: float) -> Finding:
    """The finding on a pair that agrees."""
    if comparison.has_close_take:
        return Finding(verified=False, scene=True, contested=True, close_take=comparison.close_take)
    return Finding(verified=True, duplicates=comparison.duplicates, mismatch=mismatch)


def _mismatch_of_videos(pair: Pair, frames: FrameMatch) -> float:
    """Only the same frames, throughout, make a copy close. Its evidence may be lower than that of a close repetition."""
    if has_same_frames(frames):
        overall = min(pair.mismatch if pair.change else 1.0, MAX_CLOSE_MISMATCH * frames.distance)
        return max(overall, frames.mismatch_spread)
    return pair.mismatch if pair.evidence == 1 else max(pair.mismatch, MAX_CLOSE_MISMATCH)


def _agrees_in_events(pair: Pair, compare_frames: SecondLook) -> bool:
    """Whether two moving videos that agree share more than a pose or the motion of the camera, as on a turntable or in a game.

    The sampled frames of a copy can fall between those of its source. So all frames of their files can overrule them.
    """
    if pair.evidence == 1:  # their sampled frames are equal
        return True
    is_common_pose = has_backdrop(pair.overlay) and shares_only_pose(pair.overlay)
    if is_common_pose or pair.evidence_without_camera < MIN_CHANGE_EVIDENCE:
        return compare_frames(pair).is_close
    return compare_frames(pair).own_correlation >= MIN_CHANGE_EVIDENCE


def _is_common_pose(pair: Pair) -> bool:
    """Whether a still pair may be two subjects in one pose. Two videos can pass for that only in one scene."""
    if pair.are_videos and (not pair.overlay.shows_one_scene or pair.change):
        return False
    # An image falls between the sampled frames of a video, so its fine detail differs. Keypoints take its place.
    if pair.sample.is_video != pair.source.is_video and pair.overlay.inliers >= MIN_INLIERS:
        return False
    return shares_only_pose(pair.overlay)
