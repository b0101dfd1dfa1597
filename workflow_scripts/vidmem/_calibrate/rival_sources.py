"""Score the *rivals* of a match by content: the training sources that come next after the matched one.

A search keeps a few files, which the takes of one source may fill. So the keyframes are scanned once more, source by source.
"""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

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
"""Training descriptors that are compared at once."""


@dataclass
class _Search:
    """The search for the rivals of one pair.

    Attributes:
        keyframes: of the query, float32 [n, d].
        matched: the keyframe of the training item that is closest to them, float32 [d].
        duplicate_score: cosine with `matched` from which an item is its duplicate. The verifier knows only the duplicates
            of the baseline's items, which in a large corpus are few.
        skipped: the sources of the pair itself.
        best: the rivals so far -> their scores.
    """

    keyframes: np.ndarray
    matched: np.ndarray
    duplicate_score: float
    skipped: set[str]
    best: dict[str, float] = field(default_factory=dict)

    @classmethod
    def of(cls, query: np.ndarray, reference: np.ndarray, score: float, skipped: set[str]) -> _Search:
        cosines = query @ reference.T
        scores = cosines.max(axis=1)
        order = np.argsort(-scores, kind="stable")
        order = order[scores[order] <= max(score + MAX_SCORE_EXCESS, scores.min())]
        closest = scores[order[0]]
        chosen = order[scores[order] >= min(closest, MIN_SCORE_SHARE * closest)][:MAX_KEYFRAMES]
        duplicate_score = min(1 - SAME_ITEM_DISTANCE_RATIO * (1 - closest), IDENTICAL_SCORE)
        return cls(query[chosen], reference[cosines[order[0]].argmax()], duplicate_score, skipped)

    def scan(self, vectors: np.ndarray, starts: np.ndarray, sources: list[str]) -> None:
        """Compare some training items: their descriptors float32 [m, d], and the first row and the source of each."""
        cosines = np.maximum.reduceat(np.vstack([self.matched, self.keyframes]) @ vectors.T, starts, axis=1)
        scores = np.where(cosines[0] < self.duplicate_score, cosines[1:].max(axis=0), 0.0)
        for item in np.argsort(-scores):
            if scores[item] <= (min(self.best.values()) if len(self.best) == RIVALS else 0.0):
                return
            if sources[item] not in self.skipped and scores[item] > self.best.get(sources[item], 0.0):
                self.best[sources[item]] = float(scores[item])
                self.best = dict(heapq.nlargest(RIVALS, self.best.items(), key=lambda rival: rival[1]))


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
        searches.append(
            _Search.of(keyframes_of(query).astype("float32"), matched.of(reference).astype("float32"), score, skipped)
        )
    for block in _blocks(references, sources):
        for search in searches:
            search.scan(*block)
    # The last digits of a product depend on the shards.
    return pd.Series([sum(search.best.values()) / RIVALS for search in searches], pairs.index).round(4)


def _blocks(references: ReferenceShards, sources: Sources) -> Iterator[tuple[np.ndarray, np.ndarray, list[str]]]:
    """The training items without the regularization images, as _Search.scan takes them."""
    for number in range(len(references)):
        names = [name for name in references.names(number) if name not in sources.regularization]
        of_items = map(sources.of, names)
        for vectors, counts in clip_blocks(references.shard(number), names, BLOCK_ROWS):
            yield vectors.astype("float32"), np.cumsum(counts) - counts, [next(of_items) for _ in counts]
