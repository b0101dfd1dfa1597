"""Draw a seeded sample of the flows of a corpus, and fit the background of motion to it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

import numpy as np

from ..._base.clip_table import usable
from ..._base.identity import video_of
from ..._base.logs import LOGGER
from ..._base.seeding import seed_of
from ..._metrics.background import LEAST, Background, blended_background, check_origin, fit_background, load_background
from ..._metrics.registry import metric_of
from ..extract.clip_features import ClipFeatures
from .references import ReferenceShards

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
    everything = pairs or count_pairs(references, ())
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
