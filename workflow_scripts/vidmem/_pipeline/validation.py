"""Score all pairs with a known answer: edits, twins, camera moves and unrelated clips."""

from __future__ import annotations

from collections.abc import Mapping

import pandas as pd

from .._base.clip_shards import ClipShards
from .._calibrate.control_sets import apart
from .._calibrate.validation import RegionPairs, pair_scores, sample_clips
from .._extract.clip_features import ClipFeatures, listed_clips, listed_features
from .._metrics.motion_comparison import MotionComparison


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
    sampled = sample_clips(ClipShards.listed(lists["content"][0]), seed)
    controls = listed_clips(lists["content"][1])
    chosen = {*sampled, *controls["origin"], *controls["picture"]}

    def features(kind: str, listed_as: str) -> tuple[ClipFeatures, ClipFeatures]:
        of_corpus, of_controls = lists[kind]
        return listed_features(of_corpus, listed_as, chosen), listed_features(of_controls, listed_as)

    descriptors = features("content", "content")
    flows = features("motion", "motion")
    if whole:  # an excerpt stands for each video
        descriptors = apart(descriptors[1])
        flows = apart(flows[1])
        sampled = sample_clips(descriptors[0].clips, seed)
    regions = None
    if "regions" in lists:
        asked = features("regions", "content")
        regions = RegionPairs(asked, asked if regions_with_regions else descriptors)
    return pair_scores(sampled, descriptors, flows, regions, comparison, moving, seed)
