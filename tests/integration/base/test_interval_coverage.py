"""How often an interval contains the true value, by simulation and by sums over all outcomes."""

from functools import cache

import numpy as np
import pytest
from scipy.stats import binom, norm

from vidmem._base import statistics

TRIALS = 800
SIDES = [(20, 40, 0.0), (30, 60, 1.2), (40, 80, 2.5), (100, 200, 2.5), (12, 12, 1.2)]


def covered_areas(positives, negatives, distance):
    """Share of simulated intervals that hold the true area, which is that of two normal laws.

    Three scores a target, correlated by one half.
    """
    stream = np.random.default_rng(7)
    truth = norm.cdf(distance / np.sqrt(2))
    targets, covered = np.repeat(np.arange(positives), 3), 0
    for trial in range(TRIALS):
        ours = distance + np.sqrt(0.5) * (stream.normal(size=positives)[targets] + stream.normal(size=3 * positives))
        theirs = stream.normal(size=negatives)
        interval = statistics.auc_interval(ours, theirs, targets, np.arange(negatives), trial, draws=100)
        covered += interval.low <= truth <= interval.high
    return covered / TRIALS


@pytest.mark.slow
@pytest.mark.parametrize(("positives", "negatives", "distance"), SIDES)
def test_the_bootstrap_of_the_auc_covers_its_level(positives, negatives, distance):
    assert 0.93 <= covered_areas(positives, negatives, distance) <= 0.97


@pytest.mark.slow
def test_where_the_bootstrap_of_the_auc_covers_less():
    """An area near one that rests on few negatives: the docs say so, and this says how much."""
    assert 0.86 <= covered_areas(200, 20, 2.5) <= 0.93


@cache
def interval_ends(method, total):
    return np.array([statistics.share_interval(count, total, 0.95, method)[1:] for count in range(total + 1)])


def covered_shares(method, share, total, trials=20000):
    """Share of simulated intervals that hold the true share."""
    found = np.random.default_rng(3).binomial(total, share, size=trials)
    ends = interval_ends(method, total)
    share = np.broadcast_to(share, trials)
    return float(((ends[found, 0] <= share) & (share <= ends[found, 1])).mean())


@pytest.mark.slow
@pytest.mark.parametrize("total", [18, 87, 300])
def test_intervals_of_shares_cover_their_level(total):
    anywhere = np.random.default_rng(5).uniform(size=20000)
    assert 0.93 <= covered_shares("wilson", anywhere, total) <= 0.97
    for share in (0.01, 0.05, 0.1, 0.3, 0.5, 0.8, 0.99):
        assert covered_shares("exact", share, total) >= 0.95


def exact_coverage(method, share, total):
    """Probability that the interval holds the share: the sum over all counts instead of a simulation."""
    ends = interval_ends(method, total)
    held = np.flatnonzero((ends[:, 0] <= share) & (share <= ends[:, 1]))
    return float(binom.pmf(held, total, share).sum())


@pytest.mark.parametrize("total", [87, 100, 300])
def test_wilson_covers_its_level_at_every_share_but_the_ends(total):
    coverage = np.array([exact_coverage("wilson", share, total) for share in np.linspace(0.1, 0.9, 161)])
    assert coverage.min() >= 0.93
    assert coverage.max() <= 0.97


def test_where_wilson_covers_less():
    """Shares near the ends, and few trials: the docs say so, and this says how much."""
    assert 0.90 <= exact_coverage("wilson", 0.005, 100) <= 0.93
    assert 0.89 <= exact_coverage("wilson", 0.97, 18) <= 0.92


@pytest.mark.parametrize("total", [9, 18, 87, 300])
def test_clopper_pearson_covers_its_level_at_every_share(total):
    assert min(exact_coverage("exact", share, total) for share in np.linspace(0.005, 0.995, 199)) >= 0.95


@pytest.mark.slow
def test_the_gain_of_one_score_over_another_covers_its_level():
    """Two correlated scores of normal classes, whose true difference of AUC is known."""
    from scipy.stats import norm

    from vidmem._base.statistics import auc_gain_interval

    truth = norm.cdf(1.2 / np.sqrt(2)) - norm.cdf(0.6 / np.sqrt(2))
    stream, covered = np.random.default_rng(7), 0
    for trial in range(1000):
        shared = [stream.normal(size=(count, 1)) for count in (20, 60)]
        noise = [0.6 * common + 0.8 * stream.normal(size=(len(common), 2)) for common in shared]
        positive, negative = noise[0] + [1.2, 0.6], noise[1]
        found = auc_gain_interval(positive, negative, np.arange(20), np.arange(60), trial, 200)
        covered += found.low <= truth <= found.high
    assert 0.93 <= covered / 1000 <= 0.97
