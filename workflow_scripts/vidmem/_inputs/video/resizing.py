"""Whether the frames of a corpus can stand for its source at another size. This module uses the standard library only."""

from __future__ import annotations

import math
from collections.abc import Sequence

ASPECT_TOLERANCE = 0.01
"""Relative difference up to which two aspect ratios count as one. Rounding a side to whole pixels stays below it."""


def has_aspect_of(size: Sequence[int], other: Sequence[int]) -> bool:
    """Whether two sizes, each (height, width), have one aspect ratio."""
    return math.isclose(size[0] * other[1], size[1] * other[0], rel_tol=ASPECT_TOLERANCE)


def loss_of_resizing(stored: Sequence[int], fit: str, size: Sequence[int]) -> str:
    """How a frame that is resized from `stored` to `size` differs from the source's frame at `size`; '' if it does not.

    Args:
        stored, size: (height, width) in pixels.
        fit: how the source's frame is brought to a size, 'crop' or 'stretch'.

    >>> [loss_of_resizing((256, 256), "crop", size) for size in ((480, 832), (512, 512), (128, 128))]
    ['cropped and stretched', 'enlarged', '']
    """
    if fit == "crop" and not has_aspect_of(stored, size):
        return "cropped and stretched"
    return "enlarged" if stored[0] < size[0] or stored[1] < size[1] else ""
