"""Find the candidates of query clips by content in an exact scan, and make the table of their matches."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import numpy as np
import pandas as pd

from ..._metrics.registry import Metric
from ..._video_paper.method.content import FrameMatch
from ..extract.clip_features import ClipFeatures, clip_blocks
from .exact import TopK, search_aligned, search_clips
from .matches import COLUMNS, SPARE
from .references import Candidates, Question, ReferenceShards, ScanState, named, no_candidates, scan
from .rescoring import scored_candidates


def nearest_clips(
    queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, top: int, block: int,
    state: ScanState | None = None, multiply: Callable[..., TopK] = search_clips,
) -> Candidates:  # fmt: skip
    """Candidates of some query clips by GSSCD, by an exact scan.

    Args:
        names: clip ids of the query clips.
        top: matches wanted for each query clip; a few more candidates are kept.
        block: reference rows in memory at once.
        state: saved progress of the scan.
        multiply: search_clips, or search_clips_gpu.
    """
    vectors, counts = queries.select(names)

    def look(number: int) -> list[Candidates]:
        theirs = references.names(number)
        return [named(multiply(vectors, counts, clip_blocks(references.shard(number), theirs, block), top + SPARE), theirs)]

    question = Question("content", [vectors], counts.tolist())
    return scan(references, [no_candidates(len(names), top + SPARE)], look, state, question)[0]


def nearest_aligned(queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, top: int) -> Candidates:
    """Candidates of some query clips by VSSCD, by an exact scan; see nearest_clips."""
    clips = [queries.of(name) for name in names]

    def look(number: int) -> list[Candidates]:
        theirs, features = references.names(number), references.shard(number)
        return [named(search_aligned(clips, [features.of(name) for name in theirs], top + SPARE), theirs)]

    return scan(references, [no_candidates(len(names), top + SPARE)], look, question=Question("aligned", clips, ()))[0]


def nearest_pairs(
    pair: Callable[[np.ndarray, np.ndarray], FrameMatch], queries: ClipFeatures, names: Sequence[str],
    references: ReferenceShards, top: int,
) -> Candidates:  # fmt: skip
    """Candidates of some query clips by any content metric, from a comparison of every pair of clips; see nearest_clips.

    Args:
        pair: function that compares two clips, from the record of the metric.
    """
    clips = [queries.of(name) for name in names]

    def look(number: int) -> list[Candidates]:
        theirs, features = np.array(references.names(number), dtype=str), references.shard(number)
        scores = np.empty((len(clips), len(theirs)), np.float32)
        for place, name in enumerate(theirs):
            other = features.of(name)
            scores[:, place] = [pair(mine, other).score for mine in clips]
        return [Candidates(scores, np.broadcast_to(theirs, scores.shape))]

    return scan(references, [no_candidates(len(names), top + SPARE)], look)[0]


def content_matches(
    metric: Metric, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, found: Candidates, top: int,
    search: str, preset: str,
) -> pd.DataFrame:  # fmt: skip
    """Matches of every query clip, best first: the exact scores of its candidates, and the frames that figures show.

    Args:
        names: clip ids of the query clips.
        found: candidates of each query clip.
        top: matches kept for each query clip.
        search: how the candidates were found: 'exact', or an index and its recall.
        preset: preset of the descriptors.

    Returns:
        Table of COLUMNS.
    """
    table = scored_candidates(metric, queries, names, references, found)
    if table.empty:
        return pd.DataFrame(columns=COLUMNS)
    table = table.iloc[np.lexsort((table["reference"].cat.codes, -table["score"], table["query"].cat.codes))]
    table = table.assign(rank=table.groupby("query", observed=True).cumcount() + 1)
    table = table[table["rank"] <= top].astype({"query": str, "reference": str})
    about = {"search": search, "metric": metric.name, "natural": "", "preset": preset, "view": ""}
    return table.assign(**about)[COLUMNS].reset_index(drop=True)
