"""Score the *rivals* of a match by content: the training sources that come next after the matched one.

A search keeps a few files, which the takes of one source may fill. So the keyframes are scanned once more, source by source.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._extract.clip_features import clip_blocks
from .._search.references import ReferenceShards
from .sources import Sources

RIVALS = 3
"""Sources whose scores are averaged. One that the corpus lacks scores 0."""
SAME_ITEM_DISTANCE_RATIO = 1 / 3
"""Two items are one if their distance is under this fraction of that to the others (after Carlini et al. 2023, 2301.13188)."""
IDENTICAL_SCORE = 0.99
"""Cosine from which two keyframes are one, however close the query comes."""
MIN_SCORE_SHARE = 0.5
"""A keyframe belongs to a match if it has this share of the best score. Other shots of a sample may copy other sources."""
MAX_SCORE_EXCESS = 0.05
"""A keyframe that outscores the match by more was set aside as a template, such as an intro."""
MAX_KEYFRAMES = 16
"""Keyframes of a query that are scanned; those closest to the match."""
BLOCK_ROWS = 4096
SEARCHES_AT_ONCE = 128
"""So many training descriptors and pairs are compared at once. Their products take up to 36 MB."""


class _Block(NamedTuple):
    """The descriptors of some training items, float32 [rows, d]. The other fields have a value for each item."""

    vectors: np.ndarray
    starts: np.ndarray
    sources: list[str]
    is_distinct: np.ndarray


@dataclass
class _Search:
    """The search for the rivals of one pair.

    Attributes:
        vectors: float32 [1 + n, d]: the matched keyframe of the training item, and then the keyframes of the query.
        duplicate_score: cosine with the first from which an item is its duplicate, unless the verifier knows better.
        skipped: the sources of the pair itself.
        best: the rivals so far -> their scores.
    """

    vectors: np.ndarray
    duplicate_score: float
    skipped: set[str]
    best: dict[str, float] = field(default_factory=dict)

    @classmethod
    def of(cls, query: np.ndarray, reference: np.ndarray, score: float, skipped: set[str]) -> _Search:
        query, reference = query.astype("float32"), reference.astype("float32")
        cosines = query @ reference.T
        scores = cosines.max(axis=1)
        order = np.argsort(-scores, kind="stable")
        order = order[scores[order] <= max(score + MAX_SCORE_EXCESS, scores.min())]
        closest = scores[order[0]]
        chosen = order[scores[order] >= min(closest, MIN_SCORE_SHARE * closest)][:MAX_KEYFRAMES]
        duplicate_score = min(1 - SAME_ITEM_DISTANCE_RATIO * (1 - closest), IDENTICAL_SCORE)
        return cls(np.vstack([reference[cosines[order[0]].argmax()], query[chosen]]), duplicate_score, skipped)

    @property
    def _lowest(self) -> float:
        return min(self.best.values()) if len(self.best) == RIVALS else 0.0

    def update(self, cosines: np.ndarray, block: _Block) -> None:
        """Take rivals from some training items, given the best cosine of each with each of `vectors`, float32 [1 + n, m]."""
        scores = np.where(block.is_distinct | (cosines[0] < self.duplicate_score), cosines[1:].max(axis=0), 0.0)
        candidates = np.flatnonzero(scores > self._lowest)
        for item in candidates[np.argsort(-scores[candidates])]:
            source, score = block.sources[item], float(scores[item])
            if score <= self._lowest:
                return
            if source not in self.skipped and score > self.best.get(source, 0.0):
                self.best = dict(heapq.nlargest(RIVALS, (self.best | {source: score}).items(), key=lambda rival: rival[1]))


def rival_scores(
    pairs: pd.DataFrame, keyframes_of: Callable[[str], np.ndarray], references: ReferenceShards, sources: Sources
) -> pd.Series:
    """The mean GSSCD of the query of each pair with its rivals, 0 to 1, by the index of `pairs`.

    Args:
        pairs: the ids `query` and `reference`, and their `score`. Real items also have their `own_source`, which is no rival.
        keyframes_of: gives the descriptors of a query, float [n, d].
    """
    if pairs.empty:
        return pd.Series(0.0, pairs.index)
    matched = references.features_of(set(pairs["reference"]))
    searches = []
    for query, reference, score in zip(pairs["query"], pairs["reference"], pairs["score"]):
        skipped = sources.with_twins(reference) | (sources.with_twins(query) if "own_source" in pairs else set())
        search = _Search.of(keyframes_of(query), matched.of(reference), score, skipped)
        searches.append(replace(search, duplicate_score=np.inf) if reference in sources.distinct else search)
    for block in _blocks(references, sources):
        for first in range(0, len(searches), SEARCHES_AT_ONCE):
            _scan(searches[first : first + SEARCHES_AT_ONCE], block)
    # The last digits of a product depend on the shards.
    return pd.Series([sum(search.best.values()) / RIVALS for search in searches], pairs.index).round(4)


def _scan(searches: list[_Search], block: _Block) -> None:
    cosines = np.vstack([search.vectors for search in searches]) @ block.vectors.T
    if len(block.starts) < len(block.vectors):  # images have one row each
        cosines = np.maximum.reduceat(cosines, block.starts, axis=1)
    for search, rows in zip(searches, np.split(cosines, np.cumsum([len(search.vectors) for search in searches]))):
        search.update(rows, block)


def _blocks(references: ReferenceShards, sources: Sources) -> Iterator[_Block]:
    """The training items without the regularization images."""
    for number in range(len(references)):
        names = [name for name in references.names(number) if name not in sources.regularization]
        remaining = iter(names)
        for vectors, counts in clip_blocks(references.shard(number), names, BLOCK_ROWS):
            items = list(islice(remaining, len(counts)))
            is_distinct = np.array([name in sources.distinct for name in items])
            yield _Block(vectors.astype("float32"), np.cumsum(counts) - counts, list(map(sources.of, items)), is_distinct)
