"""A second look at two videos whose sampled frames confirm nothing: do their files hold the very same frames?"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.regions import FRAME
from ..align.in_time import MIN_FIT
from ..align.movement import LAG_S
from ..align.overlays import EQUAL_CORRELATION
from ..align.thumbnails import Geometry, Thumbnail, correlate
from ..extract.indexing import Features
from ..search.segments import Segment
from ..verify.moments import Moment
from ..verify.pairs import MAX_NEAR_DIFFERING
from .same_frames import FRAME_REACH_S, SameFrame, same_frames
from .views import View

NEAR_SCORE = 0.6
"""GSSCD that three quarters of a video's keyframes reach in another one, from which frames are compared though none align."""
NEAR_MARGIN = 0.1
"""They must score so much higher there than with each other. Before a fixed camera all takes score high."""
KEYFRAME_REACH_S = 0.6
"""Seconds from a keyframe within which the frame lies that it stands for."""


def keyframe_scores(one: Features, other: Features) -> np.ndarray:
    """SSCD of all pairs of keyframes, float32 [n, m]."""
    return one.descriptors.astype(np.float32) @ other.descriptors.astype(np.float32).T


def moves_fast(video: Recording, frame: int, reach_s: float) -> bool:
    """Whether consecutive sampled frames near one are too different to be aligned."""
    around = [Thumbnail(grey, grey.shape, FRAME) for grey in Moment(video, frame, reach_s).greys]
    return len(around) > 1 and bool(np.median(correlate(around, around, [Geometry("", FRAME, FRAME)])[1].diagonal(1)) < MIN_FIT)


def through_one_frame(sample: Features, source: Features) -> list[Segment]:
    """Where motion is too fast for sampled frames to align: the segment at equal speed through a frame that both have."""
    mine, theirs = sample.recording, source.recording
    similar = keyframe_scores(sample, source)
    row, column = divmod(int(similar.argmax()), similar.shape[1])
    if not moves_fast(mine, int(sample.keyframes[row]), LAG_S):
        return []
    (frame,) = at_keyframes(sample, source, [(row, column)])
    if not frame.view.is_equal:
        return []
    ahead_s = frame.seconds[1] - frame.seconds[0]
    first = max(0, round(-ahead_s * mine.fps))
    end = min(mine.frames, round((theirs.frames / theirs.fps - ahead_s) * mine.fps))
    shown = max(0, round(ahead_s * theirs.fps))
    return [Segment("", "", 0.0, first, shown, first, shown, end - first, fit=frame.view.correlation)]


def at_keyframes(sample: Features, source: Features, places: Sequence[tuple[int, int]]) -> Iterator[SameFrame]:
    """Some keyframes of a sample, each sought around a keyframe of the source. `places` has the indices of both."""
    mine, theirs = sample.recording, source.recording
    moments = [(sample.keyframes[row] / mine.fps, source.keyframes[column] / theirs.fps) for row, column in places]
    return same_frames(mine, theirs, moments, speed=KEYFRAME_REACH_S / FRAME_REACH_S)  # it widens the source's windows


def nearly_equal(frames: Iterator[SameFrame]) -> list[View]:
    """The views of some pairs of frames; none unless all are nearly identical."""
    views = []
    for frame in frames:
        if frame.view.is_blank:
            continue
        if not frame.view.is_nearly_equal or frame.view.differing > MAX_NEAR_DIFFERING:
            return []
        views.append(frame.view)
    return views


def is_near_throughout(sample: Features, source: Features, fit: float) -> bool:
    """Whether a video whose seconds cannot be placed has the frames of another one: a time lapse, or an idle excerpt.

    Args:
        fit: of a segment that covers most of it at a speed too low to count; 0 if it has none; see Segment.
    """
    similar = keyframe_scores(sample, source)
    rows = np.argsort(similar.max(axis=1))
    if fit < EQUAL_CORRELATION:
        rows = rows[len(rows) // 4 :]
        between_moments = keyframe_scores(sample, sample)[np.ix_(rows, rows)].min()
        if sample.scale.at_most(similar[rows[0]].max()) < max(NEAR_SCORE, sample.scale.at_least(between_moments) + NEAR_MARGIN):
            return False
    places = [(row, int(similar[row].argmax())) for row in dict.fromkeys(rows[[0, len(rows) // 2, -1]])]
    return are_equal(nearly_equal(at_keyframes(sample, source, places)))


def are_equal(views: Sequence[View]) -> bool:
    """Whether there are views, and the frames of each differ no more than two encodings do."""
    return bool(views) and all(view.is_equal and view.correlation >= EQUAL_CORRELATION for view in views)
