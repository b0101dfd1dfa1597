"""Registration: a training frame laid over a sample's. No network takes part, so the faults of SSCD do not recur."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, NamedTuple

import cv2
import numpy as np

from .._base.cache import Entry, array_hash
from .._base.machine.faults import suppress_file_faults
from .._video.regions import FRAME, Box
from .in_time import Geometry, Thumbnail, geometries

KEYPOINT_SIDES = (96, 224)
"""Least and most pixels along a side of a square of the same area, for a frame in which keypoints are found."""
GRID_SIDE = 80
"""The same for the grid on which pixels are compared."""
DETAIL_SIGMAS = (0.9, 3.5)
"""The band of detail that is compared, as two standard deviations in pixels of the grid."""
NEIGHBOURHOOD_SIDE = 9
"""Side of a neighbourhood, in pixels of the grid."""
FLAT_LEVELS = 1.5
"""Detail of fewer grey levels is that of compression or grain."""
MAX_AGREEING_DISTANCE = 0.4
"""Distance up to which two neighbourhoods agree. It is 0 for equal detail, and 1 for unrelated detail."""
MIN_DIFFERING_DISTANCE = 0.6
"""Distance from which two neighbourhoods differ."""
MIN_INLIERS = 12
"""Keypoints that must fit one affine map before two frames count as registered."""
MIN_COVERED, MIN_SPREAD = 0.2, 0.5
"""Share of the frame that agrees in one scene, and the breadth of that part. A watermark or a subtitle is a narrow band."""
MIN_CENTRE = 0.2
"""Share of the central quarter that agrees in one scene. A border or a layout leaves that part to each clip."""
MIN_CORRELATION, MIN_COARSE_CORRELATION = 0.93, 0.85
"""Correlation that stands for keypoints, and that a coarse frame needs beside them: at 32 pixels, two like cars match."""
LETTER_CONTRAST = 0.25
"""Share of a frame's contrast that another letter makes."""
LOWE_RATIO = 0.8
"""Two keypoints match if the second nearest one is so much farther away (Lowe, IJCV 60, 2004)."""
EQUAL_CORRELATION = 0.98
"""Correlation of detail from which no other map is tried."""
CROP_SIDES = (0.25, 0.93)
"""Least and largest side of a registered crop, as a share of the training frame's. Keypoints also register another take of a
scene, a little shifted, which would raise its score."""
MIN_SHARED_AREA = 0.5
"""Least share of the sample that a registered crop fills."""


class Keypoints(NamedTuple):
    """Positions float32 [n, 2] in a frame, and their SIFT descriptors float32 [n, 128]."""

    positions: np.ndarray
    descriptors: np.ndarray

    @classmethod
    def of(cls, grey: np.ndarray, count: int, contrast: float) -> Keypoints:
        """The `count` strongest keypoints of grey levels uint8 [h, w], with at least this contrast; see cv2.SIFT."""
        found, described = cv2.SIFT.create(count, contrastThreshold=contrast).detectAndCompute(grey, None)
        positions = np.array([point.pt for point in found], np.float32).reshape(-1, 2)
        return cls(positions, described if len(found) else np.zeros((0, 128), np.float32))


def register(first: Keypoints, second: Keypoints, ratio: float, tolerance: float, mutual: bool) -> tuple[Any, np.ndarray]:
    """Find the affine map from one frame to another, by matching keypoints and RANSAC.

    Args:
        ratio: see LOWE_RATIO.
        tolerance: pixels by which an inlier may miss its keypoint in the second frame.
        mutual: whether a position counts once, and must match both ways.

    Returns:
        The map, float [2, 3], or None if fewer than four keypoints match; and its inliers in the second frame, float [n, 2].
    """
    if len(first.positions) < 4 or len(second.positions) < 2:
        return None, second.positions[:0]
    squares = [np.square(side.descriptors).sum(axis=1) for side in (first, second)]
    apart = -2 * first.descriptors @ second.descriptors.T
    apart += squares[0][:, None] + squares[1]  # squared distances; only two of each row need their root
    rows, nearest = np.arange(len(apart)), apart.argmin(axis=1)
    best, apart[rows, nearest] = apart[rows, nearest], np.inf
    kept = np.flatnonzero(np.sqrt(best.clip(0)) < ratio * np.sqrt(apart.min(axis=1).clip(0)))
    if mutual:
        apart[rows, nearest] = best
        kept = kept[apart[:, nearest[kept]].clip(0).argmin(axis=0) == kept]
        kept = kept[np.unique(first.positions[kept].round(), axis=0, return_index=True)[1]]
    if len(goals := second.positions[nearest[kept]]) < 4:
        return None, goals[:0]
    warp, fits = cv2.estimateAffine2D(first.positions[kept], goals, ransacReprojThreshold=tolerance)
    return (warp, goals[fits[:, 0] > 0]) if warp is not None and np.isfinite(warp).all() else (None, goals[:0])


class Image:
    """A frame uint8 [h, w, 3] with what is computed once for all its pairs."""

    def __init__(self, pixels: np.ndarray):
        self.pixels, side = pixels, float(np.sqrt(pixels.shape[0] * pixels.shape[1]))
        levels = cv2.cvtColor(np.ascontiguousarray(pixels), cv2.COLOR_RGB2GRAY)
        self.is_coarse = _is_coarse(levels)
        work = KEYPOINT_SIDES[0] if self.is_coarse else float(np.clip(side, *KEYPOINT_SIDES))
        self.size, self.grid = (_scaled(pixels, wanted / side) for wanted in (work, GRID_SIDE))
        method = cv2.INTER_AREA if self.size[0] < levels.shape[1] else cv2.INTER_CUBIC
        self.grey = cv2.resize(levels, self.size, interpolation=method)

    def detail_of(self, grey: np.ndarray) -> np.ndarray:
        """Band-passed grey levels on the grid, float32 [h, w]."""
        small = cv2.resize(grey, self.grid, interpolation=cv2.INTER_AREA).astype(np.float32)
        return cv2.GaussianBlur(small, (0, 0), DETAIL_SIGMAS[0]) - cv2.GaussianBlur(small, (0, 0), DETAIL_SIGMAS[1])

    @cached_property
    def detail(self) -> np.ndarray:
        """See detail_of."""
        return self.detail_of(self.grey)

    @cached_property
    def keypoints(self) -> Keypoints:
        """Those of `grey`, with RootSIFT descriptors. The cache keeps them, because a training frame is in many pairs."""

        def compute() -> tuple[np.ndarray, np.ndarray]:
            found = Keypoints.of(self.grey, 600, 0.02)
            return found.positions, found.descriptors.astype(np.uint8)  # they are whole numbers

        positions, descriptors = Entry(array_hash(self.grey), "keypoints", are_frames=True, raw=True).get(compute)
        descriptors = descriptors.astype(np.float32)
        return Keypoints(positions, np.sqrt(descriptors / np.maximum(descriptors.sum(axis=1, keepdims=True), 1)))


def _is_coarse(levels: np.ndarray) -> bool:
    """Whether a grey frame has no more detail than one of some 40 pixels a side, at whatever size it is stored."""
    grey = levels.astype(np.float32)
    grey = cv2.resize(grey, (128, 128), interpolation=cv2.INTER_AREA if min(grey.shape) > 128 else cv2.INTER_CUBIC)
    finest, fine, broad = (cv2.GaussianBlur(grey, (0, 0), sigma) for sigma in (0.6, 1.2, 4.0))
    return bool((grey - finest).std() < 0.1 * (fine - broad).std())


def _scaled(pixels: np.ndarray, scale: float) -> tuple[int, int]:
    return max(16, round(pixels.shape[1] * scale)), max(16, round(pixels.shape[0] * scale))


def _local(values: np.ndarray, side: int = NEIGHBOURHOOD_SIDE) -> np.ndarray:
    return cv2.blur(values, (side, side))


def correlation(one: np.ndarray, other: np.ndarray) -> float:
    """Cosine of two arrays of detail, -1..1; 0 if one has none."""
    return float((one * other).sum() / max(float(np.sqrt((one * one).sum() * (other * other).sum())), 1e-6))


def distances(one: np.ndarray, other: np.ndarray, side: int = NEIGHBOURHOOD_SIDE) -> np.ndarray:
    """Distance of two arrays of detail around each pixel, float32 [h, w], 0..2. It is near 0 where both are flat."""
    return _local((one - other) ** 2, side) / (_local(one**2 + other**2, side) + 2 * FLAT_LEVELS**2)


@dataclass(frozen=True)
class Overlay:
    """A training frame under a sample.

    Attributes:
        warp: affine map float [2, 3] from pixels of the sample to pixels of the training frame, both as in Image.grey.
        matched: the keypoints of the training frame that fit this map, float [n, 2].
    """

    sample: Image
    source: Image
    warp: np.ndarray
    matched: np.ndarray = field(default_factory=lambda: np.zeros((0, 2)))

    @property
    def inliers(self) -> int:
        """The number of matched keypoints."""
        return len(self.matched)

    def shift_to(self, other: Overlay) -> float:
        """How far its matched keypoints lie from their places in the training frame of another overlay of the same sample.

        It is their median distance, as a fraction of the frames' sides. There must be matched keypoints.
        """
        in_sample = cv2.transform(self.matched[None], cv2.invertAffineTransform(self.warp))
        in_other = cv2.transform(in_sample, other.warp)[0]
        return float(np.median(np.linalg.norm(self.matched / self.source.size - in_other / other.source.size, axis=1)))

    def warped(self, grey: np.ndarray, border: int = cv2.BORDER_REPLICATE) -> np.ndarray:
        """A grey frame of the training clip in the place of the sample."""
        flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
        return cv2.warpAffine(grey, self.warp, self.sample.size, flags=flags, borderMode=border)

    @cached_property
    def inside(self) -> np.ndarray:
        """The pixels of the grid that both frames have, bool [h, w]. Detail at the rim of the overlap would be the rim's."""
        known = self.warped(np.full_like(self.source.grey, 255), cv2.BORDER_CONSTANT)
        neighbourhood = np.ones((NEIGHBOURHOOD_SIDE, NEIGHBOURHOOD_SIDE), np.uint8)
        return cv2.erode(cv2.resize(known, self.sample.grid, interpolation=cv2.INTER_AREA), neighbourhood) > 127

    @cached_property
    def details(self) -> tuple[np.ndarray, np.ndarray]:
        """Detail of both on the grid, float32 [h, w], at the contrast of the sample; 0 outside the overlap."""
        sample, source = self.sample.detail * self.inside, self.sample.detail_of(self.warped(self.source.grey)) * self.inside
        return sample, source * np.float32(np.clip((np.abs(sample).sum() + 1e-3) / (np.abs(source).sum() + 1e-3), 0.5, 2))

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
        """Where either frame has detail, bool [h, w]."""
        return (_local(self.details[0] ** 2 + self.details[1] ** 2) > 4 * FLAT_LEVELS**2) & self.inside

    @property
    def covered(self) -> float:
        """Share of the sample's frame in which both have the same detail, 0..1."""
        return float((self.textured & (self.distances < MAX_AGREEING_DISTANCE)).mean())

    @property
    def spread(self) -> float:
        """Breadth of that part in its narrowest direction: that of an even band with its variance, as a share of a side."""
        places = np.argwhere(self.textured & (self.distances < MAX_AGREEING_DISTANCE)) / self.inside.shape
        return float(np.sqrt(12 * max(0.0, np.linalg.eigvalsh(np.cov(places.T))[0]))) if len(places) > 2 else 0.0

    @property
    def agreement(self) -> float:
        """Share of the pixels with detail at which the frames agree, 0..1."""
        return self.covered / max(float(self.textured.mean()), 1e-6)

    @property
    def differing(self) -> float:
        """Share of the pixels with detail at which the frames differ, 0..1."""
        return float((self.textured & (self.distances > MIN_DIFFERING_DISTANCE)).sum() / max(1, self.textured.sum()))

    @property
    def largest(self) -> float:
        """Largest difference of grey levels, as a share of the sample's range. The grid is too coarse for a letter."""
        greys = self.sample.grey, self.warped(self.source.grey)
        sample, source = (cv2.GaussianBlur(grey.astype(np.float32), (0, 0), 1.2) for grey in greys)
        inside = cv2.resize(self.inside.astype(np.uint8), self.sample.size, interpolation=cv2.INTER_NEAREST) > 0
        sample, source = ((one[inside] - one[inside].mean()) / max(float(one[inside].std()), 1e-6) for one in (sample, source))
        return float(np.abs(sample - source).max() / max(float(np.ptp(sample)), 1e-6))

    @cached_property
    def differs_nowhere(self) -> bool:
        """Whether the frames have the same detail everywhere, however little they have."""
        is_close = self.correlation >= EQUAL_CORRELATION and self.covered > 0 and not self.differing
        return is_close and self.largest < LETTER_CONTRAST

    @property
    def has_one_source(self) -> bool:
        """Whether keypoints or a high correlation show that the frames are not merely alike."""
        if self.inliers >= MIN_INLIERS and (not self.sample.is_coarse or self.correlation >= MIN_COARSE_CORRELATION):
            return True
        # An affine map turns one silhouette on a plain ground into another, so little detail must agree more closely.
        return self.correlation >= (MIN_CORRELATION if self.covered >= 0.5 else EQUAL_CORRELATION)

    @cached_property
    def is_broad(self) -> bool:
        """Whether the frames agree over a broad part, or in nearly all the detail that they have."""
        if self.agreement >= 0.8:
            return self.covered >= MIN_COVERED / (5 if self.correlation >= EQUAL_CORRELATION else 2)
        return (
            self.covered >= MIN_COVERED
            and self.spread >= MIN_SPREAD
            and (self.inliers >= MIN_INLIERS or self.correlation >= 0.5)
        )

    @cached_property
    def shows_one_scene(self) -> bool:
        """Whether that part reaches their centre."""
        height, width = (side // 4 for side in self.inside.shape)
        centre = (self.inside & (self.distances < MAX_AGREEING_DISTANCE))[height:-height, width:-width].mean()
        return self.is_broad and bool(self.agreement >= 0.8 or centre >= MIN_CENTRE)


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
