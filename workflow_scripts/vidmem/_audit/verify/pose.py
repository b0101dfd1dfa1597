"""Tell a copy from another subject in the same pose, without any other training item. See `shares_only_pose`.

Any two portraits, X-rays or shoes of a catalogue agree in their layout and outline. A copy also repeats the fine detail.

Special cases:
    * A drawing that may share only a pose must be close to its match. Equal fine detail is not enough, because the icons of one
      family are built from identical parts.
    * A pair that shares only a pose is not named as contested. Its margin can still make the sample memorized.
    * Two moving videos are compared at their matching frames, and only before a backdrop; see judge_pair.
    * A product photograph with another print in its centre may not verify.
"""

from __future__ import annotations

import cv2
import numpy as np

from ..._inputs.video.keyframes import BAR, without_bars
from ..._inputs.video.regions import FRAME, cut_region
from ..align.images import Image, blurred, local_mean
from ..align.in_space import overlay_by_boxes
from ..align.mismatch import is_close
from ..align.overlays import Overlay
from .rivals import MAX_DISTANCE_RATIO

MIN_MIRROR_SHARE = 0.5
"""Fraction of the source's correlation with the sample that its mirror image needs to show a common pose."""
MIN_MIRROR_CORRELATION = 0.3
"""Correlation with the sample that the mirrored source needs to show a common pose. The horizon of a landscape gives less."""
MAX_AXIS_SHIFT = 0.1
"""Fraction of the width by which the axis of symmetry may lie beside the middle."""
MIN_BACKDROP_SHARE = 0.6
"""Fraction of the rims of two images that is plain if their subjects stand before a backdrop. Shoulders take the rest."""
MAX_BACKDROP_GRAIN = 6
"""Grey levels by which adjacent pixels of a backdrop differ."""
MAX_BACKDROP_SHADING = 30
"""Grey levels by which a backdrop departs from its median."""
MIN_BAR_EDGE = 0.9
"""Fraction of the rim of a padded picture that differs from its bars. Around a subject, the backdrop shows."""
MIN_FILLED_SHARE = 0.3
"""Fraction of the subject of a drawing that is filled with flat colours. A photograph has texture or shading."""
FINE_SIGMAS = (0.9, 2.0)
"""The band of fine detail, in pixels of Image.grey; see DETAIL_SIGMAS."""
FINE_WINDOW_SIDE = 11
"""Side of the squares in which fine detail is correlated, in those pixels."""
MIN_FINE_ENERGY = 0.5
"""Mean square of the fine detail, in squared grey levels, from which a square has any."""
MIN_FINE_CORRELATION = 0.95
"""Median correlation of the squares in a copy, even with a logo. Different products reach 0.89, and different people 0.49."""


def shares_only_pose(pair: Overlay) -> bool:
    """Whether two registered images agree no better than different subjects in one pose do."""
    if is_close(pair) or not (has_backdrop(pair) or _mirror_explains(pair)):
        return False
    if is_drawing(pair.source):
        return True  # the icons of one family are put together from identical parts
    # A sticker draws the registration a little aside, so the images are also compared as they lie.
    unmoved = overlay_by_boxes(pair.sample, pair.source, FRAME, FRAME, mirrored=pair.warp[0, 0] < 0)
    return all(_fine_correlation(view) < MIN_FINE_CORRELATION for view in (pair, unmoved))


def is_drawing(image: Image) -> bool:
    """Whether the subject of an image consists of flat colours, as an icon does. A tiny image does not show that."""
    if image.is_tiny:
        return False
    is_subject = np.abs(image.grey - np.median(_rim(image.grey))) > MAX_BACKDROP_GRAIN
    is_filled = is_subject & (_local_range(image.grey) == 0)
    return bool(is_filled.sum() > MIN_FILLED_SHARE * is_subject.sum())


def _mirror_explains(pair: Overlay) -> bool:
    """Whether the mirrored source explains the sample nearly as well as the source. It is a rival that every pair has."""
    sample, source = pair.details
    width = sample.shape[1]
    products = sample.T @ source[:, ::-1]  # a diagonal holds the pairs of columns for one axis
    reach = round(2 * MAX_AXIS_SHIFT * width)
    best = max(float(products.trace(shift)) for shift in range(-reach, reach + 1))
    mirrored = best / max(float(np.linalg.norm(sample) * np.linalg.norm(source)), 1e-6)
    could_be_source = mirrored >= max(MIN_MIRROR_CORRELATION, MIN_MIRROR_SHARE * pair.correlation)
    return could_be_source and 1 - pair.correlation >= MAX_DISTANCE_RATIO * (1 - mirrored)


def has_backdrop(pair: Overlay) -> bool:
    """Whether the subjects stand before a plain backdrop. Their outline is then most of what is compared."""
    if pair.grain:  # it hides the backdrop of the sample
        return _backdrop_share(pair.source) >= MIN_BACKDROP_SHARE
    return (_backdrop_share(pair.sample) + _backdrop_share(pair.source)) / 2 >= MIN_BACKDROP_SHARE


def _backdrop_share(image: Image) -> float:
    """Fraction of the rim that is plain. The bars of a padded image are no backdrop."""
    picture = cut_region(image.grey, without_bars(image.pixels))
    is_padded = (np.abs(_rim(picture) - float(image.grey[0, 0])) > BAR).mean() >= MIN_BAR_EDGE
    grey = cv2.resize(picture if is_padded else image.grey, image.grid, interpolation=cv2.INTER_AREA)
    is_smooth = _rim(_local_range(grey)) <= MAX_BACKDROP_GRAIN
    levels = _rim(grey)
    return float((is_smooth & (np.abs(levels - np.median(levels)) < MAX_BACKDROP_SHADING)).mean())


def _rim(values: np.ndarray) -> np.ndarray:
    """The second row or column from each side of an array [h, w], end to end."""
    return np.concatenate([values[1], values[-2], values[:, 1], values[:, -2]])


def _local_range(grey: np.ndarray) -> np.ndarray:
    return cv2.morphologyEx(grey, cv2.MORPH_GRADIENT, np.ones((3, 3), np.uint8))


def _fine_correlation(pair: Overlay) -> float:
    """Median correlation of the fine detail, over the squares in which both images have some; -1..1, and 0 without any."""
    inside = cv2.resize(pair.inside.astype(np.uint8), pair.sample.size, interpolation=cv2.INTER_NEAREST) > 0
    sample = _fine_detail(pair.sample.grey) * inside
    source = _fine_detail(pair.warped(pair.source.grey)) * inside
    sample_energy = local_mean(sample**2, FINE_WINDOW_SIDE)
    source_energy = local_mean(source**2, FINE_WINDOW_SIDE)
    counts = inside & (np.minimum(sample_energy, source_energy) > MIN_FINE_ENERGY)
    if not counts.any():
        return 0.0
    products = local_mean(sample * source, FINE_WINDOW_SIDE)
    return float(np.median(products[counts] / np.sqrt(sample_energy[counts] * source_energy[counts])))


def _fine_detail(grey: np.ndarray) -> np.ndarray:
    narrow, wide = FINE_SIGMAS
    levels = grey.astype(np.float32)
    return blurred(levels, narrow) - blurred(levels, wide)
