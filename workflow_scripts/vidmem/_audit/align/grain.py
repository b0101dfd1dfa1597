"""Take the grain of a small sample out of a comparison. See `without_grain`.

A small frame is enlarged onto the grid, so the noise of its pixels falls into the band of detail. An unconverged model leaves
such noise everywhere. On a plain ground it would be most of what is compared, and it agrees with nothing.
"""

from __future__ import annotations

import numpy as np

from .images import FLAT_LEVELS, local_mean

MIN_GROUND_AREA = 0.05
"""Fraction of the frame in which the source must be flat, so that the grain of the sample can be measured there."""
MIN_GRAIN_LEVELS = FLAT_LEVELS / 2
"""Amplitude in grey levels up to which grain is left alone. Weaker grain counts as flat nearly everywhere."""
MAX_GRAIN_SHARE = 0.1
"""Largest energy of grain, as a fraction of that of the sample's strongest detail. Anything stronger is content."""
GRAIN_MARGIN = 3.0
"""Multiple of the grain's median energy up to which a place shows nothing else. That energy varies from place to place."""


def grain_of(sample: np.ndarray, source: np.ndarray, inside: np.ndarray) -> float:
    """The median local energy of a sample where its source is flat, in squared grey levels; 0 if that is no grain.

    Args:
        sample, source: registered detail, float32 [h, w], which is 0 outside the mask `inside`.
    """
    is_ground = inside & (local_mean(source**2) < FLAT_LEVELS**2)
    if is_ground.mean() < MIN_GROUND_AREA:
        return 0.0
    energy = local_mean(sample**2)
    grain = float(np.median(energy[is_ground]))
    return grain if MIN_GRAIN_LEVELS**2 < grain < MAX_GRAIN_SHARE * energy.max() else 0.0


def without_grain(sample: np.ndarray, source: np.ndarray, grain: float) -> tuple[np.ndarray, np.ndarray]:
    """The detail of both frames, damped where neither rises above the grain, as by a Wiener filter; see grain_of.

    Both get the same weights. So equal detail stays equal, and a stroke that only one of them has still differs.
    """
    if not grain:
        return sample, source
    squared_gain = float((sample**2).sum()) / max(float((source**2).sum()), 1e-6)
    energy = np.maximum(local_mean(sample**2), squared_gain * local_mean(source**2))
    floor = GRAIN_MARGIN * grain
    weights = 1 - floor / np.maximum(energy, floor)
    return sample * weights, source * weights
