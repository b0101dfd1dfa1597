"""Measures of optical flow for each frame pair: magnitude, moving area, affine fit and entropy of directions.

The natural motion filter (natural_motion.py) decides by them.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache

import numpy as np

from ..._inputs.video.regions import FRAME, Box, cut_region
from .motion import EPSILON, check_flows

STEP = 0.002
"""Shortest motion that counts as such, as a share of the frame's diagonal per frame step."""
STEADY = 0.9
"""Smallest cosine of two consecutive flow vectors at one place that go the same way. Noise and flicker seldom do."""
SECTORS = 8
"""Bins of a histogram of directions. They are centred on the axes and the diagonals, along which cameras pan most."""


@dataclass(frozen=True)
class FlowFeatures:
    """The measures that the natural motion filter looks at: float64 [P] each, one value for each frame pair.

    Attributes:
        magnitude: mean length of the flow vectors, as a share of the frame's diagonal.
        area: share of the frame that moves, 0..1: by at least STEP, and the same way (STEADY) in the pair before
            or after.
        energy: sum of the squared lengths, in grid pixels squared.
        residual: energy that remains after the least-squares affine field is subtracted, in grid pixels squared.
        entropy: entropy of the directions in 8 sectors, weighted by length, in bits (0..3); 0 without motion.
            A filter with `per_frame` takes angle_entropy in its place.
    """

    magnitude: np.ndarray
    area: np.ndarray
    energy: np.ndarray
    residual: np.ndarray
    entropy: np.ndarray

    def at(self, places: np.ndarray) -> FlowFeatures:
        """The measures of some of the frame pairs, int [n]."""
        return FlowFeatures(*(values[places] for values in vars(self).values()))


def flow_features(
    flows: np.ndarray, epsilon: float = EPSILON, size: tuple[int, int] | None = None, picture: Box = FRAME
) -> FlowFeatures:
    """Measure every frame pair for the natural motion filter.

    Args:
        flows: float [P, 2, h, w], grid pixels per frame step, the consecutive frame pairs of one clip.
        epsilon: smallest length whose direction counts, grid pixels per frame step.
        size: (height, width) of the frames; None if the frames have the shape of the grid. The magnitude is a share of the
            frame's diagonal.
        picture: part of the frames without still borders, see without_borders. Energy and residual are those of this part,
            because an estimator continues the motion of a camera into black bars.
    """
    flows = check_flows(flows).astype(np.float64)
    pairs, _, height, width = flows.shape
    lengths = np.sqrt((flows**2).sum(axis=1))
    tall, wide = size or (height, width)
    shares = flows * (np.array([wide / width, tall / height]) / np.hypot(tall, wide))[:, None, None]
    steps = np.sqrt((shares**2).sum(axis=1))
    entropy = np.array([_direction_entropy(field, size, epsilon) for field, size in zip(flows, lengths)])
    fitted = [affine_fit(cut_region(field.transpose(1, 2, 0), picture)) for field in flows]
    energy, residual = np.array(fitted).reshape(pairs, 2).T
    return FlowFeatures(steps.mean(axis=(1, 2)), _moving_area(shares, steps), energy, residual, entropy.reshape(pairs))


def affine_fit(field: np.ndarray) -> tuple[float, float]:
    """Energy of a field float [h, w, 2], and what remains of it after the least-squares affine field is subtracted."""
    flat, orthonormal = field.reshape(-1, 2), affine_fields(*field.shape[:2])
    energy = float((flat**2).sum())
    return energy, max(0.0, energy - float(((orthonormal.T @ flat) ** 2).sum()))


@cache
def affine_fields(height: int, width: int) -> np.ndarray:
    """Orthonormal basis of the affine functions on a grid, float [height * width, 3]."""
    rows, columns = np.mgrid[0:height, 0:width]
    design = np.stack([np.ones(height * width), rows.ravel() / height - 0.5, columns.ravel() / width - 0.5], axis=1)
    return np.linalg.qr(design)[0]


def _moving_area(shares: np.ndarray, steps: np.ndarray) -> np.ndarray:
    """Share of the frame that moves in every frame pair, float [P]; see FlowFeatures.

    Args:
        shares: flows in shares of the frame's diagonal, float [P, 2, h, w].
        steps: their lengths, float [P, h, w]. A clip of one frame pair has no neighbour, and its lengths alone decide.
    """
    moving = steps >= STEP
    if len(steps) < 2:
        return moving.mean(axis=(1, 2))
    products = (shares[1:] * shares[:-1]).sum(axis=1)
    steady = moving[1:] & moving[:-1] & (products >= STEADY * steps[1:] * steps[:-1])
    none = np.zeros_like(moving[:1])
    return (np.concatenate([steady, none]) | np.concatenate([none, steady])).mean(axis=(1, 2))


def _direction_entropy(field: np.ndarray, lengths: np.ndarray, epsilon: float) -> float:
    """Entropy of the directions of one field, in bits; see FlowFeatures."""
    moving = lengths >= epsilon
    if not moving.any():
        return 0.0
    shares = np.bincount(_sectors(field[0][moving], field[1][moving]), weights=lengths[moving], minlength=SECTORS)
    shares = shares[shares > 0] / shares.sum()
    return abs(float((shares * np.log2(shares)).sum()))


def angle_entropy(flows: np.ndarray) -> np.ndarray:
    """Entropy of the directions of each flow field: Equation 5 of Chen et al. 2410.21669.

    Every vector counts once, whatever its length. A zero vector has no angle, and does not count.
    The paper does not state its bins. Ours are eight sectors, centred on the axes and the diagonals.

    Args:
        flows: float [P, 2, h, w], in any unit.

    Returns:
        float64 [P] in bits, 0..3; 0 for a field without motion.

    Raises:
        VidmemError: flows of another shape, or a value that is not finite.

    >>> angle_entropy(np.array([[[[9.0, -0.1]], [[0.0, 0.0]]]])).tolist()
    [1.0]
    """
    flows = check_flows(flows)
    bins = _sectors(flows[:, 0], flows[:, 1]) + SECTORS * np.arange(len(flows))[:, None, None]
    counts = np.bincount(bins[flows.any(axis=1)], minlength=SECTORS * len(flows)).reshape(-1, SECTORS)
    shares = counts / np.maximum(counts.sum(axis=1, keepdims=True), 1)
    return np.abs((shares * np.log2(np.where(shares > 0, shares, 1))).sum(axis=1))


def _sectors(horizontal: np.ndarray, vertical: np.ndarray) -> np.ndarray:
    return np.round(np.arctan2(vertical, horizontal) / (2 * np.pi / SECTORS)).astype(int) % SECTORS
