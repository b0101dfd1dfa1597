"""The natural motion filter, which excludes windows whose motion is so common that a match says nothing.

PAPER_FILTER is that of Chen et al. 2410.21669. Our recommended one averages over a window, and has further tests.
docs/reference/methods/motion.md describes both.

Special cases:
    * A video that is read above its frame rate has repeated frames, whose flow is zero. If every window contains such a
      frame, the paper's filter would leave nothing. The preset `paper-video` and the paper's tables then skip up to seven
      repeats of each frame, also in the unfiltered score.
    * Repeats that a model or a lossy encoder made are not exact, and count as static frames. `vidmem.metrics` skips no
      repeats, so give it the flow of distinct frames.
    * A noisy pan whose direction lies on the border of two sectors can pass the paper's filter.
    * The affine test ignores a uniform or still border, because flow estimators extend camera motion into black bars. The
      area inside must change nearly everywhere, and fill at least 0.3 of the frame.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace

import numpy as np

from ...errors import VidmemError
from .flow_measures import FlowFeatures, angle_entropy, flow_features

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
        jumps_are_motion: whether a window with a repeated frame and a jump is exempt from `static`. Footage moves like that
            if it is read at a higher frame rate than it has.
        per_frame: whether each flow field is tested by itself, and its angles count without weights, as in the paper.
            A window is then natural if one of its fields is.

    Raises:
        VidmemError: an unknown value of `sides`.
    """

    static: float | None = None
    affine: float | None = None
    entropy: float | None = None
    sides: str = "either"
    static_magnitude: float | None = None
    jumps_are_motion: bool = field(default=False, repr=False)
    per_frame: bool = False

    def __post_init__(self) -> None:
        if self.sides not in SIDES:
            raise VidmemError(f"sides one of {SIDES}", self.sides, "NaturalMotionFilter")


MIN_ENTROPY = 1.0
"""The paper gives no threshold. This is the highest entropy, in bits, of a pan whose directions fall into two sectors."""
MIN_MAGNITUDE = 0.0005
"""Mean length of the vectors below which a frame is static, as a fraction of its diagonal. The paper gives none."""
PAPER_FILTER = NaturalMotionFilter(entropy=MIN_ENTROPY, static_magnitude=MIN_MAGNITUDE, per_frame=True)


def natural_motion(flows: np.ndarray, min_entropy: float = MIN_ENTROPY, min_magnitude: float = MIN_MAGNITUDE) -> np.ndarray:
    """The natural motion filter of Chen et al. 2410.21669: which flow fields show a pan or a static frame.

    Give the results for two clips to `ofs_k` as `natural`. The paper states no thresholds, so the defaults are ours.

    Args:
        flows: float [P, 2, h, w], in pixels of their own grid per frame step.
        min_entropy: a field whose `angle_entropy` is lower is a pan; bits, 0..3.
        min_magnitude: a field whose vectors are shorter on average is static; a fraction of the grid's diagonal.

    Returns:
        bool [P], true for the fields that the filter drops.

    Raises:
        VidmemError: flows of another shape, a value that is not finite, or a threshold outside its range.

    >>> pan, zoom = np.ones((2, 4, 4)), np.mgrid[-1.5:2, -1.5:2][::-1]
    >>> natural_motion(np.stack([pan, zoom, 1e-4 * zoom])).tolist()
    [True, False, True]
    """
    if not (0 <= min_entropy <= 3 and 0 <= min_magnitude <= 1):
        raise VidmemError("min_entropy in 0..3 and min_magnitude in 0..1", (min_entropy, min_magnitude), "natural_motion")
    measures = replace(flow_features(flows), entropy=angle_entropy(flows))
    return natural_windows(measures, 1, replace(PAPER_FILTER, entropy=min_entropy, static_magnitude=min_magnitude)) != ""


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
    if rule.per_frame and k > 1:
        of_fields = natural_windows(features, 1, rule)
        for offset in range(k):
            reasons = np.where(reasons == "", of_fields[offset : offset + windows], reasons)
        return reasons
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
