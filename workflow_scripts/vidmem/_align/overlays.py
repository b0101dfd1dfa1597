"""Overlays."""

from __future__ import annotations

from dataclasses import dataclass, field
from functools import cached_property

import cv2
import numpy as np

from .images import FLAT_LEVELS, NEIGHBOURHOOD_SIDE, Image, correlation, distances, local_mean
from .keypoints import MIN_INLIERS

MAX_AGREEING_DISTANCE = 0.4
"""Distance up to which two neighbourhoods agree. It is 0 for equal detail, and 1 for unrelated detail."""
MIN_DIFFERING_DISTANCE = 0.6
"""Distance from which two neighbourhoods differ."""
MIN_SCENE_AREA, MIN_SCENE_BREADTH = 0.2, 0.5
"""Share of the frame that agrees in one scene, and the breadth of that part. A watermark or a subtitle is a narrow band."""
MIN_SCENE_CENTRE = 0.2
"""Share of the central quarter that agrees in one scene. A border or a layout leaves that part to each clip."""
MIN_CORRELATION_WITHOUT_KEYPOINTS, MIN_COARSE_CORRELATION = 0.93, 0.85
"""Correlation that stands for keypoints, and that a coarse frame needs beside them: at 32 pixels, two like cars match."""
LETTER_CONTRAST = 0.25
"""Share of a frame's contrast that another letter makes."""
EQUAL_CORRELATION = 0.98
"""Correlation of detail from which no other map is tried."""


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
        return (local_mean(self.details[0] ** 2 + self.details[1] ** 2) > 4 * FLAT_LEVELS**2) & self.inside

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
        return self.correlation >= (MIN_CORRELATION_WITHOUT_KEYPOINTS if self.covered >= 0.5 else EQUAL_CORRELATION)

    @cached_property
    def is_broad(self) -> bool:
        """Whether the frames agree over a broad part, or in nearly all the detail that they have."""
        if self.agreement >= 0.8:
            return self.covered >= MIN_SCENE_AREA / (5 if self.correlation >= EQUAL_CORRELATION else 2)
        return (
            self.covered >= MIN_SCENE_AREA
            and self.spread >= MIN_SCENE_BREADTH
            and (self.inliers >= MIN_INLIERS or self.correlation >= 0.5)
        )

    @cached_property
    def shows_one_scene(self) -> bool:
        """Whether that part reaches their centre."""
        height, width = (side // 4 for side in self.inside.shape)
        centre = (self.inside & (self.distances < MAX_AGREEING_DISTANCE))[height:-height, width:-width].mean()
        return self.is_broad and bool(self.agreement >= 0.8 or centre >= MIN_SCENE_CENTRE)
