"""The motion of whole real videos among the other sources. It gives COFS a threshold that does not depend on the samples.

The threshold comes from excerpts of a fixed length, and the baseline from excerpts that are as long as the samples.
The fixed ones are searched once, and the baseline reuses their matches where it can.
"""

from __future__ import annotations

from collections.abc import Callable

import pandas as pd

from ..._base.store import stacked
from ..._metrics.registry import Metric, aligning_metrics
from ..calibrate.calibration import negative_rows
from ..calibrate.negatives import MIN_LENGTH_SHARE, MOTION_S, items_of
from ..calibrate.threshold_choice import choose_thresholds, unless_by_chance
from .cached_motion import CachedMotionSearch
from .real_items import motion_excerpts_of
from .records import Corpus, Settings


def search_real_motion(
    corpus: Corpus, excerpts: pd.DataFrame, settings: Settings, part: tuple[int, int] = (0, 1)
) -> pd.DataFrame:
    """The matches of real videos by every motion metric. The further column `is_fixed` marks those of the fixed excerpts.

    Args:
        excerpts: those of the baseline.
        part: (i, n) to search only every n-th excerpt, from the i-th on.
    """
    assert corpus.comparison is not None
    number, n_parts = part
    fixed = _fixed_excerpts(corpus, settings)
    if settings.first_pass:
        excerpts = _with_fixed_excerpts(excerpts, fixed)
    is_served = excerpts["clip_id"].isin(fixed["clip_id"]) & (MIN_LENGTH_SHARE * excerpts["seconds"] <= MOTION_S)
    search = CachedMotionSearch(corpus, settings)
    tables = []
    for metric in corpus.comparison.metrics:
        remaining = excerpts
        is_only_shown = metric is not corpus.comparison.configured
        if metric.name in aligning_metrics() or (settings.first_pass and is_only_shown):
            of_fixed = search.of_excerpts(metric, fixed.iloc[number::n_parts])
            served = of_fixed[of_fixed["query"].isin(excerpts.loc[is_served, "clip_id"])]
            tables += [of_fixed.assign(is_fixed=True), served.assign(is_fixed=False)]
            remaining = excerpts[~is_served]
        tables.append(search.of_excerpts(metric, remaining.iloc[number::n_parts]).assign(is_fixed=False))
    return stacked(tables)


def _with_fixed_excerpts(excerpts: pd.DataFrame, fixed: pd.DataFrame) -> pd.DataFrame:
    """The fewer negatives that a first pass searches by motion. One that is much longer than MOTION_S keeps all its videos."""
    is_fixed = excerpts["clip_id"].isin(fixed["clip_id"])
    is_long = MIN_LENGTH_SHARE * excerpts.groupby("group")["seconds"].transform("sum") > MOTION_S
    return excerpts[is_fixed | (is_long & is_fixed.groupby(excerpts["group"]).transform("any"))]


def matches_by(metric: Metric, matches: pd.DataFrame, is_fixed: bool) -> pd.DataFrame:
    """The rows of one metric and one kind of excerpts, in a table of search_real_motion."""
    return matches[(matches["metric"] == metric.name) & (matches["is_fixed"] == is_fixed)]


def motion_thresholds(
    corpus: Corpus,
    matches: pd.DataFrame,
    tests: pd.DataFrame | None,
    mark: Callable[[pd.DataFrame], pd.DataFrame],
    settings: Settings,
) -> dict[str, dict]:
    """What choose_thresholds gives on the fixed excerpts.

    Args:
        matches: the tables of search_real_motion, of all parts.
        tests: the verifier's table, which names duplicates.
        mark: marks the pairs of one recording; see with_takes_marked.
    """
    assert corpus.comparison is not None
    fixed = _fixed_excerpts(corpus, settings)
    chosen = {}
    for metric in corpus.comparison.metrics:
        if metric.name in aligning_metrics():
            rows = negative_rows(matches_by(metric, matches, is_fixed=True), fixed, items_of(fixed, tests), None)
            scores = mark(rows.assign(metric=metric.name, normalisation="raw"))
            chosen[metric.name] = choose_thresholds(scores, settings.calibration.false_positive_rate)[metric.name]
            if settings.first_pass:
                chosen[metric.name] |= unless_by_chance(scores, metric.name, chosen[metric.name])
    return chosen


def _fixed_excerpts(corpus: Corpus, settings: Settings) -> pd.DataFrame:
    return motion_excerpts_of(corpus.clip_shards, corpus.sources, settings)
