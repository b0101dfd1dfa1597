"""Score the *rivals* of a match by content: the training sources that come next after the matched one.

A search keeps a few files, which the takes of one source may fill. So the keyframes are scanned once more, source by source.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import islice
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._extract.clip_features import clip_blocks
from .._search.references import ReferenceShards
from .._sources.table import Sources

RIVALS = 3
"""Sources whose scores are averaged. One that the corpus lacks scores 0."""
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


@dataclass
class _Search:
    """The search for the rivals of one pair.

    Attributes:
        vectors: the keyframes of the query, float32 [n, d].
        skipped: the sources with the footage of the pair itself.
        best: the rivals so far -> their scores.
    """

    vectors: np.ndarray
    skipped: set[str]
    best: dict[str, float] = field(default_factory=dict)

    @classmethod
    def of(cls, query: np.ndarray, reference: np.ndarray, score: float, skipped: set[str]) -> _Search:
        query, reference = query.astype("float32"), reference.astype("float32")
        scores = (query @ reference.T).max(axis=1)
        order = np.argsort(-scores, kind="stable")
        order = order[scores[order] <= max(score + MAX_SCORE_EXCESS, scores.min())]
        closest = scores[order[0]]
        chosen = order[scores[order] >= min(closest, MIN_SCORE_SHARE * closest)][:MAX_KEYFRAMES]
        return cls(query[chosen], skipped)

    @property
    def _lowest(self) -> float:
        return min(self.best.values()) if len(self.best) == RIVALS else 0.0

    def update(self, cosines: np.ndarray, block: _Block) -> None:
        """Take rivals from some training items, given the best cosine of each with each of `vectors`, float32 [n, m]."""
        scores = cosines.max(axis=0)
        candidates = np.flatnonzero(scores > self._lowest)
        for item in candidates[np.argsort(-scores[candidates])]:
            source, score = block.sources[item], float(scores[item])
            if score <= self._lowest:
                return
            if source not in self.skipped and score > self.best.get(source, 0.0):
                self.best = dict(heapq.nlargest(RIVALS, (self.best | {source: score}).items(), key=lambda rival: rival[1]))


def rival_scores(
    pairs: pd.DataFrame,
    keyframes_of: Callable[[str], np.ndarray],
    references: ReferenceShards,
    sources: Sources,
    tests: pd.DataFrame | None,
) -> pd.Series:
    """The mean GSSCD of the query of each pair with its rivals, 0 to 1, by the index of `pairs`.

    Args:
        pairs: the ids `query` and `reference`, and their `score`. Real items also have their `own_source`, which is no rival.
        keyframes_of: gives the descriptors of a query, float [n, d].
        tests: the verifier's table, which names the further items with the footage of a match.
    """
    if pairs.empty:
        return pd.Series(0.0, pairs.index)
    matched = references.features_of(set(pairs["reference"]))
    same_footage: dict[str, list[str]] = {}
    if tests is not None and "same_footage" in tests:
        same_footage = tests.groupby("query")["same_footage"].apply(list).to_dict()
    searches = []
    for query, reference, score in zip(pairs["query"], pairs["reference"], pairs["score"]):
        items = {reference, query} if "own_source" in pairs else {reference}
        items.update(*(names for names in map(str.split, same_footage.get(query, ())) if reference in names))
        searches.append(_Search.of(keyframes_of(query), matched.of(reference), score, set(map(sources.of, items))))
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
            yield _Block(vectors.astype("float32"), np.cumsum(counts) - counts, list(map(sources.of, items)))
