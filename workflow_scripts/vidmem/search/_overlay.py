"""A training picture laid over a sample, and where their pixels agree. No network takes part, so SSCD's faults do not recur."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property

import cv2
import numpy as np

from ..features.regions import FRAME, Box
from ._alignment import Geometry, geometries

WORK, GRID = (96, 224), 80
"""Pixels along a side of a square of the same area: the range in which points are found, and where pixels are compared."""
FINE, BROAD, WINDOW = 0.9, 3.5, 9
"""The band of detail that is compared, as two standard deviations, and the side of a neighbourhood; in pixels of the grid."""
FLAT = 1.5
"""Detail of fewer grey levels is that of compression or grain."""
AGREES, DIFFERS = 0.4, 0.6
"""Bounds of the distance of two neighbourhoods, which is 0 for equal detail and 1 for unrelated detail."""
INLIERS, RATIO = 12, 0.8
"""Points that must fit one affine map, and Lowe's ratio (IJCV 60, 2004) by which two points match."""
EQUAL = 0.98
"""Correlation of detail from which no other map is tried."""
SMALLEST_CROP, SHARED_AREA = 0.25, 0.5
"""Least side of a registered crop, as a share of the training frame's, and the least share of the sample that it fills."""
LARGEST_CROP = 0.93
"""Largest such side. Keypoints also register another take of a scene, a little shifted, which would raise its score."""


class Picture:
    """A picture uint8 [h, w, 3] with what is computed once for all its pairs."""

    def __init__(self, pixels: np.ndarray):
        self.pixels, side = pixels, float(np.sqrt(pixels.shape[0] * pixels.shape[1]))
        self.is_coarse = _is_coarse(pixels)
        work = WORK[0] if self.is_coarse else float(np.clip(side, *WORK))
        self.size, self.grid = (_scaled(pixels, wanted / side) for wanted in (work, GRID))
        self.grey = self.greyed(pixels)

    def greyed(self, pixels: np.ndarray) -> np.ndarray:
        """Another frame of the same clip as `grey` has this one, uint8 [h, w]."""
        levels = cv2.cvtColor(np.ascontiguousarray(pixels), cv2.COLOR_RGB2GRAY)
        return cv2.resize(
            levels, self.size, interpolation=cv2.INTER_AREA if self.size[0] < levels.shape[1] else cv2.INTER_CUBIC
        )

    def detail_of(self, grey: np.ndarray) -> np.ndarray:
        """Band-passed grey levels on the grid, float32 [h, w]."""
        small = cv2.resize(grey, self.grid, interpolation=cv2.INTER_AREA).astype(np.float32)
        return cv2.GaussianBlur(small, (0, 0), FINE) - cv2.GaussianBlur(small, (0, 0), BROAD)

    @cached_property
    def detail(self) -> np.ndarray:
        """See detail_of."""
        return self.detail_of(self.grey)

    @cached_property
    def points(self) -> tuple[np.ndarray, np.ndarray]:
        """Places float32 [n, 2] in `grey`, and their RootSIFT descriptors float32 [n, 128]."""
        found, described = cv2.SIFT.create(600, contrastThreshold=0.02).detectAndCompute(self.grey, None)
        places = np.array([point.pt for point in found], np.float32).reshape(-1, 2)
        vectors = described if len(found) else np.zeros((0, 128), np.float32)
        return places, np.sqrt(vectors / np.maximum(vectors.sum(axis=1, keepdims=True), 1))


def _is_coarse(pixels: np.ndarray) -> bool:
    """Whether a picture has no more detail than one of some 40 pixels a side, at whatever size it is stored."""
    grey = cv2.cvtColor(np.ascontiguousarray(pixels), cv2.COLOR_RGB2GRAY).astype(np.float32)
    grey = cv2.resize(grey, (128, 128), interpolation=cv2.INTER_AREA if min(grey.shape) > 128 else cv2.INTER_CUBIC)
    finest, fine, broad = (cv2.GaussianBlur(grey, (0, 0), sigma) for sigma in (0.6, 1.2, 4.0))
    return bool((grey - finest).std() < 0.1 * (fine - broad).std())


def _scaled(pixels: np.ndarray, scale: float) -> tuple[int, int]:
    return max(16, round(pixels.shape[1] * scale)), max(16, round(pixels.shape[0] * scale))


def _local(values: np.ndarray) -> np.ndarray:
    return cv2.blur(values, (WINDOW, WINDOW))


def correlation(one: np.ndarray, other: np.ndarray) -> float:
    """Cosine of two arrays of detail, -1..1; 0 if one has none."""
    return float((one * other).sum() / max(float(np.sqrt((one * one).sum() * (other * other).sum())), 1e-6))


def distances(one: np.ndarray, other: np.ndarray) -> np.ndarray:
    """Distance of two arrays of detail around each pixel, float32 [h, w], 0..2. It is near 0 where both are flat."""
    return _local((one - other) ** 2) / (_local(one**2 + other**2) + 2 * FLAT**2)


@dataclass(frozen=True)
class Overlay:
    """A training picture under a sample.

    Attributes:
        warp: affine map float [2, 3] from pixels of the sample to pixels of the training picture, both as in Picture.grey.
        inliers: matching points that fit this map.
    """

    own: Picture
    theirs: Picture
    warp: np.ndarray
    inliers: int = 0

    def warped(self, grey: np.ndarray, border: int = cv2.BORDER_REPLICATE) -> np.ndarray:
        """A grey frame of the training clip in the place of the sample."""
        return cv2.warpAffine(grey, self.warp, self.own.size, flags=cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP, borderMode=border)

    @cached_property
    def inside(self) -> np.ndarray:
        """The pixels of the grid that both pictures have, bool [h, w]. Detail at the rim of the overlap would be the rim's."""
        known = self.warped(np.full_like(self.theirs.grey, 255), cv2.BORDER_CONSTANT)
        return (
            cv2.erode(cv2.resize(known, self.own.grid, interpolation=cv2.INTER_AREA), np.ones((WINDOW, WINDOW), np.uint8)) > 127
        )

    @cached_property
    def details(self) -> tuple[np.ndarray, np.ndarray]:
        """Detail of both on the grid, float32 [h, w], at the contrast of the sample; 0 outside the overlap."""
        own, theirs = self.own.detail * self.inside, self.own.detail_of(self.warped(self.theirs.grey)) * self.inside
        return own, theirs * np.float32(np.clip((np.abs(own).sum() + 1e-3) / (np.abs(theirs).sum() + 1e-3), 0.5, 2))

    @cached_property
    def correlation(self) -> float:
        """Correlation of all detail, -1..1."""
        return correlation(*self.details)

    @cached_property
    def distances(self) -> np.ndarray:
        """See distances."""
        return distances(*self.details)

    @cached_property
    def textured(self) -> np.ndarray:
        """Where either picture has detail, bool [h, w]."""
        return (_local(self.details[0] ** 2 + self.details[1] ** 2) > 4 * FLAT**2) & self.inside

    @property
    def covered(self) -> float:
        """Share of the sample's frame in which both have the same detail, 0..1."""
        return float((self.textured & (self.distances < AGREES)).mean())

    @property
    def spread(self) -> float:
        """Breadth of that part in its narrowest direction: that of an even band with its variance, as a share of a side."""
        places = np.argwhere(self.textured & (self.distances < AGREES)) / self.inside.shape
        return float(np.sqrt(12 * max(0.0, np.linalg.eigvalsh(np.cov(places.T))[0]))) if len(places) > 2 else 0.0

    @property
    def agreement(self) -> float:
        """Share of the pixels with detail at which the pictures agree, 0..1."""
        return self.covered / max(float(self.textured.mean()), 1e-6)

    @property
    def differing(self) -> float:
        """Share of the pixels with detail at which the pictures differ, 0..1."""
        return float((self.textured & (self.distances > DIFFERS)).sum() / max(1, self.textured.sum()))

    @property
    def largest(self) -> float:
        """Largest difference of grey levels, as a share of the sample's range. The grid is too coarse for a letter."""
        own, theirs = (
            cv2.GaussianBlur(one.astype(np.float32), (0, 0), 1.2) for one in (self.own.grey, self.warped(self.theirs.grey))
        )
        inside = cv2.resize(self.inside.astype(np.uint8), self.own.size, interpolation=cv2.INTER_NEAREST) > 0
        own, theirs = ((one[inside] - one[inside].mean()) / max(float(one[inside].std()), 1e-6) for one in (own, theirs))
        return float(np.abs(own - theirs).max() / max(float(np.ptp(own)), 1e-6))

    def unlike(self, other: Overlay) -> np.ndarray:
        """Where its training picture differs from that of another overlay of the same sample, bool [h, w]."""
        return (distances(self.details[1], other.details[1]) > DIFFERS) & self.inside & other.inside


def _frame_on_frame(own: Picture, theirs: Picture) -> Overlay:
    """The whole training picture under the whole sample, mirrored if that fits better."""
    return max((_by_boxes(own, theirs, FRAME, FRAME, mirrored) for mirrored in (False, True)), key=_closeness)


def overlay(own: Picture, theirs: Picture) -> Overlay:
    """The best way to lay a training picture under a sample: as it is, by matching points, or as trainers crop and pad."""
    plain = _frame_on_frame(own, theirs)
    if plain.correlation >= EQUAL:
        return plain
    fitted = []
    for found in _by_points(own, theirs):
        fitted.append(found)
        if found.inliers >= 2 * INLIERS and found.agreement > 0.5:
            break
    best = max(fitted, key=lambda one: one.inliers, default=plain)
    if best.inliers >= INLIERS:
        return max(best, _polished(best), key=_closeness)
    ways = [(way, mirrored) for way in geometries(own.pixels, theirs.pixels) for mirrored in (False, True)]
    tried = [plain, *(_by_boxes(own, theirs, way.sample, way.training, mirrored) for way, mirrored in ways)]
    best = max(tried, key=_closeness)
    return max(best, _polished(best), key=_closeness)


def registered(sample: np.ndarray, training: Iterable[np.ndarray]) -> list[Geometry]:
    """The crop that a frame is of the closest of some training frames, by their keypoints; none if too few match.

    This finds the crops that `geometries` does not try, which are smaller in both directions. Frames are uint8 [h, w, 3].
    """
    own = Picture(sample)
    fitted = (one for frame in training for one in _by_points(own, Picture(frame)) if one.inliers >= INLIERS)
    if (best := max((way for one in fitted for way in (one, _polished(one))), key=_closeness, default=None)) is None:
        return []
    warp, theirs, middle = best.warp, best.theirs, (np.array(own.size) - 1) / 2
    # In shares of the frames, a point x of the sample lies at start + scale * x. A rotation is left out.
    scale = np.diag(warp[:, :2]) * own.size / theirs.size
    start = (warp @ [*middle, 1] + 0.5) / theirs.size - scale / 2
    if np.abs(scale).min() < SMALLEST_CROP or np.abs(scale).max() > LARGEST_CROP:
        return []
    inside = np.clip(np.sort([-start / scale, (1 - start) / scale], axis=0), 0, 1)
    shown = np.clip(np.sort(start + scale * inside, axis=0), 0, 1)
    mine, other = (Box(*map(float, (*ends[0], *(ends[1] - ends[0])))) for ends in (inside, shown))
    return [Geometry("cropped", mine, other)] if mine.area >= SHARED_AREA else []


def _closeness(found: Overlay) -> float:
    return found.correlation * min(1.0, 2 * float(found.inside.mean()))


def _by_boxes(own: Picture, theirs: Picture, mine: Box, other: Box, mirrored: bool) -> Overlay:
    """The overlay in which a box of the sample shows a box of the training picture."""
    (start, span), (goal, reach) = (np.reshape(box, (2, 2)) * one.size for box, one in ((mine, own), (other, theirs)))
    scale = reach / span * (-1 if mirrored else 1, 1)
    shift = goal + reach * (mirrored, 0) - scale * (start - 0.5) - 0.5
    return Overlay(own, theirs, np.column_stack([np.diag(scale), shift]))


def _by_points(own: Picture, theirs: Picture) -> Iterator[Overlay]:
    """Overlays by SIFT and RANSAC, of the sample and of its mirror image. A place counts once, and must match both ways."""
    (places, described), (goals, known) = own.points, theirs.points
    for mirrored in (False, True) if min(len(places), len(goals)) >= 4 else ():
        # In a mirror the 4 x 4 cells of a descriptor change sides, and its 8 directions turn the other way.
        vectors = described.reshape(-1, 4, 4, 8)[:, ::-1, :, -np.arange(8)].reshape(-1, 128) if mirrored else described
        apart = np.sqrt(np.maximum(0, 2 - 2 * vectors @ known.T))
        nearest, (first, second) = apart.argmin(axis=1), np.partition(apart, 1, axis=1)[:, :2].T
        kept = np.flatnonzero((first < RATIO * second) & (apart.argmin(axis=0)[nearest] == np.arange(len(places))))
        kept = kept[np.unique(places[kept].round(), axis=0, return_index=True)[1]]
        if len(kept) < 4:
            continue
        warp, fits = cv2.estimateAffine2D(places[kept], goals[nearest[kept]], ransacReprojThreshold=max(theirs.size) / 80)
        if warp is not None and np.isfinite(warp).all():
            wide, narrow = np.linalg.svd(warp[:, :2], compute_uv=False)
            if narrow > 0.15 and wide < min(6, 4.5 * narrow) and (np.linalg.det(warp[:, :2]) < 0) == mirrored:
                yield Overlay(own, theirs, warp, int(fits.sum()))


def _polished(found: Overlay) -> Overlay:
    """The overlay after small moves that raise its correlation (ECC: Evangelidis and Psarakis, TPAMI 30, 2008)."""
    own, theirs = found.details
    (across, down), step = np.divide(found.own.size, found.own.grid), np.eye(2, 3, dtype=np.float32)
    to_pixels = np.array([[across, 0, (across - 1) / 2], [0, down, (down - 1) / 2], [0, 0, 1]])
    with suppress(cv2.error):  # unrelated pictures do not converge
        until = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 15, 1e-3)
        moved = np.vstack([cv2.findTransformECC(own, theirs, step, cv2.MOTION_AFFINE, until)[1], (0, 0, 1)])
        if np.abs(moved[:2, :2] - np.eye(2)).max() < 0.25:
            return Overlay(found.own, found.theirs, found.warp @ to_pixels @ moved @ np.linalg.inv(to_pixels), found.inliers)
    return found
