"""A scene stands out from what an item scores with unrelated ones."""

import numpy as np
import pytest

from vidmem._tools.duplicates.neighbours import worth_a_test


@pytest.mark.parametrize(
    ("best", "background", "is_video", "scenes"),
    [
        ([0.8, 0.55], 0.1, False, [True, True]),
        ([0.8, 0.55], 0.42, False, [True, False]),
        ([0.45], 0.1, False, [False]),
        ([0.3, 0.29, 0.28], 0.1, True, [True, True]),
        ([0.3], 0.24, True, []),
        ([], 0.8, True, [True] * 100),
        ([0.6], np.nan, True, [True]),
    ],
)
def test_the_neighbours_that_are_tested_and_those_that_are_scenes(best, background, is_video, scenes):
    scores = np.array(best + [background] * 100)
    assert [one.is_scene for one in worth_a_test(scores.astype(str), scores, is_video)] == scenes
