"""Tell noise from a detailed image by a single frame. In noise, near pixels differ about as much as distant ones."""

from __future__ import annotations

import numpy as np

FARTHER = 4
"""How many times as far apart the distant pixels are."""
MIN_FINE_RATIO = 0.7
"""Difference of adjacent pixels over that of distant ones. A photograph has about 0.4, an unfinished sample 0.8."""
MIN_FINE_DIFFERENCE = 13
"""Levels of 0 to 255 by which three in four adjacent pixels of noise differ. Icons and patterns have smooth parts."""
GRAINS_PER_SIDE = 32
"""The resolution of coarse noise. A latent model decodes each value of its noise to many pixels."""
MIN_COARSE_RATIO = 0.95
"""The ratio at that resolution. It is higher, because brush strokes reach 0.92."""


def is_grainy(frame: np.ndarray) -> bool:
    """Whether fine or coarse noise covers a frame, uint8 [H, W, 3]. A frame with a side under five pixels is never grainy."""
    side = min(frame.shape[:2])
    if side <= FARTHER:
        return False
    if _ratio(frame, 1) >= MIN_FINE_RATIO and np.quantile(_differences(frame, 1), 0.25) >= MIN_FINE_DIFFERENCE:
        return True
    return _ratio(frame, max(1, side // GRAINS_PER_SIDE)) >= MIN_COARSE_RATIO


def _ratio(frame: np.ndarray, apart: int) -> float:
    distant = _differences(frame, FARTHER * apart).mean()
    return float(_differences(frame, apart).mean() / distant) if distant else 0.0


def _differences(frame: np.ndarray, apart: int) -> np.ndarray:
    """Absolute differences in each colour of all pixels that are so far apart in a row or a column, int16 [n]."""
    values = frame.astype(np.int16)
    return np.abs(np.concatenate([values[apart:] - values[:-apart], values[:, apart:] - values[:, :-apart]], axis=None))
