"""Motion matches of a set of clips by every motion metric, with the filter and without; and their background."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

import numpy as np
import pandas as pd

from .._base.clip_table import query_clips, usable
from .._base.identity import video_of
from .._base.logs import LOGGER
from .._base.seeding import seed_of
from .._extract.clip_features import ClipFeatures
from .._metrics.background import LEAST, Background, blended_background, check_origin, fit_background, load_background
from .._metrics.motion_comparison import MotionComparison
from .._metrics.motion_rule import MotionRule
from .._metrics.registry import UNFILTERED, Metric, metric_of
from ..errors import VidmemError
from .matches import COLUMNS, block_of, motion_matches, nearest_motion, rescored_motion
from .references import ReferenceShards, ScanState

if TYPE_CHECKING:
    from .through_index import CertifiedIndex

QUERY_CLIPS = 128  # bounds the memory of a block: 128 clips of 7 pairs, each seen twice, on a 64 x 64 grid are 59 MB
SEARCHES = {"windows": nearest_motion}
"""Exact motion searches by the name that the record of a metric gives."""


def search_motion_set(
    comparison: MotionComparison, queries: ClipFeatures, references: Mapping[str, ReferenceShards], search: dict,
    state_of: Callable[[int], ScanState | None], index: CertifiedIndex | None = None,
) -> pd.DataFrame:  # fmt: skip
    """Best matches of the query clips of a set by every motion metric, with the filter and without it.

    Args:
        comparison: the motion metrics and their rules.
        references: references by kind of features, at least those that the rules ask for; see MotionRule.features.
        search: section `search` of the configuration.
        state_of: returns the saved progress of the scan of a block of query clips, from the number of the block; or None.
        index: index for the filtered search by the configured metric; None for an exact scan. Every other search is exact,
            because the index holds only windows that can support a verdict.

    Raises:
        VidmemError: the record of a metric names a search that does not exist.
    """
    names, tables, number = query_clips(queries.clips), [pd.DataFrame(columns=COLUMNS)], 0
    for metric in comparison.metrics:
        if metric.search not in SEARCHES:
            raise VidmemError(f"a search of {', '.join(SEARCHES)}", metric.search, f"metric {metric.name}")
        theirs, own = references[comparison.rule_of(metric).features], index if metric is comparison.configured else None
        preset = comparison.preset(metric, theirs.check_preset(queries))
        for rule, group in comparison.by_rule(metric, queries.clips, names):
            for first in range(0, len(group), QUERY_CLIPS):
                chosen = group[first : first + QUERY_CLIPS]
                tables += _matches_of_block(metric, queries, chosen, theirs, rule, search, state_of(number), own, preset)
                number += 1
    return pd.concat(tables[1:] or tables, ignore_index=True)


def _matches_of_block(
    metric: Metric, queries: ClipFeatures, names: list[str], references: ReferenceShards, rule: MotionRule, search: dict,
    state: ScanState | None, index: CertifiedIndex | None, preset: str,
) -> Iterator[pd.DataFrame]:  # fmt: skip
    """Matches of some query clips with the filter, then without it."""
    block = block_of(queries, names, rule, query=True)
    sides, methods, found = [rule.filter.sides, None], ["exact", "exact"], []
    if index is not None:
        from .through_index import index_grid, motion_candidates

        coarse = block_of(queries, names, rule, index_grid(rule, search), query=True)
        methods[0], found = index.words, [motion_candidates(index.index, coarse, references, rule, search)]
    found += SEARCHES[metric.search](block, references, rule, sides[len(found) :], search["top_k"], state)
    for name, method, side, candidates in zip((metric.name, metric.name + UNFILTERED), methods, sides, found, strict=True):
        matches = rescored_motion(block, references, candidates, rule, side, search["top_k"])
        yield motion_matches(block, matches, name, method, preset)


SEEDS = 2.0**63
"""Number of different seeds, see seed_of."""


def clips_with_flows(features: ClipFeatures, splits: Sequence[str]) -> list[str]:
    """Clip ids of the usable clips of some splits that have flows, sorted."""
    return sorted(set(usable(features.clips, splits)["clip_id"]) & set(features.spans))


def count_pairs(references: ReferenceShards, splits: Sequence[str]) -> int:
    """Frame pairs of all clips of some splits, or of all splits for ()."""
    shards = (references.shard(number) for number in range(len(references)))
    spans = (shard.spans[name] for shard in shards for name in clips_with_flows(shard, splits))
    return sum(last - first for _, first, last in spans)


def sampled_flows(
    references: ReferenceShards, splits: Sequence[str], share: float, seed: int
) -> Iterator[tuple[str, np.ndarray]]:
    """Clip id and features of every clip of a seeded share of the videos. A video is taken whole, or not at all.

    Args:
        references: shards of the corpus, one of them in memory at a time.
        splits: splits of the clips.
        share: share of the videos; all of them from 1 on.
    """
    for number in range(len(references)):
        features = references.shard(number)
        for name in clips_with_flows(features, splits):
            if seed_of("background sample", seed, video_of(name)) < share * SEEDS:
                yield name, features.of(name)


def background_of(references: ReferenceShards, corpus: str, metric: str, section: Mapping, seed: int) -> Background:
    """The background of a corpus from its pooled flows, or that of another audit. `section` is motion.background."""
    pairs, estimator = count_pairs(references, section["splits"]), references.provenance
    everything = count_pairs(references, ())
    if section["file"]:
        fitted = load_background(section["file"])
        check_origin(fitted, estimator, section["file"])
    else:
        flows = sampled_flows(references, section["splits"], section["fields"] / max(1, pairs), seed)
        fitted = fit_background(f"corpus-{corpus}", estimator, flows)
    LOGGER.info("%d fields with motion of %d frame pairs", fitted.counts.sum(), pairs)
    # An audit by WOFS-k that had enough fields of its own keeps its numbers.
    if everything and (metric_of(metric).companion or fitted.counts.sum() < LEAST):
        fitted = blended_background(fitted)
        LOGGER.info("%d fields with the shipped spectrum", fitted.counts.sum())
    if metric_of(metric).whitened:
        smallest = min(int(fitted.counts.sum() - own) for own in fitted.counts)
        if everything and smallest < LEAST:
            LOGGER.warning("few videos: without the part of one of them the background has %d fields", smallest)
    return fitted
