"""Tell plain frames by their pixels, for an encoder whose cosines cannot; see plain_pictures.py.

It asks for more than SSCD's test does, because nothing else vouches for it.
So it misses lettering that is smeared, or has a textured ground.
"""

from __future__ import annotations

import cv2
import numpy as np

from ..._base.seeding import random_stream
from ..._inputs.video.information import SHADES
from .plain_pictures import MIN_FIGURE_LEVELS, MIN_GROUND_SHARE, shows_figure

SIDE = 128
"""Pixels of the square at which a frame is tested. Averaging down to it removes most film grain."""
EMPTY_SIGMAS = (1.0, 3.0)
"""The band of detail that an empty frame lacks, in pixels. Grain is finer, and a gradient is coarser."""
MAX_EMPTY_DETAIL = SHADES / 3
"""Levels of that detail in an empty frame. Coarse grain reaches it, and so does an edge of about 32 levels."""
MAX_GROUND_LEVELS = 6
"""Levels by which compression moves a plain ground."""
MAX_LINE_HEIGHT = 0.25
"""Height of a line of words, as a fraction of the frame's."""
MIN_LINE_ASPECT = 1.5
"""Width of a line of words over its height."""
MIN_STROKES = 3
"""Times that the busiest row of the lettering passes from the ground to the ink. A far ship on a calm sea has one."""
MAX_STROKE_WIDTH = 10
"""Pixels of SIDE. A solid patch of that width and height is no letter, but a part of an object."""
MAX_OTHER_COLOURS = 0.05
"""Fraction of the ink whose colour is no mixture of the ground and the strongest ink."""


def probe() -> np.ndarray:
    """An image uint8 [1, SIDE, SIDE, 3] whose descriptor shows an encoder's length. A blank one might get a vector of zeros."""
    return random_stream("probe").integers(0, 256, (1, SIDE, SIDE, 3), np.uint8)


def without_plain_pixels(descriptors: np.ndarray, frames: np.ndarray) -> np.ndarray:
    """Descriptors float [n, d], but zeros for each of their frames uint8 [n, h, w, 3] that is plain."""
    shows = np.array([not is_plain(frame) for frame in frames], bool)
    return np.where(shows[:, None], descriptors, descriptors.dtype.type(0))


def is_plain(frame: np.ndarray) -> bool:
    """Whether a frame uint8 [h, w, 3] is one colour, a gradient, grain in the dark, or words on a plain ground."""
    small = cv2.resize(np.ascontiguousarray(frame), (SIDE, SIDE), interpolation=cv2.INTER_AREA).astype(np.float32)
    narrow, wide = (cv2.GaussianBlur(small, (0, 0), sigma, borderType=cv2.BORDER_REPLICATE) for sigma in EMPTY_SIGMAS)
    if np.abs(narrow - wide).max() <= MAX_EMPTY_DETAIL:
        return True
    return _has_only_lines(small) and not shows_figure(frame)


def _has_only_lines(frame: np.ndarray) -> bool:
    """Whether all that stands out from the ground of a frame float32 [h, w, 3] is strokes of one colour, in low, wide bands."""
    differences = frame - np.median(frame, axis=(0, 1))
    contrast = np.abs(differences).max(axis=2)
    if contrast.max() < MIN_FIGURE_LEVELS or np.quantile(contrast, MIN_GROUND_SHARE) > MAX_GROUND_LEVELS:
        return False
    ink = contrast > contrast.max() / 2
    if (ink[:, 1:] & ~ink[:, :-1]).sum(axis=1).max() < MIN_STROKES:
        return False
    colour = differences[np.unravel_index(contrast.argmax(), contrast.shape)]
    off_colour = np.linalg.norm(np.cross(differences[ink], colour / np.linalg.norm(colour)), axis=1) > 2 * SHADES
    solid = cv2.erode((contrast > contrast.max() / 5).astype(np.uint8), np.ones((MAX_STROKE_WIDTH,) * 2, np.uint8))
    if off_colour.mean() > MAX_OTHER_COLOURS or solid.any():
        return False
    is_inked = (contrast > contrast.max() / 3).any(axis=1)
    bands = np.flatnonzero(np.diff(is_inked, prepend=False, append=False)).reshape(-1, 2)
    height = int(np.diff(bands).max())
    width = int(np.ptp(np.flatnonzero(ink.any(axis=0))))
    return height <= MAX_LINE_HEIGHT * len(frame) and width >= MIN_LINE_ASPECT * height
