"""FAISS indexes of a few vectors, and the exact search that they are compared with."""

from __future__ import annotations

import shutil

import numpy as np

from vidmem._audit.search.faiss_index import (
    add_vectors,
    merge_indexes,
    open_for_search,
    open_index,
    save_index,
    train_index,
    vector_ids,
)


def brute(queries, references, k):
    products = queries.astype(np.float64) @ references.astype(np.float64).T
    rows = np.argsort(-products, axis=1, kind="stable")[:, :k]
    return np.take_along_axis(products, rows, axis=1), rows


def built(folder, vectors, factory, shards=3, parameters=""):
    """An index made as the workflow makes it: trained, filled by shard from disk, merged, opened elsewhere."""
    folder.mkdir()
    save_index(folder / "trained", train_index(vectors.shape[1], factory, vectors, parameters))
    parts, cuts = [], np.array_split(np.arange(len(vectors)), shards)
    for shard, rows in enumerate(cuts):
        index = open_index(folder / "trained")
        add_vectors(index, vectors[rows], vector_ids(shard, np.arange(len(rows))))
        parts.append(folder / f"{shard}.part")
        save_index(parts[-1], index)
    count = merge_indexes(open_index(folder / "trained", parameters), parts, folder / "x.faiss")
    assert count == len(vectors)
    assert sorted(path.name for path in folder.iterdir() if path not in parts) == ["trained", "x.faiss", "x.lists"]
    moved = folder.with_name(folder.name + "-moved")
    shutil.move(folder, moved)
    return open_for_search(moved / "x.faiss", parameters), [vectors[rows].astype(np.float16) for rows in cuts]
