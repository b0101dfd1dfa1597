"""The few frames of a video that are indexed: at least one of every shot, and one in every stretch of a stated length."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Iterator
from statistics import median

import cv2
import numpy as np

from .regions import FRAME, Box

EVERY_S, FEWEST = 1.0, 4
"""Seconds between two keyframes of a shot, and the fewest keyframes of a sample."""
CUT, SUDDEN = 20.0, 2.5
"""A shot ends where thumbnails differ by CUT grey levels on average, and SUDDEN times as much as the frames before did."""
BAR, EDGE = 12, 0.5
"""A bar varies by at most BAR grey levels. The share EDGE of the picture's first line differs from it by more."""


def spacing(fps: float, frames: int = 0) -> int:
    """Frames from one keyframe to the next.

    Args:
        frames: length of a sample, which gets FEWEST keyframes or more; 0 for a training video.

    >>> spacing(8), spacing(8, 16), spacing(8, 160), spacing(0, 1)
    (8, 4, 8, 1)
    """
    return max(1, min(int(fps * EVERY_S), frames // FEWEST if frames else 2**31))


def keyframes(pictures: Iterable[tuple[int, np.ndarray]], every: int) -> Iterator[tuple[int, np.ndarray]]:
    """Yield the middle frame of each stretch. A stretch has `every` frames, or ends with its shot.

    Args:
        pictures: number and picture uint8 [h, w, 3] of consecutive frames. Memory holds one stretch.
    """
    stretch: list[tuple[int, np.ndarray]] = []
    changes: deque[float] = deque(maxlen=3)
    before, shot_has_one = None, False
    for number, picture in pictures:
        half = (picture.shape[1] + 1) // 2, (picture.shape[0] + 1) // 2  # every other pixel, faster than a copy by NumPy
        small = cv2.warpAffine(picture, 2 * np.eye(2, 3), half, flags=cv2.INTER_NEAREST | cv2.WARP_INVERSE_MAP)
        small = cv2.resize(small, (24, 24), interpolation=cv2.INTER_AREA)
        change = 0.0 if before is None else float(cv2.absdiff(small, before).mean())
        cut = change >= max(CUT, SUDDEN * median(changes) if changes else 0.0)
        changes.extend([] if before is None else [change])
        if cut or len(stretch) == every:
            if _counts(stretch, every, shot_has_one):
                yield stretch[len(stretch) // 2]
            stretch, shot_has_one = [], not cut
        stretch.append((number, picture))
        before = small
    if _counts(stretch, every, shot_has_one):
        yield stretch[len(stretch) // 2]


def _counts(stretch: list, every: int, shot_has_one: bool) -> bool:
    """The last few frames of a shot are close enough to its previous keyframe."""
    return len(stretch) > (every // 4 if shot_has_one else 0)


def without_bars(picture: np.ndarray) -> Box:
    """The part of a picture uint8 [h, w, 3] between two equal bars of one colour, as padding leaves them."""
    grey = cv2.cvtColor(np.ascontiguousarray(picture), cv2.COLOR_RGB2GRAY)
    differs = cv2.threshold(cv2.absdiff(grey, np.full_like(grey, grey[0, 0])), BAR, 1, cv2.THRESH_BINARY)[1]
    for axis in (1, 0):
        filled = cv2.reduce(differs, axis, cv2.REDUCE_SUM, dtype=cv2.CV_32S).ravel() / grey.shape[axis]
        lines = np.flatnonzero(filled > 0.02)
        bar = min(int(lines[0]), len(filled) - 1 - int(lines[-1])) if len(lines) else 0
        share = bar / len(filled)
        if 0.04 <= share <= 0.38 and max(filled[bar : bar + 3].max(), filled[-bar - 3 : -bar].max()) >= EDGE:
            return Box(0.0, share, 1.0, 1 - 2 * share) if axis else Box(share, 0.0, 1 - 2 * share, 1.0)
    return FRAME


def aspect_of(shape: tuple[int, ...], box: Box = FRAME) -> float:
    """Width / height of a part of a frame, whose shape begins with its height and width."""
    return shape[1] * box.width / (shape[0] * box.height)


def centred(shape: tuple[int, ...], box: Box, aspect: float) -> Box:
    """The largest central part of a box that has an aspect ratio, width / height."""
    ratio = aspect / aspect_of(shape, box)
    width, height = box.width * min(1.0, ratio), box.height * min(1.0, 1 / ratio)
    return Box(box.left + (box.width - width) / 2, box.top + (box.height - height) / 2, width, height)


def indexed_part(picture: np.ndarray, size: tuple[int, int], fit: str) -> Box:
    """The part of a keyframe that is described: without bars, and cropped as its set says.

    A narrow picture keeps its height, because it may be cut out of a wide one.
    """
    box, aspect = without_bars(picture), size[1] / size[0]
    return centred(picture.shape, box, aspect) if fit == "crop" and aspect_of(picture.shape, box) > aspect else box
