"""Clusters of near-duplicates, from the links of all tiles."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from pathlib import Path

import numpy as np
import pandas as pd

from ...._base.identity import video_of
from ...._base.logs import LOGGER
from ...._base.store import load_table
from ...._base.table_parts import StoredParts
from ...._models.prompts.caption_ranks import most_by_caption
from ...._models.prompts.near_duplicates import count_duplicates, why_left_out
from ...search.faiss_index import shards_and_rows

CHAINED_FRACTION = 0.05
"""A cluster with this fraction of a large corpus is more likely a chain of look-alikes than the copies of one video."""


class Clusters:
    """The connected components of a corpus, in 28 bytes a clip and one name for each cluster of several clips.

    Args:
        shards: files of the clip tables.
        links: tables of link_blocks.
    """

    def __init__(self, shards: Sequence[Path | str], links: Iterable[pd.DataFrame]) -> None:
        self._shards = shards
        self._starts = np.cumsum([0, *(StoredParts(path).n_rows for path in shards)])
        n_clips = int(self._starts[-1])
        self._labels = np.arange(n_clips)
        self._n_links = np.zeros(n_clips, np.int32)
        for table in links:
            self._n_links[self._places_of(table["node"])] += table["n_links"].to_numpy()
            self._join(self._labels_of(table["node"]), self._labels_of(table["root"]))
        self._names = np.full(n_clips, "", object)
        self._n_videos = np.zeros(n_clips, np.int64)
        is_shared = np.bincount(self._labels) > 1
        for path, labels in zip(shards, np.split(self._labels, self._starts[1:-1]), strict=True):
            self._add_members(load_table(path, ["clip_id"])["clip_id"][is_shared[labels]].tolist(), labels[is_shared[labels]])

        largest = self._n_videos.max(initial=0)
        LOGGER.info("%d videos in %d clusters; the largest has %d", self._n_videos.sum(), is_shared.sum(), largest)
        if largest > CHAINED_FRACTION * n_clips:
            LOGGER.warning("One cluster has %d of %d clips. If they differ, raise curation.similarity.", largest, n_clips)

    def of(self, clips: pd.DataFrame, min_information: float) -> pd.DataFrame:
        """The columns cluster, n_near_duplicate_clips and cluster_reason of near_duplicate_clusters, for clips with a node."""
        labels = self._labels_of(clips["node"])
        reasons = why_left_out(clips, min_information)
        others = pd.Series(np.maximum(self._n_videos[labels] - 1, 0), index=clips.index, dtype="Int64")
        return pd.DataFrame(
            {
                "cluster": clips["clip_id"].where(self._n_videos[labels] == 0, self._names[labels]),
                "n_near_duplicate_clips": others.where(reasons == ""),
                "cluster_reason": reasons.astype("str"),
            }
        )

    def duplicates_by_caption(self) -> pd.Series:
        """The near-duplicates of each caption's most duplicated video, if it has any; see most_by_caption."""
        parts = []
        for path, start, stop in zip(self._shards, self._starts[:-1], self._starts[1:], strict=True):
            others = count_duplicates(self._n_links[start:stop], self._n_videos[self._labels[start:stop]] - 1)
            parts.append(most_by_caption(load_table(path, ["caption"])["caption"][others > 0], others[others > 0]))
        return pd.concat(parts).groupby(level=0).max()

    def _places_of(self, nodes: pd.Series) -> np.ndarray:
        shards, rows = shards_and_rows(nodes.to_numpy())
        return self._starts[shards] + rows

    def _labels_of(self, nodes: pd.Series) -> np.ndarray:
        return self._labels[self._places_of(nodes)]

    def _join(self, first: np.ndarray, second: np.ndarray) -> None:
        from scipy.sparse import coo_matrix
        from scipy.sparse.csgraph import connected_components

        if (first != second).any():
            graph = coo_matrix((np.ones(len(first)), (first, second)), shape=(len(self._labels),) * 2)
            self._labels = connected_components(graph, directed=False)[1][self._labels]

    def _add_members(self, clip_ids: list[str], labels: np.ndarray) -> None:
        """Take the clips of one shard, which holds all windows of its videos."""
        for label, clip_id in zip(labels.tolist(), clip_ids):
            self._names[label] = min(self._names[label] or clip_id, clip_id)
        for label, _ in set(zip(labels.tolist(), map(video_of, clip_ids))):
            self._n_videos[label] += 1
