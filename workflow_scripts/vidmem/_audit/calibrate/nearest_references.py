"""Find the nearest references of the clips of a calibration, by every metric and with the audit's own search."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.motion_rule import MotionRule
from ..._metrics.registry import REGIONS, Metric, metrics_of
from ..extract.clip_features import ClipFeatures
from ..search.content_search import exact_matches
from ..search.exact_motion import MotionBlock
from ..search.full_motion import FullMotion
from ..search.matches import COLUMNS as MATCH_COLUMNS
from ..search.matches import SPARE
from ..search.motion_matches import MotionRequest, block_of, in_blocks, motion_matches, rescored_motion, scan_motion
from ..search.motion_segments import CANDIDATES
from ..search.references import Candidates, OpenReferences, ReferenceShards
from ..sources.table import Sources

DEPTH = 256
"""Best references that are kept for each query clip. A clip with more near-duplicates than that gets no score."""
QUERY_CLIPS = 128  # query clips in a block, which bounds its memory


class Footage(NamedTuple):
    """Descriptors and flows of some clips, and descriptors of their regions where regions are looked up.

    Their row tables are in memory.
    """

    descriptors: ClipFeatures
    flows: ClipFeatures
    regions: ClipFeatures | None = None

    def references(self, theirs: Sequence[str], both: bool = False) -> References:
        """Some of the clips as references; `both` as in References."""
        regions = None if self.regions is None else OpenReferences(self.regions, theirs)
        return References(OpenReferences(self.descriptors, theirs), OpenReferences(self.flows, theirs), regions, both)


class References(NamedTuple):
    """Features of the references of a corpus, one shard in memory at a time; see Footage.

    `both` says whether regions are compared with regions of the references, not with their whole frames.
    """

    descriptors: ReferenceShards
    flows: ReferenceShards
    regions: ReferenceShards | None = None
    both: bool = False

    def features_of(self, clip_ids: Collection[str]) -> Footage:
        """Features of some clips of the corpus, which may be held-out clips."""
        regions = None if self.regions is None else self.regions.features_of(clip_ids)
        return Footage(self.descriptors.features_of(clip_ids), self.flows.features_of(clip_ids), regions)


def nearest(
    queries: Footage, names: Sequence[str], references: References, block: int, comparison: MotionComparison
) -> dict[str, pd.DataFrame]:
    """Best references of some query clips by every metric, found by the audit's own exact search.

    Args:
        queries: features of the set that holds the query clips.
        names: clip ids of the query clips.
        block: reference rows in memory at once.

    Returns:
        Metric -> table of matches.
    """
    frames, vectors = queries.descriptors, references.descriptors
    content = {
        metric.name: exact_matches(metric, frames, names, vectors, DEPTH, block, vectors.provenance)
        for metric in metrics_of("content")
    }
    motion = {
        metric.name: nearest_motion(metric, queries.flows, names, references.flows, comparison) for metric in comparison.metrics
    }
    return content | motion | _nearest_regions(queries.regions, names, references, block)


def _nearest_regions(
    queries: ClipFeatures | None, names: Sequence[str], references: References, block: int
) -> dict[str, pd.DataFrame]:
    """Best references of some query clips by every metric of regions; {} where regions are not looked up."""
    if queries is None:
        return {}
    described = [name for name in names if name in queries.spans]
    compared = references.regions if references.both and references.regions is not None else references.descriptors
    return {
        metric.name: exact_matches(metric, queries, described, compared, DEPTH, block, compared.provenance)
        for metric in metrics_of(REGIONS)
    }


def nearest_motion(
    metric: Metric, queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, comparison: MotionComparison,
    top: int = DEPTH, sources: Sources | None = None, full: FullMotion | None = None,
) -> pd.DataFrame:  # fmt: skip
    """The `top` best references of some query clips by a motion metric, without the other takes of their sources.

    See rescored_motion for `full`.
    """
    preset = comparison.preset(metric, references.provenance)
    tables = [pd.DataFrame(columns=MATCH_COLUMNS)]
    for rule, group in comparison.by_rule(metric, queries.clips, names):
        depth = 2 * CANDIDATES if rule.aligns_segments else top  # those of a sample, and as many of the clip's own scene
        for block, found in _candidates(queries, group, references, rule, depth + SPARE):
            if sources:
                is_take = np.vectorize(sources.are_takes, [bool])(np.array(block.clip_ids)[:, None], found.names)
                found.names[is_take] = ""
            matches = rescored_motion(block, references, found, rule, rule.filter.sides, depth, full)
            tables.append(motion_matches(block, matches, metric.name, "exact", preset))
    return pd.concat(tables[1:] or tables, ignore_index=True)


def _candidates(
    queries: ClipFeatures, names: Sequence[str], references: ReferenceShards, rule: MotionRule, most: int
) -> Iterator[tuple[MotionBlock, Candidates]]:
    """Query clips in blocks, and their candidates. Stored shards are opened once for all blocks, which must then be held."""
    groups = in_blocks(names, QUERY_CLIPS)
    for held in ([group] for group in groups) if isinstance(references, OpenReferences) else [groups]:
        blocks = [block_of(queries, group, rule, query=True) for group in held]
        requests = [MotionRequest(block, rule, [rule.filter.sides], most) for block in blocks]
        yield from zip(blocks, scan_motion(requests, references), strict=True)
