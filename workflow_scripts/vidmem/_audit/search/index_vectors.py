"""The vectors that a FAISS index holds, descriptors or flow windows, and the samples on which it is trained.

Special cases:
    * An index serves only the metrics that decide the answer. Unfiltered motion and VSSCD are always scanned exactly.
    * An index of motion holds windows of `k` flow fields, divided by √k. For `ofs_k` these are means over `search.motion_grid`
      cells, and its candidates are scored on the stored flows.
    * For `cofs`, the best 32 candidates are scored by whole segments, while the certificate measures windows.
    * If the natural motion filter leaves no query of the certificate a match, the recall is unknown, and motion is scanned
      exactly.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from ..._base.seeding import seed_of
from ..._metrics.background import GRID
from ..._metrics.motion_rule import MotionRule
from ..extract.clip_features import ClipFeatures, reference_rows
from .exact_motion import windows_of
from .faiss_index import sample_ids, shards_and_rows, vector_ids
from .motion_matches import motion_blocks
from .references import ReferenceShards


def content_vectors(
    features: ClipFeatures, clip_ids: Sequence[str], number: int, block: int
) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Descriptors of some clips of one shard, and their identities, at most `block` at a time.

    Args:
        features: features of the shard.
        number: number of the shard in the corpus.
    """
    rows = reference_rows(features, clip_ids)
    for first in range(0, len(rows), block):
        taken = rows[first : first + block]
        yield np.asarray(features.arrays[0][taken]), vector_ids(number, taken)


def indexed_frames(references: ReferenceShards) -> tuple[np.ndarray, np.ndarray]:
    """All frames of the references: the clip id of each, object [n], and its identity in an index, int64 [n], ascending."""
    owners, ids = [], []
    for number in range(len(references)):
        rows = reference_rows(references.shard(number), references.names(number))
        owners.append(references.owners(number)[rows])
        ids.append(vector_ids(number, rows))
    return np.concatenate(owners), np.concatenate(ids)


def frame_blocks(references: ReferenceShards, block: int) -> Iterator[np.ndarray]:
    """Descriptors of the frames of indexed_frames, in the order of that list, at most `block` at a time: float [m, d]."""
    for number in range(len(references)):
        for vectors, _ in content_vectors(references.shard(number), references.names(number), number, block):
            yield vectors


def stored_vectors(references: ReferenceShards, ids: np.ndarray) -> np.ndarray:
    """Stored descriptors that have some identities, float32 [n, d]."""
    shards, rows = shards_and_rows(ids)
    vectors = np.zeros((len(ids), references.array(0).shape[1]), np.float32)
    for shard in np.unique(shards):
        here = shards == shard
        vectors[here] = references.array(int(shard))[rows[here]]
    return vectors


def index_grid(rule: MotionRule | None, search: dict) -> int:
    """Side of the grid of the windows in an index of motion. Fields that are whitened or encoded are pooled already.

    Args:
        rule: the rule of motion; None for an index of content.
        search: section `search` of the configuration.
    """
    return search["motion_grid"] if rule is None or not rule.pools_flows else GRID


def window_dimension(rule: MotionRule, grid: int) -> int:
    """Length of the vectors in an index of motion. A metric's encoder may give any length, so it is tried on one window."""
    return rule.fields(np.zeros((rule.k, 2, grid, grid), np.float32)).size


def indexed_kind(rule: MotionRule | None) -> str:
    """Kind of the features that an index holds; see vidmem._base.shards.LISTED.

    Args:
        rule: the rule of motion; None for an index of content.
    """
    return "content" if rule is None else rule.features


def motion_vectors(
    features: ClipFeatures, clip_ids: Sequence[str], number: int, rule: MotionRule, grid: int
) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Flow windows of some clips of one shard, and their identities, which state the shard and a row of their clip.

    Args:
        features: features of the shard.
        number: number of the shard in the corpus.
        grid: side of the grid that is searched on.
    """
    for block in motion_blocks(features, clip_ids, rule, grid):
        windows = windows_of(block, rule.k)
        first = np.array([features.spans.get(name, (0, 0, 0))[1] for name in block.clip_ids], np.int64)
        yield windows.vectors, vector_ids(number, first[windows.owners] + windows.places)


def content_sample(references: ReferenceShards, most: int, seed: int) -> np.ndarray:
    """Descriptors that an index is trained on, float32 [n, d]. The sample does not depend on how the corpus is cut into shards.

    Args:
        most: largest size of the sample.
    """
    return stored_vectors(references, sample_ids((_frames_of(references, n, seed) for n in range(len(references))), most))


def _frames_of(references: ReferenceShards, number: int, seed: int) -> tuple[np.ndarray, np.ndarray]:
    """For each frame of the references of a shard, an integer made of its clip and its place in the clip, and its identity."""
    features, names = references.shard(number), references.names(number)
    spans = sorted((*features.spans[name][1:], name) for name in names)  # in the order of reference_rows
    identities = [
        np.uint64(seed_of("index", seed, name)) + np.arange(last - first, dtype=np.uint64) for first, last, name in spans
    ]
    return np.concatenate([np.zeros(0, np.uint64), *identities]), vector_ids(number, reference_rows(features, names))


def motion_sample(references: ReferenceShards, most: int, seed: int, rule: MotionRule, grid: int) -> np.ndarray:
    """Flow windows that an index is trained on, float32 [n, d]: all windows of sampled clips, until there are `most`.

    The sample does not depend on how the corpus is cut into shards. Memory never holds more clips than windows are wanted.
    """
    numbers = range(len(references))
    shards, first = shards_and_rows(sample_ids((_clips_of(references, n, seed, rule.k) for n in numbers), most))
    windows = [np.zeros((0, 1), np.float32)] * len(shards)
    lengths = np.zeros(len(shards), np.int64)
    for number in np.unique(shards):
        here = np.flatnonzero(shards == number)
        lengths[here] = _windows_at(references, int(number), rule.k)[first[here]]
    enough = int(np.searchsorted(np.cumsum(lengths), most)) + 1
    for number in np.unique(shards[:enough]):
        features, owners = references.shard(int(number)), references.owners(int(number))
        for place in np.flatnonzero(shards[:enough] == number):
            name = [owners[first[place]]]
            windows[place] = np.concatenate([part for part, _ in motion_vectors(features, name, int(number), rule, grid)])
    return np.concatenate(windows[:enough])[:most].copy() if len(shards) else np.zeros((0, 1), np.float32)


def _clips_of(references: ReferenceShards, number: int, seed: int, k: int) -> tuple[np.ndarray, np.ndarray]:
    """For each reference with a window in a shard, an integer made of its clip id, and the identity of its first frame pair."""
    spans = references.shard(number).spans
    long = [(name, spans[name][1]) for name in references.names(number) if spans[name][2] - spans[name][1] >= k]
    seeds = np.array([seed_of("index", seed, name) for name, _ in long], np.uint64)
    return seeds, vector_ids(number, np.array([first for _, first in long], np.int64))


def _windows_at(references: ReferenceShards, number: int, k: int) -> np.ndarray:
    """Number of windows of the clip that begins at each row of a shard, int64 [rows]; 0 if no clip begins there."""
    features = references.shard(number)
    counts = np.zeros(len(features.rows), np.int64)
    for _, first, last in features.spans.values():
        counts[first] = max(0, last - first - k + 1)
    return counts
