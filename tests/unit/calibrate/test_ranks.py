"""Thresholds from the ranks of real items, and the test of how many samples pass them."""

from itertools import combinations

import numpy as np
import pandas as pd
import pytest

from vidmem._calibrate.ranks import RankTest, RealScores, with_crowding
from vidmem._calibrate.sources import TYPES, Sources
from vidmem._calibrate.threshold_choice import choose_thresholds

ARENA = {(0, 1): 0.72, (1, 2): 0.7, (2, 3): 0.68, (0, 3): 0.66}


def corpus(count, close):
    """Best pairs and sources of `count` files that score 0.2 with each other, but for some pairs."""
    scores = np.full((count, count), 0.2) - np.eye(count)
    for (one, other), score in close.items():
        scores[one, other] = scores[other, one] = score
    names = np.arange(count).astype(str)
    rows = [(name, True, name, "", " ".join(names[row >= 0.4])) for name, row in zip(names, scores)]
    pairs = pd.DataFrame({"query": names, "reference": names[scores.argmax(axis=1)], "score": scores.max(axis=1)})
    return pairs, Sources(pd.DataFrame(rows, columns=[*TYPES]))


@pytest.mark.parametrize(
    ("count", "close", "in_corner", "elsewhere"),
    [
        (40, {}, 0.5, 0.5),
        (40, {(0, 1): 0.6}, 0.6, 0.6),  # one pair may be chance anywhere
        (40, {(0, 1): 0.9}, 0.9, 0.5),
        (40, ARENA, 0.72, 0.5),
        (40, ARENA | {(5, 6): 0.55}, 0.72, 0.55),
        (30, ARENA | {(5, 6): 0.7}, 0.72, 0.72),  # the corner would gain too little
        (40, {(one, one + 1): 0.7 for one in range(25)}, 0.7, 0.7),  # a narrow domain
        (40, {(one, one + 1): 0.9 for one in range(0, 10, 2)}, 0.9, 0.9),  # too many false positives
        (40, {(one, one + 1): 0.7 for one in range(39)} | {(0, 1): 0.97}, 0.97, 0.7),  # one patient under two names
        (300, {(one, one + 1): 0.8 for one in range(0, 30, 2)}, 0.8, 0.8),  # no corner covers another real item
        (200, {(0, 1): 0.6}, 0.5, 0.5),  # one in 100 may pass
    ],
)
def test_a_crowded_corner_raises_only_its_own_threshold(count, close, in_corner, elsewhere):
    real = RealScores(*corpus(count, close), None, 0.01, 0.5)
    assert [real.threshold("0"), real.threshold("39")] == pytest.approx([in_corner, elsewhere])


def test_the_closest_pair_of_a_corner_is_a_false_positive():
    pairs, sources = corpus(40, ARENA)
    thresholds = RealScores(pairs, sources, None, 0.01, 0.5).of_real_items()
    assert list(pairs.loc[pairs["score"] >= thresholds, "query"]) == ["0", "1"]


def test_sources_that_share_a_duplicate_demand_no_threshold():
    tests = pd.DataFrame([{"query": "0", "reference": "1", "verified": True, "counted": False, "duplicates": ""}])
    real = RealScores(*corpus(6, {(0, 1): 0.7}), tests, 0.01, 0.5)
    assert (real.threshold("0"), len(real.of_real_items())) == (0.5, 4)


def test_one_shared_clip_does_not_make_two_episodes_one():
    pairs, sources = corpus(20, {(one, one + 10): 0.7 for one in range(10)})
    episodes = Sources(sources.table.assign(training_source=["a"] * 10 + ["b"] * 10))
    tests = pd.DataFrame([{"query": "0", "reference": "10", "verified": True, "counted": False, "duplicates": ""}])
    assert RealScores(pairs, episodes, tests, 0.01, 0.5).threshold("a") == pytest.approx(0.7)


def test_a_corner_does_not_raise_the_calibrated_threshold():
    pairs, sources = corpus(120, ARENA)
    scores = pairs.set_axis(["clip_id", "match", "value"], axis=1).assign(metric="gsscd", normalisation="raw", kind="held-out")
    found = [choose_thresholds(table, 0.01)["gsscd"] for table in (scores, with_crowding(scores, sources, None, 0.01))]
    assert [one["threshold"] for one in found] == pytest.approx([0.72, 0.5])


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
