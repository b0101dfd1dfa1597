"""Which axes of an array are its items, frames, rows, columns and channels.

Special cases:
    * In flat rows such as `[N, 3072]`, the values show whether the colours lie in planes or side by side.
    * The first axis is taken for time if the images drift along it. If they are alike along it but do not drift, they are
      compared as images. The answer *no evidence* then becomes *inconclusive*, until `--axes` says what they are.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np

from ..items.guesses import spread
from .containers.stored import StoredArray, copied
from .neighbours import SMOOTH, any_difference, difference, is_smooth, lines_along, numbers, share_edges
from .set_axes import Shows

SIDE = 16
"""Fewest pixels of the side of a frame."""
ORDERS = ("HWC", "CHW", "NHWC", "NCHW", "CTHW", "NTHWC", "NTCHW", "NCTHW", "HWCN")
"""Orders of axes with channels, the more usual ones first. N counts items, and T their frames."""
USUAL_ROWS = {784: (1, 28, 28), 3072: (3, 32, 32), 12288: (3, 64, 64)}
"""Length of a flat row -> channels, height and width, as MNIST, CIFAR and downsampled ImageNet have them."""
FEWEST_GREY_FRAMES = 5
"""A shorter second axis of [N, T, H, W] more likely has channels."""
UNRELATED = 0.7
"""Unrelated photographs differ by more than this share of what any two of their pixels do."""
ALIKE = 0.4
"""The same for images of one kind, such as digits. Unlike frames, consecutive ones differ as much as any two do."""
CLOSER = 0.75
"""Consecutive frames differ by less than this share of what the frames of two videos do."""
DRIFTING = 0.85
"""They also differ by less than this share of what frames do that lie further apart. Samples of one class do not."""
JUMP = 3
"""No step between two frames is more than so many times the usual one."""
ROUGH_SIDE = 64
"""Up to this side, the image of a texture may not be smooth."""


class Layout(NamedTuple):
    """How an array holds images or videos.

    Attributes:
        axes: a letter of ORDERS for each axis. N stands twice in a stack of batches.
        shape: that of the array, with flat rows unfolded.
    """

    axes: str
    shape: tuple[int, ...]

    def size(self, letter: str) -> int:
        """The length of an axis; 1 if there is none."""
        return math.prod(size for axis, size in zip(self.axes, self.shape) if axis == letter)

    def frame(self, array: np.ndarray, item: int, number: int = 0) -> np.ndarray:
        """One frame of an item of a stored array, as [H, W, C] in memory."""
        order = sorted(range(len(self.axes)), key=lambda place: "NTHWC".index(self.axes[place]))
        ordered = array.reshape(self.shape).transpose(order)
        leading = ordered.shape[: self.axes.count("N") + self.axes.count("T")]
        frame = copied(ordered[np.unravel_index(item * self.size("T") + number, leading)])
        return frame if "C" in self.axes else frame[..., None]


def axes_of(shape: tuple[int, ...], dtype: np.dtype) -> str:
    """The axes of an array whose shape shows channels, or of a batch of grey images; '' for any other array.

    Only bytes may have four channels: floating-point numbers with four are mostly the latents of Stable Diffusion.

    >>> axes_of((8, 3, 16, 64, 64), np.dtype("float16")), axes_of((8, 4, 64, 64), np.dtype("float16"))
    ('NCTHW', '')
    """
    if dtype.kind not in "buif" or not all(shape):
        return ""
    fitting = [Layout(axes, shape) for axes in (*ORDERS, "NHW") if len(axes) == len(shape)]
    fitting = [one for one in fitting if min(one.size("H"), one.size("W")) >= SIDE]
    fitting = [one for one in fitting if one.axes != "CTHW" or one.size("T") > 1]  # [3, 1, H, W] has three grey images
    for channels in (3, 1, 4) if dtype == np.uint8 else (3, 1):
        for one in fitting:
            if "C" in one.axes and one.size("C") == channels:
                return one.axes
    return "NHW" if Layout("NHW", shape) in fitting else ""


def layout_of(shape: tuple[int, ...], dtype: np.dtype) -> Layout | None:
    """The layout that a shape suggests, flat rows of USUAL_ROWS included; None if it suggests none."""
    if len(shape) in (1, 2) and shape[-1] in USUAL_ROWS and all(shape) and dtype.kind in "buif":
        return Layout("N" * (len(shape) - 1) + "CHW", (*shape[:-1], *USUAL_ROWS[shape[-1]]))
    return Layout(axes, shape) if (axes := axes_of(shape, dtype)) else None


def stated_layout(shape: tuple[int, ...], axes: str) -> Layout | None:
    """The layout that the key `axes` states; None if a shape does not fit it."""
    layout = Layout(axes, shape)
    fits = len(axes) == len(shape) and layout.size("C") in (1, 3, 4) and min(layout.size("H"), layout.size("W")) >= SIDE
    return layout if fits else None


def find_layout(stored: StoredArray, sequences: str) -> Layout | None:
    """The layout of an array, by its values where its shape allows several; None if it has none that is read.

    Args:
        sequences: the key of the source. With 'always', unrelated frames stay a video.
    """
    shape = stored.shape
    layout = layout_of(shape, stored.dtype)
    if stored.dtype.kind not in "buif":
        return None
    if len(shape) <= 2:
        if layout and is_smooth(stored.read(), -1) and not shows_pictures(stored.read(), layout):
            layout = None  # pixels, but in another order
        return _unfolded(stored.read()) or _grey_image(stored.read()) or layout
    if layout is None and len(shape) == 4 and shape[1] >= FEWEST_GREY_FRAMES and min(shape[2:]) >= SIDE:
        layout = Layout("NTHW", shape) if is_smooth(stored.read(), 2, 3) else None
    if layout is None or (len(shape) == 3 and shape[2] in USUAL_ROWS):
        return _unfolded(stored.read()) or layout
    if layout.axes == "NHW" and _has_items_last(stored.read()):
        return Layout("HWN", shape)
    if layout.axes in ("CHW", "CTHW") and shape[0] == 4 and not has_colours(stored.read(), layout):
        layout = Layout(f"N{layout.axes[1:]}", shape)
    # The Python calls store a video as a batch of one, and forbid guesses.
    is_stated = sequences == "always" or (sequences == "never" and layout.size("N") == 1)
    if sequences != "never" and what_first_axis_shows(stored.read(), layout) == Shows.FRAMES:
        return with_time_first(layout)
    if layout.size("T") > 1 and not is_stated and what_axis_shows(stored.read(), layout, "T") == Shows.IMAGES:
        return Layout(layout.axes.replace("T", "N"), shape)
    return layout


def with_time_first(layout: Layout) -> Layout:
    """A layout of videos, or of a stack of batches, in which the first axis counts frames and the other one videos."""
    return Layout("T" + layout.axes[1:].replace("T", "N"), layout.shape)


def what_first_axis_shows(array: np.ndarray, layout: Layout) -> Shows:
    """Whether the first of two axes of items is time, as in Moving MNIST: FRAMES, PERHAPS_FRAMES, or else NOTHING.

    Along time, neighbours are more alike than along the other axis, and more alike than images that lie further apart.
    If the other axis drifts, that one is time, however alike the videos are.
    """
    axes = [place for place, letter in enumerate(layout.axes) if letter in "NT"]
    if len(axes) < 2 or layout.axes[0] != "N" or layout.shape[0] < 2 or layout.shape[axes[1]] < 2:
        return Shows.NOTHING
    first, second = (np.moveaxis(_corner(array, layout), axis, -1) for axis in axes)
    near = difference(first)
    if not 0 < near < CLOSER * difference(second) or _drifts(second) or not shows_pictures(array, layout):
        return Shows.NOTHING
    if _drifts(first):
        return Shows.FRAMES
    return Shows.PERHAPS_FRAMES if near < ALIKE * difference(second) else Shows.NOTHING


def _drifts(lines: np.ndarray) -> bool:
    """Whether images along the last axis change steadily. Groups of alike samples change in a jump."""
    length = lines.shape[-1]
    if length < FEWEST_GREY_FRAMES - 1:
        return False
    steps = np.abs(np.diff(lines)).reshape(-1, length - 1).mean(axis=0)
    return bool(steps.max() <= JUMP * np.median(steps)) and difference(lines) < DRIFTING * difference(lines, length // 2 + 1)


def _corner(array: np.ndarray, layout: Layout) -> np.ndarray:
    """The first images along each axis of a stored array, with at most 32 pixels a side."""
    step = -(-max(layout.size("H"), layout.size("W")) // 32)
    index = tuple(slice(None, None, step) if axis in "HW" else slice(8) for axis in layout.axes)
    return numbers(array.reshape(layout.shape)[index])


def shows_pictures(array: np.ndarray, layout: Layout) -> bool:
    """Whether the frames of a stored array are smooth along their rows and columns."""
    return is_smooth(array.reshape(layout.shape), layout.axes.index("W"), layout.axes.index("H"))


def has_colours(array: np.ndarray, layout: Layout) -> bool:
    """Whether the channels of some frames have the same edges, as colours do, and no separate grey images."""
    return any(share_edges(np.moveaxis(frame, -1, 0)) for frame in _some_frames(array, layout))


def has_alpha(array: np.ndarray, layout: Layout) -> bool:
    """Whether the fourth channel of bytes is even, or mostly opaque or transparent, and so no further grey image."""
    planes = (frame[..., 3] for frame in _some_frames(array, layout))
    return all(np.isin(plane, (0, plane.max())).mean() > 0.5 for plane in planes)


def _some_frames(array: np.ndarray, layout: Layout) -> list[np.ndarray]:
    places = spread(range(layout.size("N") * layout.size("T")), 3)
    return [layout.frame(array, *divmod(place, layout.size("T"))) for place in places]


def _unfolded(array: np.ndarray) -> Layout | None:
    """The layout of square images in flat rows. A pixel resembles the one below it more than the one half a line away."""
    *leading, length = array.shape
    channels = 1 if math.isqrt(length) ** 2 == length else 3
    side = math.isqrt(length // channels)
    if side < SIDE or channels * side**2 != length:
        return None
    lines = lines_along(array, -1)
    if lines.shape[1] <= channels * side:
        return None
    # Where the colours of a pixel lie side by side, the steps from value to value have a period of three.
    steps = [np.abs(np.diff(lines))[:, phase::3].mean() for phase in range(3)]
    stride = channels if max(steps) > 1.5 * min(steps) or difference(lines, 3) < difference(lines, 2) else 1
    axes, sizes = ("HWC", (side, side, channels)) if stride > 1 else ("CHW", (channels, side, side))
    layout = Layout("N" * len(leading) + axes, (*leading, *sizes))
    has_lines = difference(lines, stride * side) < SMOOTH * difference(lines, stride * (side // 2))
    return layout if has_lines or (stride > 1 and length in USUAL_ROWS and shows_pictures(array, layout)) else None


def _grey_image(array: np.ndarray) -> Layout | None:
    if array.ndim != 2 or min(array.shape) < SIDE:
        return None
    if array.shape[0] == array.shape[1] <= ROUGH_SIDE and not np.allclose(numbers(array), numbers(array.T)):  # no covariance
        return Layout("HW", array.shape)
    return Layout("HW", array.shape) if is_smooth(array, 1, 0) else None


def _has_items_last(array: np.ndarray) -> bool:
    """Whether an array is [H, W, N], as MATLAB and medical volumes have it, and not [N, H, W]."""
    first, second, last = array.shape
    return first >= SIDE and (first == second != last or not is_smooth(array, 2)) and is_smooth(array, 1, 0)


def what_axis_shows(array: np.ndarray, layout: Layout, letter: str) -> Shows:
    """Whether the images along an axis are unrelated, or as alike as frames are."""
    lines = np.moveaxis(_corner(array, layout), layout.axes.index(letter), -1)
    contrast = any_difference(lines.ravel())
    least = np.clip(0.9 * any_difference(lines), ALIKE * contrast, UNRELATED * contrast)
    if difference(lines) > least and shows_pictures(array, layout):
        return Shows.IMAGES
    return Shows.PERHAPS_FRAMES if difference(lines) < ALIKE * contrast / 2 else Shows.NOTHING
