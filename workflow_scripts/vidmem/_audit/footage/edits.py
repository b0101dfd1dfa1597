"""What was painted into one of two versions of a frame, and what became of its colours."""

from __future__ import annotations

import math
from typing import NamedTuple

import cv2
import numpy as np

from .views import View, pixel_warp

SMOOTHING = 1.2
"""Standard deviation of a blur, in pixels of the coarser frame, that hides what encoders and filters change."""
MIN_MARK_LEVELS = 10.0
"""Levels by which a mark stands out from all that the other frame has nearby. A faint watermark has 20."""
NOISE_FACTOR = 3.0
"""It must also stand out so many times as far as the frames differ at their ninth decile."""
HALO_SHARE = 0.3
"""Share of the contrast of an edge by which sharpening overshoots it."""
MAX_EXACT_LEVELS, MIN_FAINT_LEVELS = 1.0, 6.0
"""Where two frames agree to within the first nearly everywhere, no encoder explains a difference of the second."""
MIN_MARK_PIXELS = 6
"""Pixels of the smallest mark, such as one other digit."""
LUMA_REACH, CHROMA_REACH = 5, 9
"""Pixels along a side of what is nearby. Files store colours at half the resolution."""
SAMPLED_PIXELS = 4000
"""Pixels by which the tones and the colours of two frames are compared."""
MARK_GRID = (16, 16)
"""Cells in which marks are located."""
MIN_COLOUR_LEVELS, MAX_GREY_SHARE = 2.0, 0.2
"""Spread of the chroma from which a frame has colour, and the share of it that a grey version has at most."""
MAX_HUE_ERROR, MIN_HUE_LEVELS = 0.4, 5.0
"""Two frames have other colours if a change of saturation leaves this share of their chroma, and so many levels."""
MIN_TONE_LEVELS, MIN_SATURATION_RATIO = 10.0, 1.25
"""Difference in brightness, and ratio of the saturations, from which one frame was graded."""


class Edits(NamedTuple):
    """How the two frames of a view differ.

    Attributes:
        marks: for each, the pixels of each cell in which it shows something that the other lacks; float [2, *MARK_GRID].
        is_grey: for each, whether it lacks the colour of the other.
        has_other_colours: whether their hues differ, as those of one product in two colours do.
        is_graded: whether their brightness, contrast or saturation differ.
    """

    marks: np.ndarray
    is_grey: tuple[bool, bool]
    has_other_colours: bool
    is_graded: bool


def edits_of(view: View) -> Edits:
    """Compare the frames of a view pixel by pixel, at the resolution of the coarser one."""
    one, other, inside = registered_frames(view)
    places = np.flatnonzero(inside)
    places = places[:: len(places) // SAMPLED_PIXELS + 1]
    samples = [frame.reshape(-1, 3)[places] for frame in (one, other)]
    chromas = [sample[:, 1:] - 128 for sample in samples]
    spreads = [float(np.linalg.norm(chroma.std(axis=0))) for chroma in chromas]
    has_colour = max(spreads) >= MIN_COLOUR_LEVELS
    is_grey = has_colour and spreads[0] < MAX_GREY_SHARE * spreads[1], has_colour and spreads[1] < MAX_GREY_SHARE * spreads[0]
    pale, vivid = sorted(chromas, key=_size)
    saturation = max(0.0, float((pale * vivid).sum() / max(1e-6, (pale * pale).sum())))
    hue_error = _size(vivid - saturation * pale)
    is_tinted = has_colour and not any(is_grey)
    has_other_colours = not any(is_grey) and hue_error > max(MIN_HUE_LEVELS, MAX_HUE_ERROR * _size(vivid))
    is_graded = _size((samples[0] - samples[1])[:, :1]) > MIN_TONE_LEVELS or (is_tinted and saturation > MIN_SATURATION_RATIO)

    marks = np.zeros((2, *inside.shape), bool)
    for channel in range(3 if is_tinted else 1):
        planes = np.ascontiguousarray(one[..., channel]), np.ascontiguousarray(other[..., channel])
        reach = CHROMA_REACH if channel else LUMA_REACH
        marks |= _marks(*planes, places, reach) & _clear_of_bars(inside, reach)
    marks[marks.sum(axis=(1, 2)) < MIN_MARK_PIXELS] = False
    if not marks.any() and np.quantile(abs(samples[0] - samples[1])[:, 0], 0.98) <= MAX_EXACT_LEVELS:
        marks |= (abs(one[..., 0] - other[..., 0]) > MIN_FAINT_LEVELS) & _clear_of_bars(inside, LUMA_REACH)
    cells = np.stack([cv2.resize(mark.astype(np.float32), MARK_GRID, interpolation=cv2.INTER_AREA) for mark in marks])
    return Edits(cells * inside.size / math.prod(MARK_GRID), is_grey, has_other_colours, is_graded)


def _clear_of_bars(inside: np.ndarray, reach: int) -> np.ndarray:
    return cv2.erode(inside.astype(np.uint8), np.ones((2 * reach + 1,) * 2, np.uint8)) > 0


def _size(values: np.ndarray) -> float:
    """Root mean square of the lengths of some vectors, float [n, d]."""
    return math.sqrt(float(np.square(values).sum()) / len(values))


def registered_frames(view: View) -> tuple[np.ndarray, np.ndarray, np.ndarray]:
    """Both frames in the place of the first, smoothed YCrCb float32 [h, w, 3]; and what they share, bool [h, w]."""
    frames = view.sample.pixels, view.source.pixels
    zoom = math.sqrt(abs(np.linalg.det(pixel_warp(view, (frames[0].shape, frames[1].shape))[:, :2])))
    one, other = (
        cv2.resize(cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2YCrCb), size, interpolation=cv2.INTER_AREA)
        for frame, scale in zip(frames, (min(1.0, zoom), min(1.0, 1 / zoom)))
        for size in [tuple(max(8, round(side * scale)) for side in frame.shape[1::-1])]
    )
    size = one.shape[1::-1]
    flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
    other = cv2.warpAffine(
        other, pixel_warp(view, (one.shape, other.shape)), size, flags=flags, borderMode=cv2.BORDER_REPLICATE
    )
    one, other = (cv2.GaussianBlur(frame.astype(np.float32), (0, 0), SMOOTHING) for frame in (one, other))
    inside = cv2.erode(cv2.resize(view.shared, size, interpolation=cv2.INTER_AREA), np.ones((3, 3), np.uint8)) > 127
    return one, other, inside if inside.any() else ~inside


def _marks(one: np.ndarray, other: np.ndarray, places: np.ndarray, reach: int) -> np.ndarray:
    """Where each of two planes float32 [h, w] leaves the range that the other has nearby: bool [2, h, w].

    Args:
        places: flat indices of the pixels by which their tones are matched.
    """
    own, theirs = one.ravel()[places], other.ravel()[places]
    gain = np.float32((own.std() + 1) / (theirs.std() + 1))
    shift = np.median(own - gain * theirs)
    other = gain * other + shift
    least = max(MIN_MARK_LEVELS, NOISE_FACTOR * float(np.quantile(abs(own - gain * theirs - shift), 0.9)))
    kernel = np.ones((reach, reach), np.uint8)
    found = []
    for plane, against in ((one, other), (other, one)):
        low, high = cv2.erode(against, kernel), cv2.dilate(against, kernel)
        found.append(np.maximum(plane - high, low - plane) > least + HALO_SHARE * (high - low))
    return np.stack(found)
