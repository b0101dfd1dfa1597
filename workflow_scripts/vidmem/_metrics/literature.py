"""The numbers by which other papers measure memorization. benchmarks/literature.md has their sources.

Special cases:
    * If the samples may be merely pale, bright or few, the pixel rules warn about the range of values, but keep their number.
      `check_scale=False` turns the check off.
"""

from __future__ import annotations

import warnings
from collections.abc import Iterable
from typing import Any, NamedTuple

import numpy as np

from .._video_paper.method.content import UNIT_TOLERANCE
from ..errors import VidmemError
from .pixel_distances import Neighbours, as_samples, find_neighbours
from .pixel_scales import ScaleProbe, find_mismatch

SIMILARITY_PERCENTILE = 95
SIMILARITY_THRESHOLD = 0.5


class _RateAndRatios(NamedTuple):
    rate: float
    ratios: np.ndarray


class PixelRate(_RateAndRatios):
    """What a pixel rule counts. It unpacks to `rate` and `ratios`.

    Attributes:
        rate: the fraction of samples that count, 0 to 1; NaN if the two sides have different scales.
        ratios: the ratio of distances of each sample, float [N].
        n_distinct: the number of distinct training images that are nearest to the samples that count; None without a rate.
            Training images with identical pixels count once.
    """

    n_distinct: int | None = None


class DatasetSimilarity(NamedTuple):
    """The 95th percentile of the samples' best SSCD scores, and the fraction of those scores above 0.5."""

    p95: float
    rate: float


class PixelRule(NamedTuple):
    """A sample counts if its nearest distance is under `limit` times the mean distance of some neighbours.

    Attributes:
        first, last: the ranks of those neighbours; the nearest has rank 1.
    """

    first: int
    last: int
    limit: float

    def is_defined(self, neighbours: Neighbours) -> np.ndarray:
        """Whether each sample has enough neighbours, bool [N]."""
        return np.isfinite(neighbours.distances[:, self.last - 1])

    def apply(self, neighbours: Neighbours) -> PixelRate:
        """The ratio 0 / 0 is NaN, and does not count, as in the code of Gu et al. and of Bonnaire et al."""
        distances = neighbours.distances
        with np.errstate(invalid="ignore"):
            ratios = distances[:, 0] / distances[:, self.first - 1 : self.last].mean(axis=1)
        counts = ratios < self.limit
        found = PixelRate(float(counts.mean()), ratios)
        found.n_distinct = len(np.unique(neighbours.hashes[counts]))
        return found


PIXEL_RULES = {"f_mem": PixelRule(first=2, last=2, limit=1 / 3), "carlini": PixelRule(first=1, last=50, limit=0.5)}


def f_mem(samples: Any, training: Iterable[Any], *, leave_one_out: bool = False, check_scale: bool = True) -> PixelRate:
    """The fraction of samples whose nearest training image in pixels is under a third as far as the second.

    The distance is Euclidean, as in the code of Gu et al. 2023 and of Bonnaire et al. 2025. A copy of an image that is twice
    in the training set does not count, because both are equally near.

    Args:
        samples: images of one size, [N, ...]: an array, a tensor on the CPU, or a list of arrays or PIL images.
        training: images of the same shape, order of channels and range of values, or batches of them.
            It is read once and need not fit into memory, so it may be a generator or a memory-mapped array.
        leave_one_out: whether the samples are training images themselves, as for a baseline. None is then its own neighbour.
        check_scale: whether to warn if the values show different scales, such as -1 to 1 beside standardized images.
            Where that is clear, the rate and the ratios are NaN.

    Raises:
        VidmemError: no samples, too few training images, several shapes, integers beside floats, or values that are not finite.

    >>> f_mem([[1, 0], [5, 0]], training=[[0, 0], [11, 0]]).rate
    0.5
    """
    return _pixel_rate(PIXEL_RULES["f_mem"], samples, training, leave_one_out, check_scale)


def carlini_rate(samples: Any, training: Iterable[Any], *, leave_one_out: bool = False, check_scale: bool = True) -> PixelRate:
    """The fraction of samples whose nearest distance in pixels is under half the mean distance of their 50 nearest.

    The nearest training image is one of the 50. The rule is attributed to Carlini et al. 2023, but was not checked against
    their paper. They report distinct training images, which is `n_distinct`. The arguments and errors are those of `f_mem`.

    >>> carlini_rate([[1, 0], [5, 0]], training=[[0, 0]] + [[11, 0]] * 49).rate
    0.5
    """
    return _pixel_rate(PIXEL_RULES["carlini"], samples, training, leave_one_out, check_scale)


def dataset_similarity(scores: Any) -> DatasetSimilarity:
    """The data set similarity of Somepalli et al. 2023, which their code calls sim_95pc, and their sim_gt_05pc.

    Args:
        scores: the best SSCD score of each sample in the training set, float [N], -1 to 1.
            For descriptors of unit norm, that is `(samples @ training.T).max(axis=1)`.

    Raises:
        VidmemError: no scores, another shape, or a value that is no cosine.

    >>> dataset_similarity([0.0, 0.5, 0.75, 0.75])
    DatasetSimilarity(p95=0.75, rate=0.5)
    """
    scores = np.asarray(scores, np.float64)
    if scores.ndim != 1 or not scores.size:
        raise VidmemError("one score for each sample, [N]", f"the shape {scores.shape}", "dataset_similarity")
    is_cosine = np.abs(scores) <= 1 + UNIT_TOLERANCE
    if not is_cosine.all():
        hint = "normalize the descriptors, and leave out the samples that have no score"
        raise VidmemError("scores from -1 to 1", float(scores[~is_cosine][0]), "dataset_similarity", hint)
    return DatasetSimilarity(float(np.percentile(scores, SIMILARITY_PERCENTILE)), float(np.mean(scores > SIMILARITY_THRESHOLD)))


def _pixel_rate(rule: PixelRule, samples: Any, training: Iterable[Any], leave_one_out: bool, check_scale: bool) -> PixelRate:
    samples = as_samples(samples, training)
    probe = ScaleProbe(samples) if check_scale and not leave_one_out else None
    neighbours = find_neighbours(samples, training, rule.last, leave_one_out=leave_one_out, probe=probe)
    n_found = int(np.isfinite(neighbours.distances[0]).sum())
    if n_found < rule.last:
        expected = f"at least {rule.last} training images" + " beside each sample" * leave_one_out
        raise VidmemError(expected, n_found, "the training set", "" if n_found else "a generator can be read only once")
    if probe and (mismatch := find_mismatch(samples, neighbours.distances[:, 0], probe)):
        effect = "so the rate is NaN" if mismatch.is_certain else "so the rate may be wrong"
        hint = "Normalize both sides alike, or pass check_scale=False if they are."
        warnings.warn(f"{mismatch.text} Distances in pixels need one range, {effect}. {hint}", stacklevel=3)
        if mismatch.is_certain:
            return PixelRate(np.nan, np.full(len(samples), np.nan))
    return rule.apply(neighbours)
