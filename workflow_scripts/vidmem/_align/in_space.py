"""Registration: a training frame laid over a sample's. No network takes part, so the faults of SSCD do not recur."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

import cv2
import numpy as np

from .._base.machine.faults import suppress_file_faults
from .._video.regions import FRAME, Box
from .images import Image
from .keypoints import LOWE_RATIO, MIN_INLIERS, Keypoints, register
from .overlays import EQUAL_CORRELATION, Overlay
from .thumbnails import Geometry, Thumbnail, geometries

CROP_SIDES = (0.25, 0.93)
"""Least and largest side of a registered crop, as a share of the training frame's. Keypoints also register another take of a
scene, a little shifted, which would raise its score."""
MIN_SHARED_AREA = 0.5
"""Least share of the sample that a registered crop fills."""


def _frame_on_frame(sample: Image, source: Image) -> Overlay:
    """The whole training frame under the whole sample, mirrored if that fits better."""
    return max((overlay_by_boxes(sample, source, FRAME, FRAME, mirrored) for mirrored in (False, True)), key=closeness_of)


def overlay(sample: Image, source: Image) -> Overlay:
    """The best way to lay a training frame under a sample: as it is, by matching points, or as trainers crop and pad."""
    plain = _frame_on_frame(sample, source)
    if plain.correlation >= EQUAL_CORRELATION:
        return plain
    fitted = []
    for found in _by_keypoints(sample, source):
        fitted.append(found)
        if found.inliers >= 2 * MIN_INLIERS and found.agreement > 0.5:
            break
    best = max(fitted, key=lambda one: one.inliers, default=plain)
    if best.inliers >= MIN_INLIERS:
        return max(best, polish_overlay(best), key=closeness_of)
    fitted_ways = geometries(Thumbnail.of(sample.pixels), Thumbnail.of(source.pixels))
    ways = [(way, mirrored) for way in fitted_ways for mirrored in (False, True)]
    tried = [plain, *(overlay_by_boxes(sample, source, way.sample, way.training, mirrored) for way, mirrored in ways)]
    best = max(tried, key=closeness_of)
    return max(best, polish_overlay(best), key=closeness_of)


def registered_crop(sample: np.ndarray, training: Iterable[np.ndarray]) -> list[Geometry]:
    """The crop that a frame is of the closest of some training frames, by their keypoints; none if too few match.

    This finds the crops that `geometries` does not try, which are smaller in both directions. Frames are uint8 [h, w, 3].
    """
    image = Image(sample)
    fitted = (one for frame in training for one in _by_keypoints(image, Image(frame)) if one.inliers >= MIN_INLIERS)
    if (best := max((way for one in fitted for way in (one, polish_overlay(one))), key=closeness_of, default=None)) is None:
        return []
    warp, source, middle = best.warp, best.source, (np.array(image.size) - 1) / 2
    # In shares of the frames, a point x of the sample lies at start + scale * x. A rotation is left out.
    scale = np.diag(warp[:, :2]) * image.size / source.size
    start = (warp @ [*middle, 1] + 0.5) / source.size - scale / 2
    if np.abs(scale).min() < CROP_SIDES[0] or np.abs(scale).max() > CROP_SIDES[1]:
        return []
    inside = np.clip(np.sort([-start / scale, (1 - start) / scale], axis=0), 0, 1)
    shown = np.clip(np.sort(start + scale * inside, axis=0), 0, 1)
    mine, other = (Box(*map(float, (*ends[0], *(ends[1] - ends[0])))) for ends in (inside, shown))
    return [Geometry("cropped", mine, other)] if mine.area >= MIN_SHARED_AREA else []


def closeness_of(found: Overlay) -> float:
    return found.correlation * min(1.0, 2 * float(found.inside.mean()))


def overlay_by_boxes(sample: Image, source: Image, mine: Box, other: Box, mirrored: bool) -> Overlay:
    """The overlay in which a box of the sample shows a box of the training frame."""
    (start, span), (goal, reach) = (np.reshape(box, (2, 2)) * one.size for box, one in ((mine, sample), (other, source)))
    scale = reach / span * (-1 if mirrored else 1, 1)
    shift = goal + reach * (mirrored, 0) - scale * (start - 0.5) - 0.5
    return Overlay(sample, source, np.column_stack([np.diag(scale), shift]))


def _by_keypoints(sample: Image, source: Image) -> Iterator[Overlay]:
    """Overlays by `register`, of the sample and of its mirror image."""
    positions, descriptors = sample.keypoints
    # In a mirror the 4 x 4 cells of a descriptor change sides, and its 8 directions turn the other way.
    flipped = descriptors.reshape(-1, 4, 4, 8)[:, ::-1, :, -np.arange(8)].reshape(-1, 128)
    for mirrored, seen in ((False, descriptors), (True, flipped)):
        warp, inliers = register(Keypoints(positions, seen), source.keypoints, LOWE_RATIO, max(source.size) / 80, mutual=True)
        if warp is not None:
            wide, narrow = np.linalg.svd(warp[:, :2], compute_uv=False)
            if narrow > 0.15 and wide < min(6, 4.5 * narrow) and (np.linalg.det(warp[:, :2]) < 0) == mirrored:
                yield Overlay(sample, source, warp, inliers)


def polish_overlay(found: Overlay) -> Overlay:
    """The overlay after small moves that raise its correlation (ECC: Evangelidis and Psarakis, TPAMI 30, 2008)."""
    sample, source = found.details
    (across, down), step = np.divide(found.sample.size, found.sample.grid), np.eye(2, 3, dtype=np.float32)
    to_pixels = np.array([[across, 0, (across - 1) / 2], [0, down, (down - 1) / 2], [0, 0, 1]])
    with suppress_file_faults(cv2.error):  # unrelated frames do not converge
        until = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 15, 1e-3)
        moved = np.vstack([cv2.findTransformECC(sample, source, step, cv2.MOTION_AFFINE, until)[1], (0, 0, 1)])
        if np.abs(moved[:2, :2] - np.eye(2)).max() < 0.25:
            return replace(found, warp=found.warp @ to_pixels @ moved @ np.linalg.inv(to_pixels))
    return found
