"""Near-duplicate clusters of the clips of a corpus, by their descriptors.

Special cases:
    * Two training items are linked if any two of their frames reach `curation.similarity`. Held-out items take no part.
    * Items below `curation.min_information` are left out and marked, because one nearly black video would link unrelated
      clusters.
    * The order `duplicates` counts the direct links of a video, so a chain of look-alikes does not outrank real duplicates.
      From 100 links on, it goes by the size of the cluster. A caption counts with its most duplicated video.
    * An approximate index, or the shortcut for a large corpus, can split a cluster, but never joins two. The log of
      `cluster_corpus` warns if one cluster holds 5 % of a large corpus.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

from ..._base.clip_table import REFERENCE_SPLITS, is_usable
from ..._base.identity import video_of
from ..._base.machine.faults import raise_if_machine_fault
from ...errors import VidmemError

if TYPE_CHECKING:
    import faiss

EDGES = 2**14  # pairs of frames whose stored descriptors are compared at once
MAX_LINKS = 100
"""The direct links of a clip are counted up to here, so that a large cluster does not cost the square of its size."""


class LinkGraph:
    """The clusters of the clips 0 to size - 1, and each clip's number of direct links, `n_links`, up to MAX_LINKS."""

    def __init__(self, size: int) -> None:
        self._parents = np.arange(size)
        self._partners = np.zeros((size, MAX_LINKS), np.int32)  # counted from 1, since untouched zeros take no memory
        self.n_links = np.zeros(size, np.int64)

    def roots(self, members: np.ndarray) -> np.ndarray:
        """The smallest number in each member's cluster."""
        found = self._parents[members]
        while ((above := self._parents[found]) != found).any():
            self._parents[found] = self._parents[above]
            found = above
        self._parents[members] = found
        return found

    def would_change(self, clips: np.ndarray, others: np.ndarray) -> np.ndarray:
        """Whether a link between each pair may change a cluster or a count. The arguments are broadcast."""
        is_counted = np.minimum(self.n_links[clips], self.n_links[others]) < MAX_LINKS
        return (clips != others) & (is_counted | (self.roots(clips) != self.roots(others)))

    def are_linked(self, clips: np.ndarray, others: np.ndarray) -> np.ndarray:
        """Whether a link between each pair has been counted, for either clip. The arguments are broadcast."""
        return ((self._partners[clips] == others[:, None] + 1) | (self._partners[others] == clips[:, None] + 1)).any(axis=1)

    def link(self, clip: int, others: np.ndarray) -> None:
        """Record that a clip is a near-duplicate of some others. A repeated link counts once."""
        roots = self.roots(np.append(others, clip))
        self._parents[roots] = roots.min()

        new = np.unique(others[~self.are_linked(np.array([clip]), others)])
        counted = new[: MAX_LINKS - self.n_links[clip]]
        self._partners[clip, self.n_links[clip] + np.arange(len(counted))] = counted + 1
        self.n_links[clip] += len(counted)
        counting = new[self.n_links[new] < MAX_LINKS]
        self._partners[counting, self.n_links[counting]] = clip + 1
        self.n_links[counting] += 1


def count_duplicates(n_links: np.ndarray, n_others: np.ndarray) -> np.ndarray:
    """The near-duplicates of each clip itself, without the look-alikes that only a chain leads to.

    Args:
        n_links: its direct links. From MAX_LINKS on, its whole cluster counts.
        n_others: the other videos in its cluster. They bound the count, because links may lead to windows of one video.
    """
    return np.where(n_links < MAX_LINKS, np.minimum(n_links, n_others), n_others)


def near_duplicate_clusters(
    clips: pd.DataFrame,
    index: faiss.Index,
    rows: Sequence[str] | np.ndarray,
    ids: np.ndarray,
    blocks: Iterable[np.ndarray],
    stored: Callable[[np.ndarray], np.ndarray],
    similarity: float,
    min_information: float = 0.0,
    batch: int = 1024,
) -> pd.DataFrame:
    """Clusters of near-duplicate training clips: connected components of a graph whose nodes are clips.

    Two clips are connected if any frame of one and any frame of the other reach the similarity, as in GSSCD. Clips with little
    information are not in the graph: dark frames resemble each other, and would chain many clips.

    With an approximate index a cluster may fall apart, because a search misses pairs. But clips are never connected wrongly:
    the stored descriptors decide about every pair that the index finds.

    Args:
        clips: clip table of the corpus.
        index: FAISS inner-product index of the descriptors of all frames of the training clips.
        rows: clip id of every frame in the index.
        ids: number of every frame in the index, int64, ascending.
        blocks: descriptors of these frames in this order, in blocks of float [n, d], unit norm.
        stored: function from numbers of frames to their stored descriptors, float [m, d].
        similarity: least inner product of two frames of near-duplicates.
        min_information: clips with less information (bits, as in the clip table) are not in the graph.
        batch: frames looked up at once.

    Returns:
        One row a clip, with the columns:
        - clip_id.
        - cluster: smallest clip id of its component; its own id if it is not in the graph.
        - n_near_duplicate_clips: other videos in its component; missing if it is not in the graph.
        - n_links: clips that it is connected to directly, up to MAX_LINKS.
        - cluster_reason: why it is not in the graph; '' if it is.

    Raises:
        VidmemError: the index does not fit its rows or the frames, or it cannot search a range.
    """
    if index.ntotal != len(rows):
        raise VidmemError(f"{index.ntotal} rows as in the index", len(rows), "near_duplicate_clusters", "build it again")
    reasons = why_left_out(clips, min_information)
    nodes = np.sort(clips.loc[reasons == "", "clip_id"].to_numpy(dtype=object))
    owners = pd.Index(nodes).get_indexer(np.asarray(rows, dtype=object))
    graph, seen = LinkGraph(len(nodes)), 0
    for vectors in blocks:
        for first in range(0, len(vectors), batch):
            part = vectors[first : first + batch]
            _connect(index, part, owners[seen : seen + len(part)], owners, ids, stored, similarity, graph)
            seen += len(part)
    if seen != len(rows):
        raise VidmemError(f"{len(rows)} frames as in the index", seen, "near_duplicate_clusters", "build it again")
    return _cluster_table(clips, reasons, nodes, graph)


def why_left_out(clips: pd.DataFrame, min_information: float) -> pd.Series:
    """Why each clip is not in the graph; '' for those that are."""
    reasons = pd.Series("", index=clips.index, dtype=object)
    low = clips["information"] < min_information
    reasons[low] = [f"information {value:.2f} below {min_information:g} bits" for value in clips["information"][low]]
    if np.isinf(min_information):  # see curation_in_force
        reasons[:] = "the descriptor lacks SSCD's scale, and curation.similarity states none for it"
    reasons[~clips["split"].isin(REFERENCE_SPLITS)] = "not a training clip"
    lost = ~is_usable(clips)
    reasons[lost] = clips["status"][lost] + ": " + clips["reason"][lost]
    return reasons


def _connect(
    index: faiss.Index, vectors: np.ndarray, queries: np.ndarray, owners: np.ndarray, ids: np.ndarray,
    stored: Callable[[np.ndarray], np.ndarray], similarity: float, graph: LinkGraph,
) -> None:  # fmt: skip
    """Link the clips that the frames of a batch connect.

    Args:
        vectors: descriptors of the frames of the batch, [n, d].
        queries: node of every frame of the batch, [n]; -1 for a clip that is not in the graph.
        owners: node of every frame in the index; -1 for a clip that is not in the graph.
        graph: the links of the nodes so far.
    """
    mine = queries >= 0
    if not mine.any():
        return
    # FAISS returns frames strictly above the radius, but a frame exactly at the similarity counts, too.
    radius = float(np.nextafter(np.float32(similarity), np.float32(-1)))
    try:
        limits, _, hits = index.range_search(np.ascontiguousarray(vectors[mine], dtype=np.float32), radius)
    except RuntimeError as error:
        raise_if_machine_fault(error)
        found = str(error).split("\n")[0][:120]
        raise VidmemError("an index that can search a range", found, "search.index", "use Flat") from error
    asked = np.repeat(np.flatnonzero(mine), np.diff(limits.astype(np.int64)))
    steps = -(-len(hits) // EDGES)
    for step in range(steps):  # each takes hits of all frames, so that the first connects most of a large cluster
        frames, found = asked[step::steps], hits[step::steps]
        clips, others = queries[frames], owners[np.searchsorted(ids, found)]
        due = np.flatnonzero((others >= 0) & graph.would_change(clips, others))
        due = due[~graph.are_linked(clips[due], others[due])]
        if len(due):
            scores = np.einsum("nd,nd->n", vectors[frames[due]].astype(np.float32), stored(found[due]).astype(np.float32))
            confirmed = due[scores >= np.float32(similarity)]
            clips, others = clips[confirmed], others[confirmed]
            for clip in np.unique(clips):
                graph.link(clip, others[clips == clip])


def _cluster_table(clips: pd.DataFrame, reasons: pd.Series, nodes: np.ndarray, graph: LinkGraph) -> pd.DataFrame:
    labels = graph.roots(np.arange(len(nodes)))
    place = pd.Index(nodes).get_indexer(clips["clip_id"].to_numpy(dtype=object))
    inside = place >= 0
    names = np.array(clips["clip_id"], dtype=object)
    names[inside] = nodes[labels[place[inside]]]
    table = pd.DataFrame({"clip_id": clips["clip_id"].to_numpy(), "cluster": names})
    videos = pd.DataFrame({"label": labels, "video": [video_of(node) for node in nodes]}).drop_duplicates()
    sizes = np.bincount(videos["label"].to_numpy(dtype=np.int64), minlength=len(nodes))
    others = np.full(len(clips), np.nan)
    others[inside] = sizes[labels[place[inside]]] - 1
    return table.assign(
        n_near_duplicate_clips=pd.array(others, dtype="Int64"),
        cluster_reason=reasons.to_numpy(),
        n_links=np.append(graph.n_links, 0)[place],
    )
