"""How clips look without any model: sharpness, traces of compression, and colours."""

from __future__ import annotations

import cv2
import numpy as np
from scipy.fft import dctn

BANDS = np.minimum(np.add.outer(np.arange(8), np.arange(8)), 8)
"""Band of each coefficient of a block of 8 x 8 pixels, 0 to 8, from coarse to fine. Band 0 is its mean."""
LOOKS = ("sharpness",) * 24 + ("compression",) * 8 + ("colours",) * 6
"""What each number of looks_of describes."""


def looks_of(frames: np.ndarray) -> np.ndarray:
    """Numbers that tell pictures from another source apart, float64 [38]; LOOKS names them.

    First come the energies of each band of the luma and of both chromas. Then the share of coefficients near zero in each band
    of the luma, which codecs leave. Then mean and spread of the three channels.

    Args:
        frames: uint8 [T, H, W, 3], of at least 8 x 8 pixels.
    """
    channels = np.stack([cv2.cvtColor(frame, cv2.COLOR_RGB2YCrCb) for frame in frames]).astype(np.float32)
    height, width = (side // 8 * 8 for side in channels.shape[1:3])
    blocks = channels[:, :height, :width].reshape(len(frames), height // 8, 8, width // 8, 8, 3)
    found = dctn(blocks, axes=(2, 4), norm="ortho").transpose(2, 4, 5, 0, 1, 3).reshape(8, 8, 3, -1)
    energy = [np.log1p(np.square(found[BANDS == band]).mean(axis=(0, 2))) for band in range(1, 9)]
    empty = [(np.abs(found[BANDS == band, 0]) < 1).mean() for band in range(1, 9)]
    return np.concatenate([*energy, empty, channels.mean(axis=(0, 1, 2)), channels.std(axis=(0, 1, 2))])
