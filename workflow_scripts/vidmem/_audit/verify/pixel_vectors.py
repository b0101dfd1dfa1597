"""Vectors of pixels, which tell whether two keyframes are the same frame where an encoder's cosines cannot.

Their product is the correlation of the frames' detail. Like SSCD's cosine, it is near 0 for unrelated frames, and near 1 for
two encodings of one. Unlike that, it falls under any crop or movement, so it errs towards calling frames different.
"""

from __future__ import annotations

import cv2
import numpy as np

from ..._base.cache import Entry
from ..._inputs.datasets.recording import Recording
from ..align.images import Image
from .lettering import LETTERING_SIZE, MAX_EMPTY_LEVELS

PIXEL_VALUES = LETTERING_SIZE[0] * LETTERING_SIZE[1]


def pixel_vectors(video: Recording, frames: np.ndarray) -> np.ndarray:
    """The vectors of some frames, int [n] and ascending: float32 [n, d] of unit norm, or zeros for an empty frame.

    Raises:
        ClipError: the file cannot be read again.
    """

    def compute() -> np.ndarray:
        vectors = np.zeros((len(frames), PIXEL_VALUES), np.float32)
        for number, frame, _ in video.pictures(frames.tolist()):
            detail = cv2.resize(Image(frame).detail, LETTERING_SIZE, interpolation=cv2.INTER_AREA).ravel()
            if np.abs(detail).max() > MAX_EMPTY_LEVELS:
                vectors[np.searchsorted(frames, number)] = detail / np.linalg.norm(detail)
        return vectors

    return Entry(video.key, "pixel vectors", frames, are_frames=True).get(compute)
