"""The natural motion filter, which excludes windows whose motion is so common that a match says nothing; and its measures.

The filter is our formalisation of Chen et al. 2410.21669; docs/reference/methods/motion.md names every choice.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cache

import numpy as np

from .._video.information import grey_levels
from .._video.regions import FRAME, Box, cut_region
from ..errors import VidmemError
from .motion import EPSILON, check_flows

SIDES = ("either", "both", "query", "reference")
_REPEATED, _JUMP = 0.05, 0.0005
"""A frame is a repeat if its flow is below this share of the largest in its window, and that is at least this magnitude."""


@dataclass(frozen=True)
class NaturalMotionFilter:
    """The criteria by which a k-window is natural, so that it cannot support a motion verdict. None switches a criterion off.

    Attributes:
        static: a window is natural if less than this share of the frame moves in its frame pairs, on average, 0..1.
        affine: a window is natural if an affine field (pan, zoom, rotation) explains more than this share of its energy, 0..1.
        entropy: a window is natural if its mean direction entropy is below this number of bits.
        sides: a pair of windows is excluded if 'either' window is natural, or only if 'both' are. 'query' and 'reference' look
            at the window of one side alone.
        static_magnitude: a window is natural, for the reason 'static', if the mean magnitude of its motion is below this share
            of the frame's diagonal.

    Raises:
        VidmemError: an unknown value of `sides`.
    """

    static: float | None = None
    affine: float | None = None
    entropy: float | None = None
    sides: str = "either"
    static_magnitude: float | None = None
    jumps_are_motion: bool = field(default=False, repr=False)

    def __post_init__(self) -> None:
        if self.sides not in SIDES:
            raise VidmemError(f"sides one of {SIDES}", self.sides, "NaturalMotionFilter")


def natural_windows(features: FlowFeatures, k: int, rule: NaturalMotionFilter) -> np.ndarray:
    """The reason why each k-window is natural.

    Args:
        features: measures of P frame pairs.
        k: frame pairs in a window.

    Returns:
        str [P - k + 1]: 'static', 'affine' or 'entropy', the first that applies; '' if the window is not natural.
    """
    windows = max(0, len(features.area) - k + 1)
    reasons = np.full(windows, "", dtype="U8")
    measures = (features.area, features.magnitude, features.energy, features.residual, features.entropy)
    area, magnitude, energy, residual, entropy = (_window_means(values, k) for values in measures)
    if rule.jumps_are_motion and windows:  # footage of a lower rate than it is read at moves in jumps, and never steadily
        own = np.lib.stride_tricks.sliding_window_view(features.magnitude, k)
        area = np.where((own.min(axis=1) < _REPEATED * own.max(axis=1)) & (own.max(axis=1) >= _JUMP), 1.0, area)
    explained = np.where(energy > 0, 1 - residual / np.maximum(energy, 1e-12), 0.0)
    for name, limit, natural in (
        ("static", rule.static, None if rule.static is None else area < rule.static),
        ("static", rule.static_magnitude, None if rule.static_magnitude is None else magnitude < rule.static_magnitude),
        ("affine", rule.affine, None if rule.affine is None else explained > rule.affine),
        ("entropy", rule.entropy, None if rule.entropy is None else entropy < rule.entropy),
    ):
        if limit is not None:
            reasons[(reasons == "") & natural] = name
    return reasons


def _window_means(values: np.ndarray, k: int) -> np.ndarray:
    """Means over k consecutive values: float [P] to [P - k + 1]."""
    windows = max(0, len(values) - k + 1)
    return np.sum([values[m : m + windows] for m in range(k)], axis=0) / k if windows else np.zeros(0)


def allowed_pairs(first_natural: np.ndarray, second_natural: np.ndarray, sides: str = "either") -> np.ndarray:
    """Which pairs of windows can support a verdict.

    Args:
        first_natural, second_natural: which windows of the query clip and of the reference clip are natural, bool [I] and [J].
        sides: see NaturalMotionFilter.

    Returns:
        bool [I, J].

    Raises:
        VidmemError: an unknown value of `sides`.
    """
    first, second = np.asarray(first_natural, bool)[:, None], np.asarray(second_natural, bool)[None, :]
    removed = {
        "either": first | second,
        "both": first & second,
        "query": first | np.zeros_like(second),
        "reference": second | np.zeros_like(first),
    }
    if sides not in removed:
        raise VidmemError(f"sides one of {SIDES}", sides, "allowed_pairs")
    return ~removed[sides]


STEP = 0.002
"""Shortest motion that counts as such, as a share of the frame's diagonal per frame step."""
STEADY = 0.9
"""Smallest cosine of two consecutive flow vectors at one place that go the same way. Noise and flicker seldom do."""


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
    """

    magnitude: np.ndarray
    area: np.ndarray
    energy: np.ndarray
    residual: np.ndarray
    entropy: np.ndarray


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
    angles = np.arctan2(field[1][moving], field[0][moving])
    sectors = np.round(angles / (np.pi / 4)).astype(int) % 8  # the sectors are centred on the axes and the diagonals
    shares = np.bincount(sectors, weights=lengths[moving], minlength=8)
    shares = shares[shares > 0] / shares.sum()
    return abs(float((shares * np.log2(shares)).sum()))


STILL = 12
"""Grey levels by which a place changes that does not move. Compression changes it by a few."""
FILLED = 0.9
"""Least share of a rectangle that changes with a camera in it. A thing before a still background fills less of its own."""
BARRED = 0.5
"""The same between bars of one colour, where sky or black may be part of the picture."""
LEAST = 0.3
"""Least share of the frame that the picture inside a border has."""


def without_borders(frames: np.ndarray) -> Box:
    """The part of a clip that is no still border; the whole frame without one.

    A border is of one colour, or it is all that stands still. In both cases the picture inside changes nearly everywhere.

    Args:
        frames: uint8 [T, H, W, 3].

    >>> wide = np.zeros((3, 40, 80, 3), np.uint8)
    >>> wide[:, :, 20:60] = np.random.default_rng(0).integers(0, 256, (3, 40, 40, 3))
    >>> without_borders(wide)
    Box(left=0.25, top=0.0, width=0.5, height=1.0)
    """
    grey = grey_levels(frames)
    darkest, lightest = grey.min(axis=0), grey.max(axis=0)
    changes = lightest - darkest > STILL
    ranges = [np.quantile(lightest, 0.98, axis=axis) - np.quantile(darkest, 0.02, axis=axis) for axis in (1, 0)]
    bars = [_extent(own > STILL) for own in ranges]
    shares = [changes[*bars].mean(axis=axis) for axis in (1, 0)]
    inner = [slice(bar.start + own.start, bar.start + own.stop)
             for bar, own in zip(bars, (_extent(own >= own.max() / 2) for own in shares), strict=True)]  # fmt: skip
    for part, filled in ((inner, FILLED), (bars, BARRED)):
        if changes[*part].mean() >= filled and changes[*part].size >= LEAST * changes.size:
            return _box(part, changes.shape)
    return FRAME


def _box(part: Sequence[slice], size: tuple[int, ...]) -> Box:
    """Rows and columns of a frame of a size (height, width) as shares of its sides."""
    (top, height), (left, width) = ((own.start / side, (own.stop - own.start) / side) for own, side in zip(part, size))
    return Box(left, top, width, height)


def _extent(marks: np.ndarray) -> slice:
    """From the first mark to the last, bool [n]; all places without a mark."""
    places = np.flatnonzero(marks)
    return slice(int(places[0]), int(places[-1]) + 1) if len(places) else slice(0, len(marks))
