"""Links between the near-duplicates of two blocks: pooled descriptors propose pairs, and keyframes confirm them.

A pair is skipped if its link would change nothing. So a cluster of n clips costs about n x MAX_LINKS comparisons of keyframes.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise

import numpy as np
import pandas as pd

from ...._base.logs import LOGGER, Progress
from ...._models.prompts.near_duplicates import LinkGraph
from ...search.references import ReferenceShards
from .pooling import BATCH, Block, load_keyframes

HELD_KEYFRAMES = 1_500_000
"""Keyframes of the first block in memory: 1.5 GB. The second block is read once for each such part."""
STREAMED_SEGMENTS = 8192
"""Segments of the second block in memory: at most 0.5 GB."""
CONFIRMED_AT_ONCE = 32


def link_blocks(references: ReferenceShards, first: Block, second: Block, similarity: float) -> pd.DataFrame:
    """Connect the near-duplicate clips of two blocks, or of one block if both are one object.

    Args:
        similarity: least inner product of two keyframes of near-duplicates.

    Returns:
        A row for each linked clip: its node, as in Block; root, the first node of its cluster; and n_links, as in LinkGraph.
    """
    nodes, clips = np.unique(np.r_[first.segments["node"], second.segments["node"]], return_inverse=True)
    first_clips, second_clips = np.split(clips, [len(first.segments)])
    graph = LinkGraph(len(nodes))
    progress = Progress("link", len(first.segments), "segment")
    n_compared = 0
    for held in _held_parts(first):
        progress.show(held.start)
        held_keyframes = load_keyframes(references, first.segments[held], np.float16)
        for start in range(held.start if first is second else 0, len(second.segments), STREAMED_SEGMENTS):
            streamed = slice(start, start + STREAMED_SEGMENTS)
            keyframes = load_keyframes(references, second.segments[streamed], np.float32)
            for row, proposed in _proposals(first, held, second, streamed):
                clip = first_clips[row : row + 1]
                for batch in _due_batches(graph, clip, proposed, second_clips):
                    scores = _best_scores(held_keyframes[row - held.start], [keyframes[place] for place in batch - start])
                    n_compared += len(batch)
                    if len(confirmed := batch[scores >= np.float32(similarity)]):
                        graph.link(clip[0], second_clips[confirmed])
            keyframes.clear()  # before the next ones are loaded
        held_keyframes.clear()
    roots = nodes[graph.roots(np.arange(len(nodes)))]
    links = pd.DataFrame({"node": nodes, "root": roots, "n_links": graph.n_links})[graph.n_links > 0]
    LOGGER.info("%d pairs were compared by their keyframes, and linked %d clips", n_compared, len(links))
    return links


def _held_parts(block: Block) -> list[slice]:
    _, starts = np.unique(block.segments["count"].cumsum() // HELD_KEYFRAMES, return_index=True)
    return [slice(start, stop) for start, stop in pairwise([*starts.tolist(), len(block.segments)])]


def _proposals(first: Block, held: slice, second: Block, streamed: slice) -> Iterator[tuple[int, np.ndarray]]:
    """Held segments, each with the streamed segments for which the threshold of either is reached; as rows of their blocks."""
    columns = second.vectors[streamed].astype(np.float32).T
    column_thresholds = second.segments["threshold"].to_numpy()[streamed]
    row_thresholds = first.segments["threshold"].to_numpy()
    stop = min(held.stop, streamed.stop) if first is second else held.stop
    for start in range(held.start, stop, BATCH):
        rows = slice(start, min(start + BATCH, stop))
        scores = first.vectors[rows].astype(np.float32) @ columns
        is_proposed = (scores >= row_thresholds[rows, None]) | (scores >= column_thresholds)
        for place in np.flatnonzero(is_proposed.any(axis=1)).tolist():
            row = start + place
            proposed = streamed.start + np.flatnonzero(is_proposed[place])
            yield row, proposed[proposed > row] if first is second else proposed


def _due_batches(graph: LinkGraph, clip: np.ndarray, proposed: np.ndarray, clip_of: np.ndarray) -> Iterator[np.ndarray]:
    """Batches of the proposed segments whose link to `clip`, int [1], still matters when the batch is asked for."""
    while len(proposed):
        proposed = proposed[graph.would_change(clip, clip_of[proposed])]
        if len(proposed):
            yield proposed[:CONFIRMED_AT_ONCE]
        proposed = proposed[CONFIRMED_AT_ONCE:]


def _best_scores(keyframes: np.ndarray, others: Sequence[np.ndarray]) -> np.ndarray:
    """Largest inner product between the keyframes of one segment and those of each other segment."""
    columns = keyframes.astype(np.float32).T
    return np.array([(other @ columns).max() for other in others])
