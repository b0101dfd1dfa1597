"""Neither the result nor the memory of a search depends on how many queries there are."""

import tracemalloc

import numpy as np
import pytest

from vidmem._audit.search import exact


@pytest.mark.parametrize("n_queries", [0, 1, 7, 14, 30])
def test_groups_of_queries_give_what_all_pairs_do(n_queries, monkeypatch):
    for name, value in {"QUERIES_AT_ONCE": 7, "MAX_HELD_SCORES": 20, "CLIP_TILE": 3}.items():
        monkeypatch.setattr(exact, name, value)
    random = np.random.default_rng(n_queries)
    clips = [random.integers(-2, 3, (length, 4)).astype(np.float16) for length in random.integers(1, 5, 40)]
    counts = np.array([*map(len, clips)])
    blocks = [(np.concatenate(clips[part]), counts[part]) for part in (slice(25), slice(25, None))]
    found = exact.search_clips(np.concatenate(clips)[: counts[:n_queries].sum()], counts[:n_queries], blocks, 5)
    scores = np.array([[(one @ other.T).max() for other in clips] for one in clips])[:n_queries]
    np.testing.assert_array_equal(found.rows, np.argsort(-scores, kind="stable")[:, :5])


def test_the_scores_of_all_pairs_are_never_held():
    vectors = np.random.default_rng(0).normal(size=(6000, 4)).astype(np.float32)
    counts = np.ones(len(vectors), int)
    tracemalloc.start()
    exact.search_clips(vectors, counts, [(vectors, counts)], 5)
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 4 * len(vectors) ** 2
