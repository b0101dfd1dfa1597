"""Which of the usual ranges of pixels a set of images has, judged by quantiles that outliers do not move."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

Span = tuple[float, float]
"""The values of black and of white."""
UNIT: Span = (0, 1)
SIGNED: Span = (-1, 1)
CENTRED: Span = (-0.5, 0.5)
BYTES: Span = (0, 255)
OVERSHOOT = 0.25
"""Fraction of a range by which the unclipped output of a model may exceed it at each end."""
OUTLYING_VALUES = 0.005
"""Fraction of the values of an image that is ignored at each end."""
OUTLYING_IMAGES = 0.1
"""Fraction of the images of a set that is ignored at each end."""
FEWEST_IMAGES = 4
"""A smaller set has no image to spare as an outlier, and may be bright or dark by chance."""
DARKEST_BYTES = 32
"""Value that a set from 0 to 255 exceeds. Standardized images and latents stay below it."""
MOST_VALUES = 2**16
"""About so many values of a larger image are looked at."""


class Extent(NamedTuple):
    """Where the values of an image or a set lie. `low` and `high` ignore outliers, and `least` and `most` do not."""

    least: float
    low: float
    median: float
    high: float
    most: float


def extent_of_image(image: np.ndarray) -> Extent | None:
    """The extent of the finite values of an image of any shape and numeric type; None if it has none."""
    step = math.ceil(math.sqrt(image.size / MOST_VALUES))
    thinned = image[tuple(slice(None, None, step if side > 4 else 1) for side in image.shape)] if step > 1 else image
    values = np.sort(thinned[np.isfinite(thinned)].astype(np.float64))
    if not len(values):
        return None
    spared = int(len(values) * OUTLYING_VALUES)
    if values[spared] == values[-1 - spared]:  # a few points on a plain background are all that it shows
        spared = 0
    return Extent(*values[[0, spared, len(values) // 2, -1 - spared, -1]].tolist())


def extent_of_set(images: Sequence[Extent], weights: Sequence[float] | None = None) -> Extent:
    """The extent of one image or more. `weights` says for how many images each one stands."""
    if len(images) == 1:
        return images[0]
    table = np.array(images)
    counts = np.ones(len(table)) if weights is None else np.array(weights, float)
    varies = table[:, 0] < table[:, -1]
    if varies.any():  # blank images, such as the unfilled rest of an array, say nothing of the range
        table = table[varies]
        counts = counts[varies]
    spared = max(OUTLYING_IMAGES * counts.sum(), counts.min()) if len(table) >= FEWEST_IMAGES else 0

    def lowest(values: np.ndarray, ignored: float) -> float:
        order = np.argsort(values)
        return float(values[order[np.searchsorted(np.cumsum(counts[order]), ignored, side="right")]])

    least, low, median, high, most = table.T
    middle = lowest(median, counts.sum() / 2)
    return Extent(float(least.min()), lowest(low, spared), middle, -lowest(-high, spared), float(most.max()))


def fits(extent: Extent, span: Span, overshoot: float = OVERSHOOT) -> bool:
    """Whether values lie within a range, or exceed it by no more than a fraction of it."""
    black, white = span
    low, median, high = ((value - black) / (white - black) for value in extent[1:4])
    # The background of digits lies at one end, so half of its noise lies beyond that end.
    is_on_black = abs(median) < 0.1 and high > 0.9
    is_on_white = abs(median - 1) < 0.1 and low < 0.1
    slack = max(overshoot, 2 * OVERSHOOT) if is_on_black or is_on_white else overshoot
    return -slack <= low and high <= 1 + slack


def usual_range(extent: Extent) -> Span | None:
    """The usual range that values have; None for another scale, such as that of standardized images.

    >>> usual_range(Extent(-0.3, 0.02, 0.5, 0.98, 1.0)), usual_range(Extent(-2.1, -1.9, 0.0, 2.2, 2.6))
    ((0, 1), None)
    """
    overshoots_both_ends = extent.high > 1.05 and abs(extent.low + extent.high - 1) < 0.3 and extent.median < 0.7
    if fits(extent, UNIT, 2 * OVERSHOOT if overshoots_both_ends else OVERSHOOT):
        return UNIT
    if 0.5 in (max(-extent.least, extent.most), max(-extent.low, extent.high)):
        return CENTRED
    if fits(extent, SIGNED):
        return SIGNED
    is_bright = extent.high > DARKEST_BYTES and extent.low > -extent.high / 2
    has_bright_points = extent.least >= 0 and DARKEST_BYTES < extent.most <= 255
    return BYTES if (is_bright or has_bright_points) and fits(extent, BYTES, 2 * OVERSHOOT) else None
