"""Images."""

from __future__ import annotations

from functools import cached_property

import cv2
import numpy as np

from .._base.cache import Entry, array_hash
from .keypoints import Keypoints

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


def local_mean(values: np.ndarray, side: int = NEIGHBOURHOOD_SIDE) -> np.ndarray:
    return cv2.blur(values, (side, side))


def correlation(one: np.ndarray, other: np.ndarray) -> float:
    """Cosine of two arrays of detail, -1..1; 0 if one has none."""
    return float((one * other).sum() / max(float(np.sqrt((one * one).sum() * (other * other).sum())), 1e-6))


def distances(one: np.ndarray, other: np.ndarray, side: int = NEIGHBOURHOOD_SIDE) -> np.ndarray:
    """Distance of two arrays of detail around each pixel, float32 [h, w], 0..2. It is near 0 where both are flat."""
    return local_mean((one - other) ** 2, side) / (local_mean(one**2 + other**2, side) + 2 * FLAT_LEVELS**2)
