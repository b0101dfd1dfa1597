"""The motion of whole real videos among the other sources. It gives COFS a threshold that does not depend on the samples.

The threshold comes from excerpts of a fixed length, and the baseline from excerpts that are as long as the samples.
The fixed ones are searched once, and the baseline reuses their matches where it can.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property, partial

import pandas as pd

from .._base.cache import Entry, array_hash
from .._base.identity import hash_text
from .._base.store import stacked
from .._calibrate.calibration import negative_rows
from .._calibrate.nearest_references import nearest_motion
from .._calibrate.negatives import MATCHES_PER_EXCERPT, MIN_LENGTH_SHARE, MOTION_S, items_of, narrowed
from .._calibrate.threshold_choice import choose_thresholds, unless_by_chance
from .._metrics.flow_encoder import encoder_key
from .._metrics.registry import Metric, aligning_metrics
from .real_items import CLIP_COLUMNS, motion_excerpts_of
from .records import Corpus, Settings
from .search import full_motion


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
    if settings.first_pass:  # it has fewer negatives by motion than by content
        excerpts = excerpts[excerpts["clip_id"].isin(fixed["clip_id"]).groupby(excerpts["group"]).transform("any")]
    is_served = excerpts["clip_id"].isin(fixed["clip_id"]) & (MIN_LENGTH_SHARE * excerpts["seconds"] <= MOTION_S)
    search = _Search(corpus, settings)
    tables = []
    for metric in corpus.comparison.metrics:
        remaining = excerpts
        if metric.name in aligning_metrics() or settings.first_pass:
            of_fixed = search.matches(metric, fixed.iloc[number::n_parts])
            served = of_fixed[of_fixed["query"].isin(excerpts.loc[is_served, "clip_id"])]
            tables += [of_fixed.assign(is_fixed=True), served.assign(is_fixed=False)]
            remaining = excerpts[~is_served]
        tables.append(search.matches(metric, remaining.iloc[number::n_parts]).assign(is_fixed=False))
    return stacked(tables)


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
    return motion_excerpts_of(corpus.clips(*CLIP_COLUMNS), corpus.sources, settings)


class _Search:
    """Searches excerpts through the cache, so that the next audit of the same training data finds their matches there."""

    def __init__(self, corpus: Corpus, settings: Settings) -> None:
        assert corpus.comparison is not None
        self._corpus = corpus
        self._comparison = corpus.comparison
        self._settings = settings

    def matches(self, metric: Metric, excerpts: pd.DataFrame) -> pd.DataFrame:
        """The matches of some excerpts by one metric."""
        rule = self._comparison.rule_of(metric)
        if excerpts.empty:
            return self._searched(metric, excerpts)
        spans = excerpts[["clip_id", "first", "count"]].to_numpy().tolist()
        method = metric.name, repr(rule), self._comparison.preset(metric, ""), partial(encoder_key, rule.encoder)
        entry = Entry(lambda: self._corpus_hash, method, spans)
        return pd.DataFrame(entry.get(lambda: self._searched(metric, excerpts).to_dict("list")))

    @cached_property
    def _corpus_hash(self) -> str:
        """Hash of all in the corpus that the matches depend on."""
        references = self._corpus.references["motion"]
        parts: list[object] = [self._corpus.sources.table.drop(columns="neighbours").to_csv()]
        for shard in map(references.shard, range(len(references))):
            arrays = [*shard.arrays, *vars(shard.measures_of(list(shard.spans))).values()]
            parts.append(hash_text(shard.provenance, shard.spans, list(shard.clips["split"]), *map(array_hash, arrays)))
        return hash_text(*parts)

    def _searched(self, metric: Metric, excerpts: pd.DataFrame) -> pd.DataFrame:
        corpus = self._corpus
        references = corpus.references["motion"]
        names = list(excerpts["clip_id"])
        flows = narrowed(references.features_of(names), excerpts)
        full = full_motion(flows, corpus.footage, corpus, self._settings)
        tables = [
            nearest_motion(metric, flows, group, others, self._comparison, MATCHES_PER_EXCERPT, corpus.sources, full)
            for group, others in corpus.sources.searches(names, references)
        ]
        return stacked(tables)
