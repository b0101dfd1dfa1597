"""How much two registered frames differ where they differ most. See `mismatch_of`."""

from __future__ import annotations

from collections.abc import Iterable

import cv2
import numpy as np

from .images import blurred, local_mean
from .in_space import closeness_of, polish_overlay
from .overlays import EQUAL_CORRELATION, MIN_SUBJECT_AGREEMENT, Overlay

MISMATCH_SIDE = 7
"""Side of the squares among which the largest difference is sought, in pixels of the grid."""
MISMATCH_BLURS = (0.7, 1.1, 1.6, 2.2)
"""Blurs that may bring the sharper frame to the sharpness of the other, in pixels of the grid. A copy is often softer."""
MAX_CLOSE_MISMATCH = 0.2
"""Mismatch below which two frames are close. Copies by an autoencoder reach 0.14, and other products come down to 0.24."""
MAX_EXACT_MISMATCH = 0.1
"""Mismatch below which a copy is nearly exact. Two real items that agree so well are one item twice, and no chance match."""


def mismatch_of(pair: Overlay) -> float:
    """The largest local difference of the detail, relative to the strongest detail: 0 if equal, and about 1 if unrelated.

    Two similar subjects differ much in some place, which a correlation averages away. Noise differs a little everywhere.
    """
    if pair.correlation >= EQUAL_CORRELATION:  # the registration may have stopped early
        pair = max(pair, polish_overlay(pair), key=closeness_of)
    return mismatch_of_details(pair.details, pair.inside)


def mismatch_of_details(details: Iterable[np.ndarray], inside: np.ndarray) -> float:
    """The same for the registered detail of two frames, float32 [h, w] each, which is 0 outside the mask `inside`."""
    softer, sharper = sorted(details, key=_sharpness)
    softened = _softened(sharper, _sharpness(softer), inside)
    difference = local_mean((softer - softened) ** 2, MISMATCH_SIDE).max()
    energy = local_mean(softer**2 + softened**2, MISMATCH_SIDE).max()
    return float(np.sqrt(difference / energy)) if energy > 0 else 1.0


def is_close(pair: Overlay) -> bool:
    """Whether two frames agree in every place. Faint detail must agree too, because a bold logo on both would dwarf it."""
    return pair.agreement >= MIN_SUBJECT_AGREEMENT and mismatch_of(pair) < MAX_CLOSE_MISMATCH


def _softened(detail: np.ndarray, sharpness: float, inside: np.ndarray) -> np.ndarray:
    """Detail float32 [h, w] after the blur that comes closest to a sharpness, at its former contrast."""
    candidates = [detail, *(blurred(detail, sigma) * inside for sigma in MISMATCH_BLURS)]
    closest = min(candidates, key=lambda candidate: abs(_sharpness(candidate) - sharpness))
    return closest * (np.abs(detail).sum() / max(np.abs(closest).sum(), 1e-6))


def _sharpness(detail: np.ndarray) -> float:
    return float(np.linalg.norm(cv2.Laplacian(detail, -1))) / max(float(np.linalg.norm(detail)), 1e-6)
