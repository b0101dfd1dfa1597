"""The test that the samples of a checkpoint come closer to the training data than real items do."""

from itertools import combinations

import numpy as np
import pandas as pd
import pytest

from vidmem._audit.decide.checkpoints import Checkpoint, TrainingRun, p_of_closer, real_similarities


@pytest.mark.parametrize("seed", range(5))
def test_the_p_value_is_the_share_of_all_orders_that_are_as_extreme(seed):
    values = np.random.default_rng(seed).random(11)
    ranks = values.argsort().argsort()
    as_extreme = [sum(drawn) >= ranks[:3].sum() for drawn in combinations(ranks, 3)]
    assert p_of_closer(values[:3], values[3:], 0.05) == pytest.approx(np.mean(as_extreme), rel=1e-5)


def test_two_sources_that_are_nearest_to_each_other_count_once():
    real = pd.DataFrame({"own_source": list("abc"), "training_source": list("baa"), "score": [0.4, 0.4, 0.1]})
    assert sorted(real_similarities(real)) == [0.1, 0.4]
    assert not len(real_similarities(real[:0]))


def test_many_checkpoints_do_not_raise_the_false_positive_rate():
    random = np.random.default_rng(0)
    runs = []
    for p_values in random.random((1000, 20)):
        checkpoints = [Checkpoint(step, None, 3, 3, 0, 0, 0, 0, 0.2, 0.2, p) for step, p in enumerate(p_values, 1)]
        runs.append(TrainingRun(checkpoints, 0.05, False))
    assert np.mean([any(map(run.is_significant, run.checkpoints)) for run in runs]) > 0.5
    assert np.mean([bool(run.closer) for run in runs]) == pytest.approx(0.05, abs=0.02)  # three standard errors


def test_counting_mutual_neighbours_once_does_not_lower_the_baseline():
    points = np.random.default_rng(0).normal(size=(300, 16))
    points /= np.linalg.norm(points, axis=1, keepdims=True)
    scores = points @ points.T - 2 * np.eye(300)
    real = pd.DataFrame({"own_source": range(300), "training_source": scores.argmax(axis=1), "score": scores.max(axis=1)})
    baseline = real_similarities(real)
    assert len(baseline) < 250
    assert np.mean(baseline > real["score"].median()) == pytest.approx(0.5, abs=0.01)
