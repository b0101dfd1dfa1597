"""How well two registered frames agree, and whether they show one scene. in_space.py finds the registration."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property

import cv2
import numpy as np

from .grain import grain_of, without_grain
from .images import FLAT_LEVELS, NEIGHBOURHOOD_SIDE, Image, blurred, correlation, distances, local_mean
from .keypoints import MIN_INLIERS

MAX_CONTRAST_GAIN = 2
"""Largest factor by which the contrast of the source is raised or lowered to that of the sample."""
MIN_SMALL_CONTRAST = 0.25
"""Fraction of the source's contrast to which it is lowered for a small sample. Unconverged models draw pale images."""
MIN_TEXTURE_ENERGY = 4 * FLAT_LEVELS**2
"""Local sum of the squared detail of both frames above which a pixel has detail. It is twice that of two flat frames."""
MAX_AGREEING_DISTANCE = 0.4
"""Local distance below which two frames agree at a pixel. It is 0 for equal detail, and 1 for unrelated detail."""
MIN_DIFFERING_DISTANCE = 0.6
"""Local distance above which two frames differ at a pixel."""

MIN_SCENE_AREA = 0.2
"""Fraction of the frame in which two frames of one scene agree."""
MIN_SCENE_BREADTH = 0.5
"""Breadth of that area, as a fraction of a side. A watermark or a subtitle agrees only in a narrow band."""
MIN_SCENE_CENTRE = 0.2
"""Fraction of the central quarter that agrees in one scene. Items that only share a border differ there."""
MIN_SCENE_CORRELATION = 0.5
"""Correlation that two frames of one scene need if too few keypoints match."""
MIN_SUBJECT_AGREEMENT = 0.8
"""Fraction of all detail from which a smaller area is enough. A subject on a plain background fills little of the frame."""
MIN_SUBJECT_AREA = MIN_SCENE_AREA / 2
"""Fraction of the frame that such a subject must fill."""
MIN_EQUAL_SUBJECT_AREA = MIN_SCENE_AREA / 5
"""Fraction of the frame that it must fill if the frames reach EQUAL_CORRELATION."""

EQUAL_CORRELATION = 0.98
"""Correlation of detail from which two frames count as equal, so that no other registration is tried."""
MIN_CORRELATION_WITHOUT_KEYPOINTS = 0.93
"""Correlation from which one frame derives from the other, although too few keypoints match."""
MIN_AREA_WITHOUT_KEYPOINTS = 0.5
"""Agreeing area below which that takes EQUAL_CORRELATION. An affine map turns one plain silhouette into another."""
MIN_COARSE_CORRELATION = 0.85
"""Correlation that a coarse frame needs beside its keypoints. At 32 pixels, two cars of one make have had 15 inliers."""
LETTER_CONTRAST = 0.25
"""Difference that one changed letter makes, as a fraction of the frame's range of grey levels."""
LETTER_BLUR_SIGMA = 1.2
"""Blur before that difference is measured, in pixels of Image.grey. The grid would be too coarse for a letter."""


@dataclass(frozen=True)
class Overlay:
    """A frame of the source, registered to a frame of the sample.

    Attributes:
        warp: affine map float [2, 3] from pixels of the sample to pixels of the source, both as in Image.grey.
        matched: the keypoints of the source that fit this map, float [n, 2].
    """

    sample: Image
    source: Image
    warp: np.ndarray
    matched: np.ndarray = field(default_factory=lambda: np.zeros((0, 2)))

    @cached_property
    def shows_one_scene(self) -> bool:
        """Whether the frames agree over a broad area that reaches their centre, or in nearly all their detail."""
        if not self.is_broad:
            return False
        return self.agreement >= MIN_SUBJECT_AGREEMENT or self.centre_agreement >= MIN_SCENE_CENTRE

    @cached_property
    def is_broad(self) -> bool:
        """Whether the frames agree over a broad area, wherever it lies, or in nearly all their detail."""
        if self.agreement >= MIN_SUBJECT_AGREEMENT:
            if self.correlation >= EQUAL_CORRELATION:
                return self.covered >= MIN_EQUAL_SUBJECT_AREA
            return self.covered >= MIN_SUBJECT_AREA
        if self.covered < MIN_SCENE_AREA or self.breadth < MIN_SCENE_BREADTH:
            return False
        return self.inliers >= MIN_INLIERS or self.correlation >= MIN_SCENE_CORRELATION

    @property
    def has_one_source(self) -> bool:
        """Whether keypoints or a high correlation show that the frames derive from one image, and are not merely alike."""
        if self.inliers >= MIN_INLIERS:
            return not self.sample.is_coarse or self.correlation >= MIN_COARSE_CORRELATION
        if self.covered >= MIN_AREA_WITHOUT_KEYPOINTS:
            return self.correlation >= MIN_CORRELATION_WITHOUT_KEYPOINTS
        return self.correlation >= EQUAL_CORRELATION

    @cached_property
    def differs_nowhere(self) -> bool:
        """Whether the frames have the same detail everywhere, however little they have."""
        is_close = self.correlation >= EQUAL_CORRELATION and self.covered > 0 and not self.differing
        return is_close and self.largest_difference < LETTER_CONTRAST

    @property
    def inliers(self) -> int:
        """The number of matched keypoints."""
        return len(self.matched)

    def shift_to(self, other: Overlay) -> float:
        """How far the matched keypoints move between this source and that of another overlay of the same sample.

        It is their median distance, as a fraction of the frames' sides. There must be matched keypoints.
        """
        in_sample = cv2.transform(self.matched[None], cv2.invertAffineTransform(self.warp))
        in_other = cv2.transform(in_sample, other.warp)[0]
        shifts = self.matched / self.source.size - in_other / other.source.size
        return float(np.median(np.linalg.norm(shifts, axis=1)))

    def warped(self, grey: np.ndarray, border: int = cv2.BORDER_REPLICATE) -> np.ndarray:
        """A grey frame of the source, resampled onto the pixels of the sample."""
        flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
        return cv2.warpAffine(grey, self.warp, self.sample.size, flags=flags, borderMode=border)

    @cached_property
    def inside(self) -> np.ndarray:
        """The pixels of the grid that both frames have, bool [h, w]. The rim is left out: its edge would count as detail."""
        overlap = self.warped(np.full_like(self.source.grey, 255), cv2.BORDER_CONSTANT)
        overlap = cv2.resize(overlap, self.sample.grid, interpolation=cv2.INTER_AREA)
        neighbourhood = np.ones((NEIGHBOURHOOD_SIDE, NEIGHBOURHOOD_SIDE), np.uint8)
        return cv2.erode(overlap, neighbourhood) > 255 // 2

    @cached_property
    def details(self) -> tuple[np.ndarray, np.ndarray]:
        """Detail of the sample and of the source, float32 [h, w], at the contrast of the sample; 0 outside the overlap."""
        if not self.sample.is_small:
            sample, source = self._raw_details
            return sample, at_contrast_of(sample, source)
        sample, source = without_grain(*self._raw_details, self.grain)
        return sample, at_contrast_of(sample, source, MIN_SMALL_CONTRAST)

    @cached_property
    def grain(self) -> float:
        """The energy of the grain of a small sample, which `details` leaves out; 0 if it has none. See grain_of."""
        return grain_of(*self._raw_details, self.inside) if self.sample.is_small else 0.0

    @cached_property
    def _raw_details(self) -> tuple[np.ndarray, np.ndarray]:
        return self.sample.detail * self.inside, self.sample.detail_of(self.warped(self.source.grey)) * self.inside

    @cached_property
    def correlation(self) -> float:
        """Correlation of all detail, -1..1."""
        return correlation(*self.details)

    @cached_property
    def distances(self) -> np.ndarray:
        """Local distance of the detail at each pixel of the grid, float32 [h, w], 0..2."""
        return distances(*self.details)

    @cached_property
    def textured(self) -> np.ndarray:
        """Where either frame has detail, bool [h, w]."""
        sample, source = self.details
        return (local_mean(sample**2 + source**2) > MIN_TEXTURE_ENERGY) & self.inside

    @property
    def agreeing(self) -> np.ndarray:
        """Where both frames have the same detail, bool [h, w]."""
        return self.textured & (self.distances < MAX_AGREEING_DISTANCE)

    @property
    def covered(self) -> float:
        """The agreeing area, as a fraction of the sample's frame."""
        return float(self.agreeing.mean())

    @property
    def breadth(self) -> float:
        """Width of the agreeing area in its narrowest direction, as a fraction of a side."""
        positions = np.argwhere(self.agreeing) / self.inside.shape
        if len(positions) <= 2:
            return 0.0
        variance = max(0.0, np.linalg.eigvalsh(np.cov(positions.T))[0])
        return float(np.sqrt(12 * variance))  # a uniform band of width w has the variance w ** 2 / 12

    @property
    def centre_agreement(self) -> float:
        """Fraction of the central quarter of the frame in which the frames agree, or are both flat."""
        top = self.inside.shape[0] // 4
        left = self.inside.shape[1] // 4
        is_close = self.inside & (self.distances < MAX_AGREEING_DISTANCE)
        return float(is_close[top:-top, left:-left].mean())

    @property
    def agreement(self) -> float:
        """Fraction of the pixels with detail at which the frames agree."""
        return self.covered / max(float(self.textured.mean()), 1e-6)

    @property
    def differing(self) -> float:
        """Fraction of the pixels with detail at which the frames differ."""
        differs = self.textured & (self.distances > MIN_DIFFERING_DISTANCE)
        return float(differs.sum() / max(1, self.textured.sum()))

    @property
    def largest_difference(self) -> float:
        """Largest difference of the standardized grey levels, as a fraction of the sample's range."""
        inside = cv2.resize(self.inside.astype(np.uint8), self.sample.size, interpolation=cv2.INTER_NEAREST) > 0
        sample = _standardized(self.sample.grey, inside)
        source = _standardized(self.warped(self.source.grey), inside)
        return float(np.abs(sample - source).max() / max(float(np.ptp(sample)), 1e-6))


def at_contrast_of(sample: np.ndarray, source: np.ndarray, least_gain: float = 1 / MAX_CONTRAST_GAIN) -> np.ndarray:
    """The detail of a source, float32 [h, w], scaled to the mean amplitude of the sample's; see MAX_CONTRAST_GAIN."""
    gain = (np.abs(sample).sum() + 1e-3) / (np.abs(source).sum() + 1e-3)
    return source * np.float32(np.clip(gain, least_gain, MAX_CONTRAST_GAIN))


def _standardized(grey: np.ndarray, inside: np.ndarray) -> np.ndarray:
    """The blurred grey levels within a mask, float32 [n], with mean 0 and standard deviation 1."""
    levels = blurred(grey.astype(np.float32), LETTER_BLUR_SIGMA)[inside]
    return (levels - levels.mean()) / max(float(levels.std()), 1e-6)
