"""Intervals and rank statistics for the tables.

What every audit needs is computed with scipy.special, because importing scipy.stats takes a second.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import scipy

from ..errors import VidmemError
from .seeding import random_stream


class Interval(NamedTuple):
    """A value with the two ends of its interval."""

    value: float
    low: float
    high: float


class RatePoint(NamedTuple):
    """A point of a ROC curve: the threshold, and the shares of the positives and of the negatives that reach it."""

    threshold: float
    tpr: float
    fpr: float


@dataclass(frozen=True)
class IntervalRule:
    """How the intervals of the tables are made: the section `interval` of the configuration.

    Attributes:
        level: confidence level of all intervals, 0.5 to 1.
        method: method for the interval of a share, 'wilson' or 'exact' (Clopper-Pearson).
        draws: number of bootstrap samples.
    """

    level: float = 0.95
    method: str = "wilson"
    draws: int = 500

    def share(self, found: int, total: int) -> Interval:
        """Share with its binomial interval; see share_interval."""
        return share_interval(found, total, self.level, self.method)

    def auc(
        self,
        positive: np.ndarray,
        negative: np.ndarray,
        positive_clusters: np.ndarray,
        negative_clusters: np.ndarray,
        seed: int,
    ) -> Interval:
        """AUC with a bootstrap interval; see auc_interval."""
        return auc_interval(positive, negative, positive_clusters, negative_clusters, seed, self.draws, self.level)

    def auc_gain(
        self,
        positive: np.ndarray,
        negative: np.ndarray,
        positive_clusters: np.ndarray,
        negative_clusters: np.ndarray,
        seed: int,
    ) -> Interval:
        """AUC of one score minus the AUC of another; see auc_gain_interval."""
        return auc_gain_interval(positive, negative, positive_clusters, negative_clusters, seed, self.draws, self.level)

    def rank_correlation(self, first: np.ndarray, second: np.ndarray, clusters: np.ndarray, seed: int) -> Interval:
        """Rank correlation with a bootstrap interval; see rank_correlation_interval."""
        return rank_correlation_interval(first, second, clusters, seed, self.draws, self.level)


def mcnemar(new: int, gone: int) -> float:
    """Exact two-sided p value that as many prompts turn one way as the other (McNemar 1947)."""
    return float(scipy.stats.binomtest(new, new + gone).pvalue) if new + gone else 1.0


def share_interval(found: int, total: int, level: float = 0.95, method: str = "wilson") -> Interval:
    """Share with its binomial interval. If nothing was found, the interval still has an upper end.

    Args:
        found, total: counts, 0 <= found <= total. If `total` is 0, all values are NaN.
        level: confidence level, 0 to 1.
        method: 'wilson' or 'exact' (Clopper-Pearson).

    Raises:
        VidmemError: counts outside that range.

    >>> [round(end, 3) for end in share_interval(0, 100)]
    [0.0, 0.0, 0.037]
    """
    if not 0 <= found <= total:
        raise VidmemError("0 <= found <= total", (found, total), "share_interval")
    if total == 0:
        return Interval(np.nan, np.nan, np.nan)
    if method == "wilson":
        return wilson_interval(found / total, total, level)
    interval = scipy.stats.binomtest(int(found), int(total)).proportion_ci(level, method)
    return Interval(found / total, float(interval.low), float(interval.high))


def wilson_interval(rate: float, size: float, level: float) -> Interval:
    """Wilson's score interval of a rate, 0 to 1, for a sample size that need not be whole (Newcombe 1998, method 3)."""
    z = scipy.special.ndtri(0.5 + 0.5 * level)
    denominator = 2 * (size + z**2)
    middle = (2 * size * rate + z**2) / denominator
    reach = z / denominator * np.sqrt(4 * size * rate * (1 - rate) + z**2)
    return Interval(rate, 0.0 if rate == 0 else float(middle - reach), 1.0 if rate == 1 else float(middle + reach))


def auc(positive: np.ndarray, negative: np.ndarray) -> float:
    """Area under the ROC curve: the chance that a positive scores higher than a negative; a tie counts half.

    It is NaN if a class is empty, or if a score is NaN.

    >>> auc(np.array([2.0, 3.0]), np.array([1.0, 2.0]))
    0.875
    """
    positive, negative = np.asarray(positive, float), np.asarray(negative, float)
    if not len(positive) or not len(negative) or np.isnan(positive).any() or np.isnan(negative).any():
        return float("nan")
    ranked = np.sort(negative)  # importing scipy.stats for this would take half a second
    wins = (ranked.searchsorted(positive, "left") + ranked.searchsorted(positive, "right")).sum() / 2
    return float(wins / (len(positive) * len(negative)))


def auc_interval(
    positive: np.ndarray,
    negative: np.ndarray,
    positive_clusters: np.ndarray,
    negative_clusters: np.ndarray,
    seed: int = 0,
    draws: int = 500,
    level: float = 0.95,
) -> Interval:
    """AUC with an interval from a bootstrap that draws whole clusters.

    The interval is Student's interval of log(A / (1 - A)), where A is the AUC. It takes the standard error of the bootstrap,
    and the degrees of freedom of Welch and Satterthwaite for the two classes. In simulations with 12 to 100 clusters it covers
    the true value in 93 to 97 % of cases at a level of 95 %. It covers less if an AUC near 1 rests on few clusters of one
    class: 88 % at an AUC of 0.96 with 20 negatives and 200 positive targets. Bootstrap percentiles cover only 79 to 94 %,
    because the AUC is skewed near its ends and a few clusters vary too little.

    Args:
        positive, negative: scores, float [n].
        positive_clusters, negative_clusters: cluster (target) of each score, [n], or both clusters of each pair, [n, 2]. A pair
            shares both of its clips with other pairs. It counts as often as its two clips were drawn, multiplied.
        seed: seed of the bootstrap.
        draws: bootstrap samples. If all samples agree because the classes do not overlap, the ends are Wilson's. They are then
            computed for the number of clusters of the smaller class.
        level: confidence level, 0 to 1.
    """
    value = auc(positive, negative)
    if not np.isfinite(value):
        return Interval(value, np.nan, np.nan)
    stream = random_stream("auc", seed, len(positive), len(negative))
    sides = _ClusteredScores(positive, positive_clusters), _ClusteredScores(negative, negative_clusters)
    drawn = np.nanvar(_drawn_areas(*sides, stream, draws), axis=1, ddof=1)
    if drawn[0] < 1e-24 or value in (0.0, 1.0):
        # All draws agree if every score of one class is above every score of the other, but a few scores prove little.
        # So the ends are Wilson's, for as many successes (or failures) as the smaller class has clusters.
        count = min(side.count for side in sides)
        return Interval(value, *share_interval(round(value * count), count, level)[1:])
    quantile = scipy.special.stdtrit(_welch_freedom(drawn[1:], sides), (1 + level) / 2)
    reach = quantile * np.sqrt(drawn[0]) / (value * (1 - value))
    return Interval(value, *(float(scipy.special.expit(scipy.special.logit(value) + end)) for end in (-reach, reach)))


DRAWN = 2**21  # weights of bootstrap samples in memory at once


def _drawn_areas(positive: _ClusteredScores, negative: _ClusteredScores, stream: np.random.Generator, draws: int) -> np.ndarray:
    """AUC of bootstrap samples. The scores are sorted only once.

    Returns:
        float [3, draws]: AUC if both classes are drawn, if only the positives are, and if only the negatives are. NaN if a
        sample lacks a class.
    """
    order = np.argsort(negative.scores, kind="stable")
    lower, upper = (np.searchsorted(negative.scores[order], positive.scores, side) for side in ("left", "right"))
    block, areas = max(1, DRAWN // (len(positive.scores) + len(negative.scores))), []
    for first in range(0, draws, block):
        count = min(block, draws - first)
        ours, theirs = positive.draw_weights(stream, count), negative.draw_weights(stream, count)[:, order]
        below = np.concatenate([np.zeros((count, 1)), np.cumsum(theirs, axis=1)], axis=1)
        won, alone = (below[:, lower] + below[:, upper]) / 2, (lower + upper) / 2
        sums = np.stack([(ours * won).sum(axis=1), ours @ alone, won.sum(axis=1)])
        mass, other = ours.sum(axis=1), theirs.sum(axis=1)
        total = np.stack([mass * other, mass * len(order), len(lower) * other])
        areas.append(np.divide(sums, total, out=np.full(sums.shape, np.nan), where=total > 0))
    return np.concatenate(areas, axis=1)


def auc_gain_interval(
    positive: np.ndarray,
    negative: np.ndarray,
    positive_clusters: np.ndarray,
    negative_clusters: np.ndarray,
    seed: int = 0,
    draws: int = 500,
    level: float = 0.95,
) -> Interval:
    """AUC of one score minus the AUC of another on the same items. The interval is Student's, from a bootstrap of whole
    clusters.

    Args:
        positive, negative: both scores of each item, float [n, 2].
        positive_clusters, negative_clusters, seed, draws, level: see auc_interval.
    """
    value = auc(positive[:, 0], negative[:, 0]) - auc(positive[:, 1], negative[:, 1])
    if not np.isfinite(value):
        return Interval(np.nan, np.nan, np.nan)
    drawn = []
    for column in (0, 1):  # the stream starts anew, so that both scores are drawn with the same clusters
        stream = random_stream("auc gain", seed, len(positive), len(negative))
        sides = (
            _ClusteredScores(positive[:, column], positive_clusters),
            _ClusteredScores(negative[:, column], negative_clusters),
        )
        drawn.append(_drawn_areas(*sides, stream, draws))
    spread = np.nanvar(drawn[0] - drawn[1], axis=1, ddof=1)
    if spread[0] < 1e-24:
        return Interval(value, np.nan, np.nan)  # the gain is equal in all samples: too little is known for an interval
    reach = scipy.stats.t.ppf((1 + level) / 2, _welch_freedom(spread[1:], sides)) * np.sqrt(spread[0])
    return Interval(value, value - float(reach), value + float(reach))


def _welch_freedom(variances: np.ndarray, sides: Sequence[_ClusteredScores]) -> float:
    """Degrees of freedom of Welch and Satterthwaite, from the variance that each of the two classes contributes."""
    squares = sum(variance**2 / max(1, side.count - 1) for variance, side in zip(variances, sides))
    return max(1.0, float(variances.sum() ** 2 / squares)) if squares > 0 else np.inf


def rank_correlation_interval(
    first: np.ndarray, second: np.ndarray, clusters: np.ndarray, seed: int = 0, draws: int = 500, level: float = 0.95
) -> Interval:
    """Spearman's rank correlation, with a percentile interval from a bootstrap that draws whole clusters.

    Args:
        first, second: float [n].
        clusters: cluster of each pair of values, [n].
        seed, draws, level: see auc_interval.

    Returns:
        NaN if one side does not vary.
    """
    first, second = np.asarray(first, float), np.asarray(second, float)
    value = _spearman(first, second)
    if not np.isfinite(value):
        return Interval(np.nan, np.nan, np.nan)
    stream = random_stream("rank correlation", seed, len(first))
    places = _ClusteredScores(np.arange(len(first)), clusters)
    drawn = [places.draw(stream).astype(int) for _ in range(draws)]
    values = [_spearman(first[at], second[at]) for at in drawn]
    if np.isnan(values).all() or np.isclose(np.nanmin(values), np.nanmax(values)):
        return Interval(value, np.nan, np.nan)  # the value is equal in all samples: too few clusters for an interval
    low, high = np.nanquantile(values, [(1 - level) / 2, (1 + level) / 2])
    return Interval(value, float(low), float(high))


def _spearman(first: np.ndarray, second: np.ndarray) -> float:
    if len(first) < 2 or first.min() == first.max() or second.min() == second.max():
        return float("nan")
    return float(scipy.stats.spearmanr(first, second).statistic)


def mean_interval(values: np.ndarray, level: float = 0.95) -> Interval:
    """Mean with Student's interval. With fewer than two values the ends are NaN.

    >>> [round(part, 2) for part in mean_interval(np.array([1.0, 2.0, 3.0]))]
    [2.0, -0.48, 4.48]
    """
    values = np.asarray(values, float)
    if len(values) < 2:
        return Interval(float(values.mean()) if len(values) else np.nan, np.nan, np.nan)
    reach = scipy.stats.t.ppf((1 + level) / 2, len(values) - 1) * scipy.stats.sem(values)
    return Interval(float(values.mean()), float(values.mean() - reach), float(values.mean() + reach))


class _ClusteredScores:
    """Scores of one class, and bootstrap samples of them that draw whole clusters."""

    def __init__(self, scores: np.ndarray, clusters: np.ndarray):
        self.scores, clusters = np.asarray(scores, float), np.asarray(clusters)
        names, members = np.unique(clusters.astype(str), return_inverse=True)
        self.count, self.members = len(names), members.reshape(len(self.scores), -1)

    def draw(self, stream: np.random.Generator) -> np.ndarray:
        return np.repeat(self.scores, self.draw_weights(stream, 1)[0])

    def draw_weights(self, stream: np.random.Generator, draws: int) -> np.ndarray:
        """How often each score is in each bootstrap sample: int [draws, n]."""
        times = stream.multinomial(self.count, np.full(self.count, 1 / self.count), size=draws)
        weights = times[:, self.members[:, 0]]
        for other in self.members.T[1:]:
            weights *= times[:, other]
        return weights


def threshold_at(negatives: np.ndarray, rate: float) -> float:
    """Smallest threshold that at most a share `rate` of the negatives reaches: the last point of the ROC curve with FPR <=
    rate.

    The threshold is not interpolated: either all of several tied negatives reach it, or none does.

    Args:
        negatives: scores, float [n]; -inf is a score that never fires.
        rate: highest allowed share of negatives >= the threshold, 0 to 1.

    Returns:
        The next number above the highest negative that must not fire, in the precision of the scores; -inf if all negatives may
        fire; NaN without negatives.

    Raises:
        VidmemError: a rate outside 0 to 1, or a score that is NaN.

    >>> threshold_at(np.array([0.1, 0.2, 0.3, 0.4]), 0.25) > 0.3
    True
    """
    negatives = _checked_scores(negatives, "threshold_at")
    if not 0 <= rate <= 1:
        raise VidmemError("a rate of 0 to 1", rate, "threshold_at")
    if not len(negatives):
        return float("nan")
    allowed = round(rate * len(negatives))
    allowed -= allowed / len(negatives) > rate
    if allowed == len(negatives):
        return float("-inf")
    return float(np.nextafter(np.sort(negatives)[::-1][allowed], negatives.dtype.type(np.inf)))


def tpr_at_fpr(positive: np.ndarray, negative: np.ndarray, rate: float) -> RatePoint:
    """Share of positives found at the last point of the ROC curve whose false-positive rate is at most `rate`.

    Args:
        positive, negative: scores, float [n]; rate: 0 to 1.

    Returns:
        The threshold and both shares. The share of an empty class is NaN; without negatives both shares are NaN.

    >>> tpr_at_fpr(np.array([0.9, 0.5]), np.array([0.1, 0.2, 0.6, 0.3]), 0.25)[1:]
    (1.0, 0.25)
    """
    threshold = threshold_at(negative, rate)
    shares = [
        float((scores >= threshold).mean()) if len(scores) else float("nan")
        for scores in (_checked_scores(side, "tpr_at_fpr") for side in (positive, negative))
    ]
    return RatePoint(threshold, *(shares if len(negative) else (float("nan"), float("nan"))))


def negatives_needed(rate: float) -> int:
    """Smallest number of negatives of which a single one is a share of at most `rate`.

    >>> negatives_needed(0.01)
    100
    """
    if not 0 < rate <= 1:
        raise VidmemError("a rate above 0, at most 1", rate, "negatives_needed")
    needed = round(1 / rate)
    return needed + (1 / needed > rate)


def _checked_scores(scores: np.ndarray, where: str) -> np.ndarray:
    """Scores as floats, in their own precision if they are floats already. Raise VidmemError for NaN."""
    scores = np.asarray(scores)
    scores = scores if scores.dtype.kind == "f" else scores.astype(float)
    if np.isnan(scores).any():
        raise VidmemError("scores that are numbers", f"{int(np.isnan(scores).sum())} that are not", where)
    return scores


def precision_recall(positive: np.ndarray, negative: np.ndarray, threshold: float) -> tuple[float, float]:
    """Precision and recall of 'score >= threshold'. Precision is NaN if nothing fires, recall is NaN without positives."""
    hits, false_alarms = int((np.asarray(positive) >= threshold).sum()), int((np.asarray(negative) >= threshold).sum())
    fired = hits + false_alarms
    return (hits / fired if fired else float("nan")), (hits / len(positive) if len(positive) else float("nan"))


def share_columns(name: str, found: int, total: int, defined: bool, interval: IntervalRule) -> dict[str, float]:
    """Columns of a table for a share and its interval.

    Args:
        name: beginning of the names of the columns.
        found, total: counts of the share.
        defined: whether anything could be scored. If no clip is ok, or none is long enough for motion, all values are NaN.
        interval: how the interval is made.
    """
    share = interval.share(found if defined else 0, total if defined else 0)
    return {f"{name}_share": share.value, f"{name}_low": share.low, f"{name}_high": share.high}
