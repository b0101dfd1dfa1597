"""The very same frame in two videos, sought among all frames of their files.

The search samples a video at a few frames a second. In fast motion or at another speed, the samples of two copies differ.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, fields, replace
from functools import cache, cached_property
from itertools import pairwise
from typing import NamedTuple

import cv2
import numpy as np

from ..._inputs.datasets.layouts import LAYOUTS
from ..._inputs.datasets.recording import Recording
from ...errors import ClipError
from ..align.images import Image, correlation
from ..align.overlays import EQUAL_CORRELATION
from ..align.thumbnails import Thumbnail
from .views import View, closest_view, pixel_warp, usual_views

CLOCK_HZ = 240
"""Rate at which a file is asked for its frames, so that none is missed."""
FRAME_REACH_S = 0.3
"""Seconds on either side of the expected moment in which a frame is sought. Alignment is off by up to two samples."""
SIDE = 384
"""Most pixels along the shorter side of the frames. A small logo is still legible."""
FULL_SIDE = 2**16
"""A side that shrinks no frame."""
REPEAT_SHARE = 0.2
"""A frame repeats the one before if it changes by less than this share of what the livelier frames around it do."""


@dataclass(eq=False)
class Frame:
    """A frame uint8 [h, w, 3], and a second at which it is shown, from the start of its recording."""

    second: float
    pixels: np.ndarray

    @cached_property
    def detail(self) -> np.ndarray:
        """Its thumbnail without the broad light and dark, float32 [h, w]."""
        grey = Thumbnail.grey_of(self.pixels).astype(np.float32)
        return grey - cv2.blur(grey, (7, 7))


class Rate(NamedTuple):
    """Frames a second: all that a file stores, and those that do not repeat the one before. An image has 0."""

    stored: float
    distinct: float


class SameFrame(NamedTuple):
    """The closest frames of two recordings around a moment, with the second and the frame rate of each."""

    view: View
    seconds: tuple[float, float]
    rates: tuple[Rate, Rate]


class _Unresampled(Recording):
    """A recording whose pixels stay as they are stored, square or not. Stretching them would blur the frame."""

    def shaped(self, picture: np.ndarray, aspect: float) -> np.ndarray:
        return super().shaped(picture, 1.0)


class _Grey(_Unresampled):
    """The same in grey levels, uint8 [h, w]. Three times as many of its frames stay in memory, and are not decoded again."""

    def shaped(self, picture: np.ndarray, aspect: float) -> np.ndarray:
        return cv2.cvtColor(np.ascontiguousarray(super().shaped(picture, aspect)), cv2.COLOR_RGB2GRAY)


def at_every_frame(video: Recording, side: int) -> Recording:
    """A recording at CLOCK_HZ, up to its last sampled frame. `side` is the most pixels along the shorter side of a frame."""
    video = replace(video, size=(side, side))
    if not video.fps or video.held is not None or LAYOUTS[video.kind].recorded:
        return video
    ticks = CLOCK_HZ / video.fps
    return replace(video, fps=CLOCK_HZ, frames=round((video.frames - 1) * ticks) + 1, offset=video.offset * ticks)


def frames_around(
    video: Recording, seconds: Sequence[float], reach_s: float, side: int, in_grey: bool = False
) -> list[list[Frame]]:
    """All frames within reach of each of some seconds, from one decoding. An image gives itself.

    Args:
        side: most pixels along the shorter side of a frame.
        in_grey: whether their pixels are grey levels, uint8 [h, w].

    Raises:
        ClipError: the file cannot be read again.
    """
    video = (_Grey if in_grey else _Unresampled)(**{field.name: getattr(video, field.name) for field in fields(video)})
    video = at_every_frame(video, side)
    ends = np.clip(np.add.outer(seconds, [-reach_s, reach_s]) * video.fps, 0, video.frames - 1).round().astype(int)
    windows = [range(first, last + 1) for first, last in ends]
    found: list[list[Frame]] = [[] for _ in windows]
    for number, pixels, _ in video.pictures(sorted({number for window in windows for number in window})):
        for window, frames in zip(windows, found):
            if number in window and not (frames and frames[-1].pixels is pixels):
                frames.append(Frame(number / (video.fps or 1), pixels))
    if not all(found):
        raise ClipError("undecodable", "its frames could not be read again")
    return found


def same_frames(
    one: Recording, other: Recording, moments: Sequence[tuple[float, float]], speed: float = 1.0
) -> Iterator[SameFrame]:
    """The closest frames at some moments, each a second of `one` and of `other`. Raises ClipError as frames_around does.

    Args:
        speed: seconds of `other` that pass in a second of `one`; positive.
    """
    own_seconds, other_seconds = zip(*moments)
    own_windows = frames_around(one, own_seconds, FRAME_REACH_S * max(1, 1 / speed), SIDE)
    other_windows = frames_around(other, other_seconds, FRAME_REACH_S * max(1, speed), SIDE)
    known = None
    for mine, theirs in zip(own_windows, other_windows):
        rates = _rate(mine), _rate(theirs)
        # Each frame of the video with fewer frames is in the other one, but not the reverse.
        if rates[0].distinct <= rates[1].distinct * speed:
            pairs = [(mine[len(mine) // 2], frame) for frame in theirs]
        else:
            pairs = [(frame, theirs[len(theirs) // 2]) for frame in mine]
        place, view = _closest(pairs, known)
        if view.correlation >= EQUAL_CORRELATION:
            known = view
        yield SameFrame(view, (pairs[place][0].second, pairs[place][1].second), rates)


def _rate(frames: Sequence[Frame]) -> Rate:
    if len(frames) < 3:
        return Rate(0.0, 0.0)
    stored = (len(frames) - 2) / (frames[-1].second - frames[1].second)  # the first frame began before its window
    greys = [cv2.resize(frame.detail, (64, 64), interpolation=cv2.INTER_AREA) for frame in frames]
    changes = np.array([cv2.norm(before, after) for before, after in pairwise(greys)])
    lively = np.sort(changes)[:-1].max()  # the largest change may be a cut
    return Rate(stored, stored * float((changes >= REPEAT_SHARE * lively).mean()))


def _closest(pairs: Sequence[tuple[Frame, Frame]], known: View | None) -> tuple[int, View]:
    """The closest of some consecutive pairs of frames, and its view. `known` is a view that held at another moment."""
    image = cache(lambda frame: Image(frame.pixels))

    def images(place: int) -> tuple[Image, Image]:
        return image(pairs[place][0]), image(pairs[place][1])

    def moved(view: View, place: int) -> View:
        return View(*images(place), view.warp, view.matched)

    def best_under(*views: View) -> tuple[int, View]:
        which, place = divmod(int(np.argmax([likeness_under(view, pairs) for view in views])), len(pairs))
        return place, moved(views[which], place)

    middle = len(pairs) // 2
    if not middle:
        return 0, closest_view(*images(0))
    place, best = best_under(known) if known else best_under(*usual_views(*images(middle)))
    for start in dict.fromkeys((middle, place)):
        if best.correlation >= EQUAL_CORRELATION:
            break
        found, view = best_under(closest_view(*images(start)))
        # Under a moving camera, a map from another frame is shifted. What moves by itself leads to the right frame.
        for step in (1, -1):
            while 0 <= found + step < len(pairs):
                neighbour = moved(view, found + step).polished()
                if neighbour.closeness <= view.closeness:
                    break
                found += step
                view = neighbour
        if view.closeness > best.closeness:
            place, best = found, view
    return place, best


def likeness_under(view: View, pairs: Sequence[tuple[Frame, Frame]]) -> list[float]:
    """Correlation of the detail of each pair under one view. Their thumbnails cost a tenth of what their views would."""
    size = pairs[0][0].detail.shape[::-1]
    warp = pixel_warp(view, (pairs[0][0].detail.shape, pairs[0][1].detail.shape))
    inside = cv2.erode(cv2.resize(view.shared, size, interpolation=cv2.INTER_AREA), np.ones((5, 5), np.uint8)) == 255
    found = []
    for one, other in pairs:
        warped = cv2.warpAffine(other.detail, warp, size, flags=cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP)
        found.append(correlation(cv2.resize(one.detail, size) * inside, warped * inside))
    return found
