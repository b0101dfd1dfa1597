"""Trained FAISS indexes of every kind give the matches of the exact search."""

from __future__ import annotations

import numpy as np
import pytest

from built_indexes import brute, built
from vidmem._audit.extract.descriptors import normalise
from vidmem._audit.search.faiss_index import (
    rescored,
    search_index,
    shards_and_rows,
)

FACTORIES = ["Flat", "IVF8,Flat", "OPQ8,IVF8,PQ8x4", "SQ8", "OPQ8,PQ8x4", "IVF8_HNSW4,SQfp16", "IVF8,PQ8x4", "RR16,IVF8,PQ8x4"]


@pytest.mark.parametrize("factory", FACTORIES)
def test_an_index_looked_through_whole_is_exact_after_rescoring(stream, tmp_path, factory):
    vectors = normalise(stream.normal(size=(600, 16))).astype(np.float16).astype(np.float32)
    queries = normalise(stream.normal(size=(20, 16)))
    index, arrays = built(tmp_path / "i", vectors, factory, parameters="nprobe=8" if "IVF" in factory else "")
    found = rescored(queries, search_index(index, queries, 200, batch=7), arrays.__getitem__)
    scores, rows = brute(queries, vectors, 5)
    shards, places = shards_and_rows(found.rows[:, :5])
    assert np.array_equal(np.array([0, 200, 400])[shards] + places, rows)
    assert np.allclose(found.scores[:, :5], scores, atol=1e-6)
