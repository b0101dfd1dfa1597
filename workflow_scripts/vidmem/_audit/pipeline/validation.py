"""Score all pairs with a known answer: edits, twins, camera moves and unrelated clips."""

from __future__ import annotations

from collections.abc import Mapping

import pandas as pd

from ..._base.clip_shards import ClipShards
from ..._metrics.motion_comparison import MotionComparison
from ..calibrate.control_sets import apart
from ..calibrate.validation import RegionPairs, pair_scores, sample_clips
from ..extract.clip_features import ClipFeatures, listed_features


def validation_scores(
    lists: Mapping[str, tuple[str, str]],
    comparison: MotionComparison,
    moving: float,
    seed: int,
    whole: bool,
    regions_with_regions: bool = False,
) -> pd.DataFrame:
    """The table of pair_scores for a corpus and its controls.

    Args:
        lists: 'content', 'motion' and perhaps 'regions' -> the lists of shards of the corpus and of the controls.
        moving: the key controls.moving.
        whole, regions_with_regions: see Settings and Corpus.
    """
    sampled, features = controlled_features(lists, seed, whole)
    regions = None
    if "regions" in lists:
        regions = RegionPairs(features["regions"], features["regions" if regions_with_regions else "content"])
    return pair_scores(sampled, features["content"], features["motion"], regions, comparison, moving, seed)


def controlled_features(
    lists: Mapping[str, tuple[str, str]], seed: int, whole: bool
) -> tuple[list[str], dict[str, tuple[ClipFeatures, ClipFeatures]]]:
    """The real clips that form unrelated pairs; and by kind, the features of the real clips and those of the controls."""
    listed_as = {kind: "motion" if kind == "motion" else "content" for kind in lists}
    controls = {kind: listed_features(paths[1], listed_as[kind]) for kind, paths in lists.items()}
    if whole:  # an excerpt stands for each video
        features = {kind: apart(own) for kind, own in controls.items()}
        return sample_clips(features["content"][0].clips, seed), features
    sampled = sample_clips(ClipShards.listed(lists["content"][0]), seed)
    plan = controls["content"].clips
    chosen = {*sampled, *plan["origin"], *plan["picture"]}
    return sampled, {
        kind: (listed_features(paths[0], listed_as[kind], chosen), controls[kind]) for kind, paths in lists.items()
    }
