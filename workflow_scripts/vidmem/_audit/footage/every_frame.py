"""Two aligned videos, compared frame by frame. A duplicate agrees at every moment, and another take only at some."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator

import cv2
import numpy as np

from ..align.images import DETAIL_SIGMAS, correlation, distances
from ..align.movement import LAG_S, SEGMENT_S
from ..align.overlays import MAX_AGREEING_DISTANCE, MIN_DIFFERING_DISTANCE
from ..verify.moments import Moment, band_pass, on_grid
from ..verify.pairs import Pair

MAX_WINDOWS = 6
"""Windows of twice SEGMENT_S that are spread over a long segment."""
MAX_CONTRADICTING = 0.005
"""Share of a frame that may stand still in one video and differ in the other."""
LASTING = 0.8
"""Share of the frames from which a difference belongs to an edit, as a logo does, and not to a moment."""
FIXED_CAMERA = 0.7
"""Correlation of frames half a second apart from which the camera stands. Registration takes a pan for a shift in time."""
BAR_RANGE = 24
"""Grey levels within which a line of a bar stays in all frames."""


def contradicting_seconds(pair: Pair, frames: range, shown_at: Callable[[int], int]) -> float:
    """Seconds in which one video shows something at rest that the other lacks. No frame rate explains that.

    Some frames of the sample are compared under the registration of one pair. Raises ClipError if a file cannot be read.

    Args:
        shown_at: gives the frame of the source that a frame of the sample is aligned with.
    """
    fps, contradicting = pair.sample.recording.fps, dict[int, np.ndarray]()
    for number, own, theirs in _neighbourhoods(pair, frames, shown_at):
        frame = own[len(own) // 2]
        apart = np.stack([distances(frame, other, 5) for other in theirs])
        contradicting[number] = (apart.min(axis=0) > MIN_DIFFERING_DISTANCE) & (_is_still(own) | _is_still(theirs))
        contradicting[number] &= correlation(own[0], own[-1]) >= FIXED_CAMERA
    masks = np.stack([*contradicting.values()])
    lasting = cv2.dilate((masks.mean(axis=0) >= LASTING).astype(np.uint8), np.ones((3, 3), np.uint8)) > 0
    return int(((masks & ~lasting).mean(axis=(1, 2)) > MAX_CONTRADICTING).sum()) / fps


def _is_still(frames: np.ndarray) -> np.ndarray:
    return np.max([distances(frames[len(frames) // 2], other, 5) for other in frames], axis=0) < MAX_AGREEING_DISTANCE


def _near_bars(greys: np.ndarray) -> np.ndarray:
    """Where the edge of a bar of any colour would pass for detail: float32 [n, h, w] to bool [h, w]."""
    bars = (np.ptp(greys, axis=(0, 1)) < BAR_RANGE) | (np.ptp(greys, axis=(0, 2))[:, None] < BAR_RANGE)
    return cv2.dilate(bars.astype(np.uint8), np.ones((round(5 * DETAIL_SIGMAS[1]),) * 2, np.uint8)) > 0


def _neighbourhoods(pair: Pair, frames: range, shown_at: Callable[[int], int]) -> Iterator[tuple[int, np.ndarray, np.ndarray]]:
    """Number of a frame, and the detail of both videos within LAG_S of it, float32 [n, h, w] each."""
    sample, source = pair.sample.recording, pair.source.recording
    count, lag = min(MAX_WINDOWS, math.ceil(len(frames) / (2 * SEGMENT_S * sample.fps))), math.ceil(LAG_S * sample.fps)
    for centre in (frames[len(frames) * (2 * place + 1) // (2 * count)] for place in range(count)):
        own = Moment(sample, centre, SEGMENT_S, frames)
        low, high = np.clip(sorted((shown_at(own.span[0] - lag), shown_at(own.span[-1] + lag))), 0, source.frames - 1).tolist()
        other = Moment(source, low, (high + 1 - low) / source.fps, range(low, high + 1))
        greys = (
            on_grid(own.greys, pair.sample.image, pair.sample.image, np.eye(2, 3)),
            on_grid(other.greys, pair.source.image, pair.sample.image, pair.overlay.warp),
        )
        inside = (pair.overlay.inside & ~_near_bars(greys[0]) & ~_near_bars(greys[1]))[::2, ::2]
        mine, theirs = (band_pass(grey, DETAIL_SIGMAS) * inside for grey in greys)
        theirs *= np.clip((np.abs(mine).mean() + 1e-3) / (np.abs(theirs).mean() + 1e-3), 0.5, 2)
        for number in own.span:
            near = np.arange(number - lag, number + lag + 1)
            aligned = np.array([*map(shown_at, near.tolist())])
            yield number, mine.take(near - own.span.start, 0, mode="clip"), theirs.take(aligned - low, 0, mode="clip")
