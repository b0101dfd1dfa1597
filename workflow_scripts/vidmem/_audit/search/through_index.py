"""Find the candidates of query clips through a FAISS index."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

from ..._metrics.motion_rule import MotionRule
from ..extract.clip_features import ClipFeatures
from .exact import TopK
from .exact_motion import MotionBlock, windows_of
from .faiss_index import rescored, search_index, shards_and_rows
from .matches import SPARE
from .references import Candidates, ReferenceShards, no_candidates

if TYPE_CHECKING:
    import faiss


def content_candidates(
    index: faiss.Index, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, search: dict, top: int,
    batch: int = 256,
) -> Candidates:  # fmt: skip
    """Candidates of query clips by GSSCD through an index, ranked by the exact inner products of their frames.

    Args:
        names: clip ids of the query clips.
        search: section `search` of the configuration; `candidates` of it is the number of vectors found for each frame.
        top: matches wanted for each query clip; a few more candidates are kept.
        batch: query clips searched at once.
    """
    parts = []
    for first in range(0, len(names), batch):
        vectors, counts = queries.select(names[first : first + batch])
        found = rescored(vectors, search_index(index, vectors, search["candidates"]), references.array)
        parts.append(best_clips(found, counts, references, top + SPARE))
    return _under_each_other(parts, top + SPARE)


def motion_candidates(
    index: faiss.Index, queries: MotionBlock, references: ReferenceShards, rule: MotionRule, search: dict
) -> Candidates:
    """Candidates of query clips by OFS-k through an index of windows on a coarser grid, ranked by the score of the index.

    Args:
        queries: query clips, on the grid of the index.
        search: section `search` of the configuration; `candidates` of it is the number of windows found for each window.
    """
    windows = windows_of(queries, rule.k)
    found = search_index(index, windows.vectors, search["candidates"])
    counts = np.bincount(windows.owners, minlength=len(queries.clip_ids))
    return best_clips(found, counts, references, search["candidates"])


def best_clips(found: TopK, counts: np.ndarray, references: ReferenceShards, k: int) -> Candidates:
    """The best reference clips of every query clip, from the vectors that were found for its frames or windows.

    Args:
        found: scores and identities of vectors, each [sum(counts), candidates].
        counts: frames or windows of each query clip.
        k: reference clips kept for each query clip.
    """
    shards, rows = shards_and_rows(found.rows)
    names = np.full(found.rows.shape, "", dtype=object)
    for shard in np.unique(shards[shards >= 0]):
        here = shards == shard
        names[here] = references.owners(int(shard))[rows[here]]
    asked = np.repeat(np.arange(len(counts)), counts)
    table = pd.DataFrame({"query": np.repeat(asked, found.rows.shape[1]), "name": names.ravel(), "score": found.scores.ravel()})
    best = table[table["name"] != ""].groupby(["query", "name"], sort=True)["score"].max().reset_index()
    best = best.sort_values(["query", "score", "name"], ascending=[True, False, True]).groupby("query").head(k)
    place = best.groupby("query").cumcount().to_numpy()
    answer = no_candidates(len(counts), k)
    wide = answer.names.astype(f"U{max([1, *best['name'].str.len()])}")
    answer.scores[best["query"], place], wide[best["query"], place] = best["score"], best["name"]
    return Candidates(answer.scores, wide)


def _under_each_other(parts: list[Candidates], k: int) -> Candidates:
    return Candidates(*(np.concatenate(values) for values in zip(*parts))) if parts else no_candidates(0, k)
