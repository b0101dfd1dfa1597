"""Registration: find the affine map between a frame of a sample and one of its source. See `overlay`.

No network takes part, so the errors of SSCD do not recur.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import cache, partial

import cv2
import numpy as np

from ..._base.machine.faults import suppress_file_faults
from ..._inputs.video.regions import FRAME, Box
from .images import GRID_SIDE, Image, scaling
from .keypoints import LOWE_RATIO, MIN_INLIERS, register
from .overlays import EQUAL_CORRELATION, Overlay
from .thumbnails import Geometry, Thumbnail, geometries

CONCLUSIVE_INLIERS = 2 * MIN_INLIERS
"""Inliers from which the mirror image is not tried, if the frames also exceed CONCLUSIVE_AGREEMENT.

Frames with so many are no flat drawings either. A small subject before a dark backdrop has more, and two flags have had 23.
"""
CONCLUSIVE_AGREEMENT = 0.5
"""Fraction of the detail that must agree for that."""
MIN_WARP_SCALE = 0.15
"""A map from keypoints is discarded if it shrinks some direction to this factor or less."""
MAX_WARP_SCALE = 6
"""A map from keypoints is discarded if it enlarges some direction by this factor or more."""
MAX_WARP_STRETCH = 4.5
"""A map from keypoints is discarded if it changes the aspect ratio by this factor or more."""
MIN_CROP_SIDE = 0.25
"""Least side of a registered crop, as a fraction of the source's."""
MAX_CROP_SIDE = 0.93
"""Largest such side. Keypoints also register another take of a scene, a little shifted, which would raise its score."""
MIN_SHARED_AREA = 0.5
"""Fraction of the sample that a registered source should cover. A crop needs it, and an overlay counts less below it."""
POLISH_CRITERIA = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 15, 1e-3)
"""Polishing stops after so many iterations, or when the correlation changes by less than this."""
MAX_POLISH_CHANGE = 0.25
"""Change of scale or shear from which a polished map is discarded, because it is no small correction."""
MAX_TINY_SHIFT = 4
"""Pixels of the grid by which a tiny frame is shifted on trial. One of its own pixels is more than polishing bridges."""
MIN_SHIFTED_CORRELATION = 0.8
"""Correlation from which that trial is polished, and from which frames that ECC cannot polish are still shifted."""
SHIFT_STEPS = 3
"""Steps of that shift, which bridge about one pixel of the grid."""
MIN_SHIFT_GRADIENT = 0.1
"""Fraction of the strongest gradient that a direction needs for it. Stripes have none along themselves."""


def overlay(sample: Image, source: Image) -> Overlay:
    """Register a source to a sample, also mirrored: as whole frames, by keypoints, or as trainers crop and pad."""
    by_boxes = cache(partial(_plain_and_mirrored, sample, source))  # an overlay keeps what is measured of it
    whole = max(by_boxes(FRAME, FRAME), key=closeness_of)
    if whole.correlation >= EQUAL_CORRELATION:
        return whole
    best = overlay_by_keypoints(sample, source)
    if best is None or best.inliers < MIN_INLIERS:
        candidates = [whole]
        for geometry in geometries(Thumbnail.of(sample.pixels), Thumbnail.of(source.pixels)):
            candidates += by_boxes(geometry.sample, geometry.source)
        best = max(candidates, key=closeness_of)
    best = max(best, polish_overlay(best), key=closeness_of)
    if sample.is_tiny and source.is_tiny:  # their few keypoints register them only roughly
        shifted = max(map(_best_shift, by_boxes(FRAME, FRAME)), key=closeness_of)
        if shifted.correlation >= MIN_SHIFTED_CORRELATION:
            best = max(best, replace(polish_overlay(polish_overlay(shifted)), matched=best.matched), key=closeness_of)
    return best


def closeness_of(candidate: Overlay) -> float:
    """The correlation of an overlay, reduced in proportion if the frames share less than MIN_SHARED_AREA."""
    shared_area = float(candidate.inside.mean())
    return candidate.correlation * min(1.0, shared_area / MIN_SHARED_AREA)


def overlay_by_boxes(sample: Image, source: Image, sample_box: Box, source_box: Box, mirrored: bool) -> Overlay:
    """The overlay in which a box of the sample shows a box of the source."""
    sample_corner, sample_extent = np.reshape(sample_box, (2, 2)) * sample.size
    source_corner, source_extent = np.reshape(source_box, (2, 2)) * source.size
    scale = source_extent / sample_extent
    if mirrored:
        scale[0] = -scale[0]
        source_corner[0] += source_extent[0]
    shift = source_corner - scale * (sample_corner - 0.5) - 0.5  # a corner lies half a pixel before the pixel's centre
    return Overlay(sample, source, np.column_stack([np.diag(scale), shift]))


def polish_overlay(rough: Overlay) -> Overlay:
    """The overlay after small moves that raise its correlation (ECC: Evangelidis and Psarakis, TPAMI 30, 2008)."""
    sample, source = rough.details
    identity = np.eye(2, 3, dtype=np.float32)
    to_pixels = scaling(rough.sample.grid, rough.sample.size)
    with suppress_file_faults(cv2.error):  # unrelated frames do not converge
        _, correction = cv2.findTransformECC(sample, source, identity, cv2.MOTION_AFFINE, POLISH_CRITERIA)
        correction = np.vstack([correction, (0, 0, 1)])
        if 0 < np.abs(correction[:2, :2] - np.eye(2)).max() < MAX_POLISH_CHANGE:
            return replace(rough, warp=rough.warp @ to_pixels @ correction @ np.linalg.inv(to_pixels))
    return _shifted_across_edges(rough) if rough.correlation >= MIN_SHIFTED_CORRELATION else rough


def _shifted_across_edges(pair: Overlay) -> Overlay:
    """The overlay after a small shift by least squares. ECC does not move parallel stripes, which determine no affine map."""
    for _ in range(SHIFT_STEPS):
        sample, source = pair.details
        gradients = np.dstack(np.gradient(source)[::-1])[pair.inside]
        step = np.linalg.lstsq(gradients, (sample - source)[pair.inside], rcond=MIN_SHIFT_GRADIENT)[0]
        shift = np.eye(3)
        shift[:2, 2] = step * pair.sample.size / pair.sample.grid
        pair = replace(pair, warp=pair.warp @ shift)
    return pair


def _best_shift(whole: Overlay) -> Overlay:
    """The overlay after the shift that correlates best; see MAX_TINY_SHIFT."""
    sample, source = whole.details
    best = cv2.minMaxLoc(cv2.matchTemplate(np.pad(source, MAX_TINY_SHIFT), sample, cv2.TM_CCORR))[3]
    shift = np.eye(3)
    shift[:2, 2] = (np.array(best) - MAX_TINY_SHIFT) * whole.sample.size / whole.sample.grid
    return replace(whole, warp=whole.warp @ shift)


def registered_crop(sample: np.ndarray, sources: Iterable[np.ndarray]) -> list[Geometry]:
    """Find by keypoints which crop of the closest source frame a sample shows. The list has that geometry, or is empty.

    This finds the crops that `geometries` does not try, which are smaller in both directions. Frames are uint8 [h, w, 3].
    """
    best = max(_registered(Image(sample), sources), key=closeness_of, default=None)
    if best is None:
        return []
    # In fractions of the frames, a point x of the sample lies at start + scale * x in the source. A rotation is left out.
    middle = (np.array(best.sample.size) - 1) / 2
    scale = np.diag(best.warp[:, :2]) * best.sample.size / best.source.size
    start = (best.warp @ [*middle, 1] + 0.5) / best.source.size - scale / 2
    if np.abs(scale).min() < MIN_CROP_SIDE or np.abs(scale).max() > MAX_CROP_SIDE:
        return []
    sample_corners = np.clip(np.sort([-start / scale, (1 - start) / scale], axis=0), 0, 1)
    source_corners = np.clip(np.sort(start + scale * sample_corners, axis=0), 0, 1)
    crop = Geometry("cropped", _box_between(sample_corners), _box_between(source_corners))
    return [crop] if crop.sample.area >= MIN_SHARED_AREA else []


def _box_between(corners: np.ndarray) -> Box:
    left, top, right, bottom = corners.ravel().tolist()
    return Box(left, top, right - left, bottom - top)


def _registered(sample: Image, sources: Iterable[np.ndarray]) -> Iterator[Overlay]:
    """Each overlay with enough inliers, before and after polishing."""
    for source in sources:
        for candidate in _by_keypoints(sample, Image(source)):
            if candidate.inliers >= MIN_INLIERS:
                yield candidate
                yield polish_overlay(candidate)


def _plain_and_mirrored(sample: Image, source: Image, sample_box: Box, source_box: Box) -> list[Overlay]:
    return [overlay_by_boxes(sample, source, sample_box, source_box, mirrored) for mirrored in (False, True)]


def overlay_by_keypoints(sample: Image, source: Image) -> Overlay | None:
    """The unpolished overlay with the most inliers, plain or mirrored; None if the keypoints fit no map."""
    candidates = []
    for candidate in _by_keypoints(sample, source):
        candidates.append(candidate)
        if candidate.inliers >= CONCLUSIVE_INLIERS and candidate.agreement > CONCLUSIVE_AGREEMENT:
            break
    return max(candidates, key=lambda candidate: candidate.inliers, default=None)


def _by_keypoints(sample: Image, source: Image) -> Iterator[Overlay]:
    """The overlays that keypoints give for the sample, and then for its mirror image."""
    tolerance = max(source.size) / GRID_SIDE  # about one pixel of the grid
    for mirrored in (False, True):
        keypoints = sample.keypoints.mirrored() if mirrored else sample.keypoints
        warp, inliers = register(keypoints, source.keypoints, LOWE_RATIO, tolerance, mutual=True)
        if warp is not None and _is_plausible(warp, mirrored):
            yield Overlay(sample, source, warp, inliers)


def _is_plausible(warp: np.ndarray, mirrored: bool) -> bool:
    """Whether a map scales within the limits, and mirrors exactly if its keypoints were mirrored."""
    largest, smallest = np.linalg.svd(warp[:, :2], compute_uv=False)
    if smallest <= MIN_WARP_SCALE or largest >= min(MAX_WARP_SCALE, MAX_WARP_STRETCH * smallest):
        return False
    return bool(np.linalg.det(warp[:, :2]) < 0) == mirrored
