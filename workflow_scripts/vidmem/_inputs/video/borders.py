"""Find the part of a clip that lies inside a still border, such as black bars."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from .information import grey_levels
from .regions import FRAME, Box

STILL = 12
"""Grey levels by which a place changes that does not move. Compression changes it by a few."""
FILLED = 0.9
"""Least share of a rectangle that changes with a camera in it. A thing before a still background fills less of its own."""
BARRED = 0.5
"""The same between bars of one colour, where sky or black may be part of the picture."""
LEAST = 0.3
"""Least share of the frame that the picture inside a border has."""


def without_borders(frames: np.ndarray) -> Box:
    """The part of a clip that is no still border; the whole frame without one.

    A border is of one colour, or it is all that stands still. In both cases the picture inside changes nearly everywhere.

    Args:
        frames: uint8 [T, H, W, 3].

    >>> wide = np.zeros((3, 40, 80, 3), np.uint8)
    >>> wide[:, :, 20:60] = np.random.default_rng(0).integers(0, 256, (3, 40, 40, 3))
    >>> without_borders(wide)
    Box(left=0.25, top=0.0, width=0.5, height=1.0)
    """
    grey = grey_levels(frames)
    darkest, lightest = grey.min(axis=0), grey.max(axis=0)
    changes = lightest - darkest > STILL
    ranges = [np.quantile(lightest, 0.98, axis=axis) - np.quantile(darkest, 0.02, axis=axis) for axis in (1, 0)]
    bars = [_extent(own > STILL) for own in ranges]
    shares = [changes[*bars].mean(axis=axis) for axis in (1, 0)]
    inner = [slice(bar.start + own.start, bar.start + own.stop)
             for bar, own in zip(bars, (_extent(own >= own.max() / 2) for own in shares), strict=True)]  # fmt: skip
    for part, filled in ((inner, FILLED), (bars, BARRED)):
        if changes[*part].mean() >= filled and changes[*part].size >= LEAST * changes.size:
            return _box(part, changes.shape)
    return FRAME


def _box(part: Sequence[slice], size: tuple[int, ...]) -> Box:
    """Rows and columns of a frame of a size (height, width) as shares of its sides."""
    (top, height), (left, width) = ((own.start / side, (own.stop - own.start) / side) for own, side in zip(part, size))
    return Box(left, top, width, height)


def _extent(marks: np.ndarray) -> slice:
    """From the first mark to the last, bool [n]; all places without a mark."""
    places = np.flatnonzero(marks)
    return slice(int(places[0]), int(places[-1]) + 1) if len(places) else slice(0, len(marks))
