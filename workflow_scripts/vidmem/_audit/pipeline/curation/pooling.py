"""One descriptor for each clip, and the similarity above which it proposes other clips as its near-duplicates.

A long clip is cut into segments, each with a descriptor of its own, so that a trimmed duplicate still resembles one of them.
"""

from __future__ import annotations

import heapq
import math
from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

import numpy as np
import pandas as pd

from ...._base.seeding import seed_of
from ...._base.store import load_table, stacked
from ...._models.prompts.near_duplicates import why_left_out
from ...search.faiss_index import shards_and_rows, vector_ids
from ...search.references import ReferenceShards

SEGMENT_KEYFRAMES = 32
"""Most keyframes that one descriptor pools. A trimmed duplicate would not resemble the mean of a long clip."""
SAMPLE_CLIPS = 16384
"""Random clips that stand for the corpus, to tell how many clips are similar to each one."""
PROPOSALS = 2000
"""About the most clips that one clip proposes. This bounds the work where many clips look alike without being duplicates."""
LOWEST_THRESHOLD = 0.3
"""As a fraction of the similarity that keyframes must reach."""
HIGHEST_THRESHOLD = 0.95
"""Two versions of a video propose each other, even if each has thousands of exact copies."""
ROUNDING = 1e-3
"""Largest error of a product of unit vectors in float16. A clip must still reach the copies that set its threshold."""
CENTRING = 0.9
"""Fraction of the corpus' mean that is subtracted. The rest keeps a direction for clips that equal the mean."""
BATCH = 1024


class Sample(NamedTuple):
    """Random clips of a corpus.

    Attributes:
        means: mean keyframe descriptor of one segment of each, float32 [m, d].
        n_clips: number of the clips that they were drawn from.
    """

    means: np.ndarray
    n_clips: int


class Block(NamedTuple):
    """The segments of some clips, in the order of the shards.

    Attributes:
        vectors: their pooled descriptors, float16 [n, d], unit norm.
        segments: a row for each. `node` is the shard and row of its clip; see vector_ids. `first` and `count` are its rows
            among the shard's keyframes. `threshold` is the least similarity of the segments that it proposes.
    """

    vectors: np.ndarray
    segments: pd.DataFrame


def draw_sample(references: ReferenceShards, min_information: float) -> Sample:
    """Draw clips of the graph of near-duplicates by the hash of their ids, and so regardless of the shards."""
    drawn: list[tuple[int, int, int]] = []
    n_clips = 0
    for shard in range(len(references)):
        clips = _clips_in_graph(references, shard, min_information)
        n_clips += len(clips)
        seeded = [(seed_of("curation", 0, clip_id), shard, row) for row, clip_id in clips.items()]
        drawn = heapq.nsmallest(SAMPLE_CLIPS, drawn + seeded)

    means: dict[tuple[int, int], np.ndarray] = {}
    for shard, own in pd.DataFrame(drawn, columns=["seed", "shard", "row"]).groupby("shard"):
        clips = references.shard(shard).clips["clip_id"].iloc[own["row"]]
        means |= {(shard, row): mean for row, _, _, mean in _segments(references, shard, clips)}
    ordered = [means[shard, row] for _, shard, row in drawn if (shard, row) in means]
    return Sample(np.array(ordered, np.float32).reshape(-1, references.array(0).shape[1]), n_clips)


def pool_block(
    references: ReferenceShards, sample: Sample, block: int, blocks: int, similarity: float, min_information: float
) -> Block:
    """Pool the clips of one of `blocks` equal parts of a corpus. A block may begin and end inside a shard.

    Args:
        similarity, min_information: see near_duplicate_clusters.
    """
    # A mean of keyframes amplifies what all clips share, such as a watermark.
    centre = CENTRING * sample.means.sum(axis=0) / max(len(sample.means), 1)
    background = _unit(sample.means - centre)
    shards = len(references)
    vectors = []
    tables = []
    for shard in range(block * shards // blocks, math.ceil((block + 1) * shards / blocks)):
        clips = _clips_in_graph(references, shard, min_information)
        block_of = (shard * blocks + np.arange(len(clips)) * blocks // max(len(clips), 1)) // shards
        found = list(_segments(references, shard, clips[block_of == block]))
        rows, first, count = np.array([segment[:3] for segment in found], np.int64).reshape(-1, 3).T
        pooled = _unit(np.array([mean for *_, mean in found], np.float32).reshape(-1, len(centre)) - centre)
        thresholds = _crowding(pooled, background, sample.n_clips).clip(LOWEST_THRESHOLD * similarity, HIGHEST_THRESHOLD)
        vectors.append(pooled.astype(np.float16))
        tables.append(pd.DataFrame({"node": vector_ids(shard, rows), "first": first, "count": count, "threshold": thresholds}))
    return Block(np.concatenate(vectors), stacked(tables))


def load_keyframes(references: ReferenceShards, segments: pd.DataFrame, dtype: type) -> list[np.ndarray]:
    """Descriptors of the keyframes of consecutive segments of a block, each [count, d], in memory."""
    keyframes: list[np.ndarray] = []
    for shard, own in segments.groupby(shards_and_rows(segments["node"].to_numpy())[0]):
        starts = own["first"].to_numpy()
        stops = starts + own["count"].to_numpy()
        lowest = int(starts.min())
        mapped = np.asarray(references.array(shard)[lowest : int(stops.max())])
        keyframes += [mapped[start:stop].astype(dtype) for start, stop in zip(starts - lowest, stops - lowest)]
    return keyframes


def _clips_in_graph(references: ReferenceShards, shard: int, min_information: float) -> pd.Series:
    """Clip ids by their row in the shard's clip table."""
    clips = load_table(references.files[shard][0], ["clip_id", "split", "information", "status", "reason"])
    return clips["clip_id"][why_left_out(clips, min_information) == ""]


def _segments(references: ReferenceShards, shard: int, clips: pd.Series) -> Iterator[tuple[int, int, int, np.ndarray]]:
    """Row of the clip, first keyframe, number of keyframes and their mean for each segment that is not all plain."""
    features = references.shard(shard)
    for row, clip_id in clips.items():
        _, first, last = features.spans.get(clip_id, (0, 0, 0))
        count = math.ceil((last - first) / SEGMENT_KEYFRAMES) or 1
        for start, stop in pairwise(first + (last - first) * number // count for number in range(count + 1)):
            keyframes = np.asarray(features.arrays[0][start:stop], np.float32)
            if n_shown := int(keyframes.any(axis=1).sum()):  # the descriptor of a plain frame is zero
                yield row, start, stop - start, keyframes.sum(axis=0) / n_shown


def _unit(vectors: np.ndarray) -> np.ndarray:
    return vectors / np.maximum(np.linalg.norm(vectors, axis=1, keepdims=True), 1e-12)


def _crowding(vectors: np.ndarray, background: np.ndarray, n_clips: int) -> np.ndarray:
    """For each vector, the similarity that about PROPOSALS clips of the corpus reach, as the sample suggests; float32 [n]."""
    levels = np.full(len(vectors), -1, np.float32)
    rank = math.ceil(PROPOSALS * len(background) / max(n_clips, 1))
    if rank < len(background):
        for start in range(0, len(vectors), BATCH):
            scores = vectors[start : start + BATCH] @ background.T
            scores.partition(-rank, axis=1)
            levels[start : start + BATCH] = scores[:, -rank] - ROUNDING
    return levels
