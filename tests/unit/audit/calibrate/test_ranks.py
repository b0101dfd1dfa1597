"""The test of how many samples pass a threshold that real items have set."""

from itertools import combinations

import numpy as np
import pytest

from vidmem._audit.calibrate.ranks import RankTest


@pytest.mark.parametrize("n_above", [0, 2])
def test_the_rank_test_counts_the_orders_of_the_scores(n_above):
    """Seven real items take some of twelve ranks, and five samples the others."""
    passing = np.array([ranks[n_above] - n_above for ranks in combinations(range(12), 7)])
    test = RankTest(n_above, 7, True)
    assert [test.p(count, 5) for count in range(6)] == pytest.approx([(passing >= count).mean() for count in range(6)])
    assert test.false_positive_rate == pytest.approx(passing.mean() / 5)


def test_the_training_set_baseline_keeps_its_rate_and_its_level():
    stream, test, counts = np.random.default_rng(0), RankTest(0, 20, False), []
    for _ in range(2000):
        vectors = stream.normal(size=(60, 16))
        vectors /= np.linalg.norm(vectors, axis=1, keepdims=True)
        scores = vectors @ vectors[:20].T
        counts.append((scores[20:].max(axis=1) > np.triu(scores[:20], 1).max()).sum())
    significant = min(count for count in range(41) if test.p(count, 40) < 0.05)
    assert np.mean(counts) / 40 == pytest.approx(test.false_positive_rate, abs=0.01)
    assert 0.02 < np.mean(np.array(counts) >= significant) < 0.06
