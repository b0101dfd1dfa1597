"""A frame as it is compared: by its *detail*, which is its band-passed grey levels on a grid of about 80 x 80 pixels."""

from __future__ import annotations

from functools import cached_property

import cv2
import numpy as np

from .keypoints import Keypoints, root_sift

GRID_SIDE = 80
"""Side of the grid on which detail is compared. Here a side is the root of the area in pixels; the aspect ratio is kept."""
MIN_KEYPOINT_SIDE = 96
"""Side to which a small or coarse frame is resized before its keypoints are detected."""
MAX_KEYPOINT_SIDE = 224
"""Side to which a large frame is reduced before its keypoints are detected."""
MIN_RESIZED_PIXELS = 16
"""Least width and height after resizing, however narrow a frame is."""
DETAIL_SIGMAS = (0.9, 3.5)
"""Detail is the difference of two Gaussian blurs with these standard deviations, in pixels of the grid."""
NEIGHBOURHOOD_SIDE = 9
"""Side of the square around a pixel over which a local distance is averaged, in pixels of the grid."""
HALF_GRID_NEIGHBOURHOOD = (NEIGHBOURHOOD_SIDE + 1) // 2
"""Side of a neighbourhood in videos, which are compared at every other pixel of the grid."""
FLAT_LEVELS = 1.5
"""Amplitude in grey levels below which detail is taken for compression noise or grain."""
SHARPNESS_SIZE = (128, 128)
"""Size at which the sharpness of a frame is measured, so that the size of its file does not matter."""
SHARPNESS_SIGMAS = (0.6, 1.2, 4.0)
"""Blurs at that size. The finest band is what the first removes, and the middle band lies between the other two."""
MAX_COARSE_SHARPNESS = 0.1
"""Ratio of the finest to the middle band below which a frame is coarse: it resolves about 40 pixels a side or fewer."""
MAX_TINY_SIDE = 40
"""Pixels along the shorter side up to which an image is tiny, however sharp it is."""


class Image:
    """A frame, with what is computed once for all its pairs.

    Attributes:
        pixels: the frame, uint8 [h, w, 3].
        is_coarse: see MAX_COARSE_SHARPNESS.
        is_tiny: whether it is coarse, or has at most MAX_TINY_SIDE pixels a side.
        is_small: whether it is tiny, or has fewer pixels than the grid.
        grey: the grey levels in which keypoints are detected, uint8. Affine maps between frames refer to its pixels.
        size: width and height of `grey`.
        grid: width and height of `detail`.
    """

    def __init__(self, pixels: np.ndarray):
        self.pixels = pixels
        levels = cv2.cvtColor(np.ascontiguousarray(pixels), cv2.COLOR_RGB2GRAY)
        self.is_coarse = _is_coarse(levels)
        self.is_tiny = self.is_coarse or min(levels.shape) <= MAX_TINY_SIDE
        side = float(np.sqrt(levels.size))
        self.is_small = self.is_tiny or side < GRID_SIDE
        largest_side = MIN_KEYPOINT_SIDE if self.is_coarse else MAX_KEYPOINT_SIDE
        keypoint_side = float(np.clip(side, MIN_KEYPOINT_SIDE, largest_side))
        self.size = _scaled_size(pixels, keypoint_side / side)
        self.grid = _scaled_size(pixels, GRID_SIDE / side)
        method = cv2.INTER_AREA if self.size[0] < levels.shape[1] else cv2.INTER_CUBIC
        self.grey = cv2.resize(levels, self.size, interpolation=method)

    def detail_of(self, grey: np.ndarray) -> np.ndarray:
        """The detail of any grey frame on this frame's grid, float32 [h, w]."""
        small = cv2.resize(grey, self.grid, interpolation=cv2.INTER_AREA).astype(np.float32)
        narrow, wide = DETAIL_SIGMAS
        return blurred(small, narrow) - blurred(small, wide)

    @cached_property
    def detail(self) -> np.ndarray:
        """The detail of this frame, float32 [h, w]."""
        return self.detail_of(self.grey)

    @cached_property
    def keypoints(self) -> Keypoints:
        """The keypoints of `grey`."""
        return root_sift(self.grey)


def correlation(one: np.ndarray, other: np.ndarray) -> float:
    """Cosine of two arrays of detail, -1..1; 0 if one has no detail."""
    norms = float(np.sqrt((one * one).sum() * (other * other).sum()))
    return float((one * other).sum() / max(norms, 1e-6))


def distances(one: np.ndarray, other: np.ndarray, side: int = NEIGHBOURHOOD_SIDE) -> np.ndarray:
    """Local distance of two arrays of detail around each pixel, float32 [h, w], 0..2.

    It is 0 for equal detail, about 1 for unrelated detail, and near 0 where both are flat.
    """
    energy = local_mean(one**2 + other**2, side)
    return local_mean((one - other) ** 2, side) / (energy + 2 * FLAT_LEVELS**2)


def local_mean(values: np.ndarray, side: int = NEIGHBOURHOOD_SIDE) -> np.ndarray:
    """The mean over a square of this side around each pixel of an array [h, w]."""
    return cv2.blur(values, (side, side))


def blurred(values: np.ndarray, sigma: float) -> np.ndarray:
    """An array [h, w] after a Gaussian blur with this standard deviation in pixels."""
    return cv2.GaussianBlur(values, (0, 0), sigma)


def scaling(size: tuple[int, ...], to: tuple[int, ...]) -> np.ndarray:
    """The homogeneous map float [3, 3] from the pixel centres of a frame to those at another size (width, height)."""
    across, down = np.divide(to, size)
    return np.array([[across, 0, (across - 1) / 2], [0, down, (down - 1) / 2], [0, 0, 1]])


def _is_coarse(levels: np.ndarray) -> bool:
    method = cv2.INTER_AREA if min(levels.shape) > min(SHARPNESS_SIZE) else cv2.INTER_CUBIC
    grey = cv2.resize(levels.astype(np.float32), SHARPNESS_SIZE, interpolation=method)
    finest, fine, broad = SHARPNESS_SIGMAS
    finest_band = grey - blurred(grey, finest)
    middle_band = blurred(grey, fine) - blurred(grey, broad)
    return bool(finest_band.std() < MAX_COARSE_SHARPNESS * middle_band.std())


def _scaled_size(pixels: np.ndarray, scale: float) -> tuple[int, int]:
    width = max(MIN_RESIZED_PIXELS, round(pixels.shape[1] * scale))
    height = max(MIN_RESIZED_PIXELS, round(pixels.shape[0] * scale))
    return width, height
