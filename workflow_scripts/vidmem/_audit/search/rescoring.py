"""Compute the exact content score of every candidate pair, and the frames at which it is reached."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._metrics.registry import Metric
from ..._video_paper.method.content import FrameMatches, check_descriptors
from ..extract.clip_features import ClipFeatures
from .references import Candidates, ReferenceShards

ROOM = 2**24
"""Numbers of the descriptors that are compared at once: 64 MB."""
CLIPS_AT_ONCE = 4096
"""The descriptors of so many candidates are copied at once. The one shard of a scan may have a whole data set."""


class Clips(NamedTuple):
    """One side of many pairs of clips. Numbers are compared and sorted many times faster than names.

    Attributes:
        names: clip ids, str [n], none twice.
        numbers: place of the clip of each pair in `names`, int [pairs].
    """

    names: np.ndarray
    numbers: np.ndarray

    def only(self, chosen: np.ndarray) -> Clips:
        """The side of some of the pairs, bool [pairs]."""
        return Clips(self.names, self.numbers[chosen])

    def of_each(self) -> np.ndarray:
        """Clip id of each pair, str [pairs]."""
        return self.names[self.numbers]

    def column(self) -> pd.Categorical:
        """Clip id of each pair for a table."""
        return pd.Categorical.from_codes(self.numbers, self.names)


def scored_candidates(
    metric: Metric, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, found: Candidates
) -> pd.DataFrame:
    """The exact score of every candidate, and the frames that figures show. Each shard is opened once.

    Args:
        names: clip ids of the query clips.
        found: candidates of each query clip.

    Returns:
        Table of query, reference, score, query_frame, reference_frame, query_box and reference_box. The first two are
        categorical: `query` in the order of `names`, `reference` in that of clip ids.
    """
    query, place = np.nonzero(found.names != "")
    known, number = np.unique(found.names[query, place], return_inverse=True)
    places = {name: place for place, name in enumerate(dict.fromkeys(names))}
    asked = Clips(np.array([*places], str), np.array([places[name] for name in names], int)[query])
    clips = Clips(known, number)
    shards = np.array([references.number_of(name) for name in known.tolist()], int)
    tables = []
    for shard in np.unique(shards).tolist():
        features = references.shard(shard)
        own = np.flatnonzero(shards == shard)
        for first in range(0, len(own), CLIPS_AT_ONCE):
            chosen = np.isin(number, own[first : first + CLIPS_AT_ONCE])
            tables.append(_scored(metric, queries, asked.only(chosen), features, clips.only(chosen)))
    return pd.concat(tables, ignore_index=True) if tables else pd.DataFrame()


def _scored(metric: Metric, queries: ClipFeatures, asked: Clips, features: ClipFeatures, clips: Clips) -> pd.DataFrame:
    """Rows of scored_candidates for pairs of a query clip and a clip of one shard."""
    match = (_in_stacks if metric.stacked else _one_by_one)(metric, queries, asked, features, clips)
    frames, boxes = queries.all_seen(asked.of_each(), match.first)
    other_frames, other_boxes = features.all_seen(clips.of_each(), match.second)
    return pd.DataFrame({
        "query": asked.column(), "reference": clips.column(), "score": match.scores, "query_frame": frames,
        "reference_frame": other_frames, "query_box": boxes, "reference_box": other_boxes,
    })  # fmt: skip


def _one_by_one(metric: Metric, queries: ClipFeatures, asked: Clips, features: ClipFeatures, clips: Clips) -> FrameMatches:
    matches = []
    pairs = zip(asked.of_each().tolist(), clips.of_each().tolist(), strict=True)
    for mine, other in ((queries.of(one), features.of(two)) for one, two in pairs):
        match = metric.pair(mine, other)
        matches.append((match.score, *(metric.shown(mine, other) if metric.shown else match[1:])))
    scores, first, second = zip(*matches, strict=True)
    return FrameMatches(np.array(scores, float), np.array(first), np.array(second))


def _in_stacks(metric: Metric, queries: ClipFeatures, asked: Clips, features: ClipFeatures, clips: Clips) -> FrameMatches:
    """Pairs of equal lengths go through the metric together."""
    (ours, lengths, mine), (theirs, others, other) = _stacks(queries, asked), _stacks(features, clips)
    count = len(asked.numbers)
    found = FrameMatches(np.empty(count), np.empty(count, int), np.empty(count, int))
    for length, another in {*zip(lengths.tolist(), others.tolist(), strict=True)}:
        first, second = ours[length], theirs[another]
        pairs = np.flatnonzero((lengths == length) & (others == another))
        for part in np.array_split(pairs, -(-len(pairs) * (length + another) * first.shape[2] // ROOM)):
            match = metric.stacked(first[mine[part]], second[other[part]]) if metric.stacked else found
            for whole, own in zip(found, match, strict=True):
                whole[part] = own
    return found


def _stacks(features: ClipFeatures, clips: Clips) -> tuple[dict[int, np.ndarray], np.ndarray, np.ndarray]:
    """Descriptors of clips by length, float [n, T, d]; the length of the clip of each pair, and its place in them."""
    known, number = np.unique(clips.numbers, return_inverse=True)
    vectors = [features.of(name) for name in clips.names[known].tolist()]
    lengths, places, stacks = np.array([len(own) for own in vectors]), np.zeros(len(known), int), {}
    for length in np.unique(lengths).tolist():
        own = np.flatnonzero(lengths == length)
        whole = check_descriptors(np.concatenate([vectors[place] for place in own]), "candidates")
        stacks[length], places[own] = whole.reshape(len(own), length, -1), np.arange(len(own))
    return stacks, lengths[number], places[number]
