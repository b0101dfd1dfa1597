"""The papers' scores: the best match of each sample by every metric, held against the thresholds, without verification."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Mapping

import pandas as pd

from ..._base.store import stacked
from ..._metrics.motion_comparison import MotionComparison
from ..._metrics.registry import GSSCD, OFS, OWN, SCENES, UNFILTERED
from ..calibrate.thresholds import Threshold
from ..extract.clip_features import ClipFeatures
from ..search.given_frames import after_inputs, counted_from_start, given_pairs, with_own_capped
from ..search.scores import own_scores, top_scores

FeaturesOf = Callable[[str, Collection[str] | None], ClipFeatures]
"""Gives the features of a kind, 'content' or 'motion', for some clip ids or with None for all."""


def limits_of(thresholds: Mapping[str, Threshold], metrics: Iterable[str]) -> dict[str, float]:
    """Name in a table of scores -> threshold, for the metrics of the verdict, and for OFS-k wherever it has one.

    Raises:
        VidmemError: the calibration had too few negatives for one of the metrics.
    """
    ofs_threshold = thresholds[OFS].value if OFS in thresholds else None
    limits = {OFS: math.nan if ofs_threshold is None else ofs_threshold}
    for metric in metrics:
        limits[metric] = thresholds[metric].required(f"calibration of metric {metric}")
    limits |= {metric + UNFILTERED: limit for metric, limit in limits.items()}
    if GSSCD in limits:
        limits[GSSCD + OWN] = limits[GSSCD]
    return limits


def best_scores(clips: pd.DataFrame, matches: Iterable[pd.DataFrame], limits: dict[str, float]) -> pd.DataFrame:
    """The best score of each clip by each metric of some tables of matches; see _audit.search.scores.COLUMNS."""
    prompts = dict(zip(clips["clip_id"], clips["prompt_id"]))
    return with_own_capped(stacked([top_scores(table, prompts, limits) for table in matches]), [GSSCD, SCENES])


def with_target_scores(
    scores: pd.DataFrame,
    clips: pd.DataFrame,
    content_matches: pd.DataFrame,
    features: tuple[FeaturesOf, FeaturesOf],
    comparison: MotionComparison,
    limits: dict[str, float],
) -> pd.DataFrame:
    """Add the scores of samples against the training items whose captions prompted them, beyond any frames they were given.

    Args:
        features: those of the samples, and those of the corpus.
    """
    targets = set(clips["target"]) - {""}
    if not targets:
        return scores
    of_samples, of_corpus = features
    given = given_pairs(content_matches)
    samples = (of_samples("content", None), after_inputs(of_samples("motion", None), given))
    sources = (of_corpus("content", targets), of_corpus("motion", targets))
    paired = own_scores(clips, samples, sources, comparison, limits)
    by_content = paired["metric"].isin([GSSCD + OWN, SCENES + OWN])
    paired["query_frame"] = counted_from_start(paired["query_frame"], paired["clip_id"].mask(by_content), given)
    if (scores["metric"] == GSSCD + OWN).any():  # the search of whole videos has refined these pairs already
        paired = paired[~by_content]
    return with_own_capped(stacked([scores, paired]), [GSSCD, SCENES])
