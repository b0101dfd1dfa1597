"""Candidates."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np
import pandas as pd

from .._base.identity import video_of
from .._extract.clip_features import ClipFeatures
from .._extract.indexing import as_set
from .._metrics.registry import GSSCD, metric_of
from .._search.content_search import exact_matches
from .._search.references import ReferenceShards
from .copies import COMPARED_ITEMS

PAIR_COLUMNS = ["query", "reference", "query_frame", "reference_frame", "score"]
RIVAL_CANDIDATES, GROUP_SEARCH_DEPTH, SCAN_BLOCK_ROWS = 32, 256, 16384
"""Training clips among which rivals are sought, those that are looked up to count a group, and rows in memory at once."""
MIN_TESTED_SCORE, SAME_FRAME_SCORE, DISTINCT_FRAME_SCORE = 0.3, 0.9, 0.5
"""Cosines: from MIN_TESTED_SCORE on a pair is tested, from SAME_FRAME_SCORE on two frames are one,
and below DISTINCT_FRAME_SCORE a frame is a video's own."""

Keyframes = tuple[np.ndarray, np.ndarray]
"""Numbers of frames int [n], and their descriptors float32 [n, d]."""


def keyframes_of(features: ClipFeatures, name: str) -> Keyframes:
    """The described frames of a clip."""
    vectors = features.of(name).astype(np.float32)
    numbers = features.table_of([name])["frame"].to_numpy(int) if "box" in features.rows else np.arange(len(vectors))
    return numbers, vectors


def look_up(
    queries: Mapping[str, Keyframes], references: ReferenceShards, top: int, block: int = SCAN_BLOCK_ROWS
) -> pd.DataFrame:
    """The best training clips of each query by an exact scan; a table of PAIR_COLUMNS."""
    if not queries:
        return pd.DataFrame(columns=PAIR_COLUMNS)
    return exact_matches(metric_of(GSSCD), as_set(queries, ""), [*queries], references, top, block, "")[PAIR_COLUMNS]


def with_rivals(queries: ClipFeatures, pairs: pd.DataFrame, references: ReferenceShards) -> pd.DataFrame:
    """The pairs, with further ones where a search kept too few, or where duplicates may have taken the places of all rivals."""
    best = pairs.groupby(["query", "reference"])["score"].max().groupby("query").agg(["size", "min", "max"])
    short = best[
        (best["max"] >= MIN_TESTED_SCORE)
        & (best["size"] < RIVAL_CANDIDATES)
        & ((best["size"] < COMPARED_ITEMS) | (best["min"] >= DISTINCT_FRAME_SCORE))
    ]
    more = look_up({name: keyframes_of(queries, name) for name in short.index}, references, RIVAL_CANDIDATES)
    known = {*zip(pairs["query"], pairs["reference"])}
    new = np.array([pair not in known for pair in zip(more["query"], more["reference"])], bool)
    return pd.concat([pairs, more[new]], ignore_index=True) if new.any() else pairs


def outside_own_video(pairs: pd.DataFrame) -> pd.DataFrame:
    """The pairs of training clips that are not of one video."""
    return pairs[pairs["query"].map(video_of) != pairs["reference"].map(video_of)]
