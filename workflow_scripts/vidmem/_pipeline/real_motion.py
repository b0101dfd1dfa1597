"""The motion of whole real videos among the other sources. It gives COFS a threshold that does not depend on the samples."""

from __future__ import annotations

from collections.abc import Callable

import pandas as pd

from .._base.store import stacked
from .._calibrate.calibration import negative_rows
from .._calibrate.nearest_references import nearest_motion
from .._calibrate.negatives import MATCHES_PER_EXCERPT, MIN_LENGTH_SHARE, MOTION_S, fixed_excerpts, items_of, narrowed
from .._calibrate.threshold_choice import choose_thresholds
from .._metrics.registry import Metric, aligning_metrics
from .records import Corpus, Settings


class RealMotion:
    """Searches excerpts of real videos by motion.

    The threshold comes from excerpts of a fixed length, and the baseline from excerpts that are as long as the samples.
    The fixed ones are searched once, and the baseline reuses their matches where it can.
    """

    def __init__(self, corpus: Corpus, settings: Settings) -> None:
        assert corpus.comparison is not None
        self._corpus = corpus
        self._comparison = corpus.comparison
        self._rate = settings.calibration.false_positive_rate
        self._fixed_matches: dict[str, pd.DataFrame] = {}
        metrics = [metric for metric in self._comparison.metrics if metric.name in aligning_metrics()]
        if settings.whole and metrics:  # windows have a fixed length anyway
            clips = corpus.sources.without_regularization(corpus.clips("clip_id", "split", "status", "provenance"))
            self._fixed = fixed_excerpts(clips, settings.calibration.negatives, settings.calibration.background, settings.seed)
            self._fixed_matches = {metric.name: self._search(metric, self._fixed) for metric in metrics}

    def _search(self, metric: Metric, excerpts: pd.DataFrame) -> pd.DataFrame:
        references = self._corpus.references["motion"]
        sources = self._corpus.sources
        names = list(excerpts["clip_id"])
        flows = narrowed(references.features_of(names), excerpts)
        tables = [
            nearest_motion(metric, flows, group, others, self._comparison, MATCHES_PER_EXCERPT, sources)
            for group, others in sources.searches(names, references)
        ]
        return stacked(tables)

    def matches_of(self, metric: Metric, excerpts: pd.DataFrame) -> pd.DataFrame:
        """The matches of the baseline's excerpts. Those of a video's fixed excerpt are reused if that is long enough."""
        if metric.name not in self._fixed_matches:
            return self._search(metric, excerpts)
        known = self._fixed_matches[metric.name]
        is_served = excerpts["clip_id"].isin(known["query"]) & (MIN_LENGTH_SHARE * excerpts["seconds"] <= MOTION_S)
        served = known[known["query"].isin(excerpts.loc[is_served, "clip_id"])]
        return stacked([served, self._search(metric, excerpts[~is_served])])

    def thresholds(self, tests: pd.DataFrame | None, mark: Callable[[pd.DataFrame], pd.DataFrame]) -> dict[str, dict]:
        """What choose_thresholds gives on the fixed excerpts.

        Args:
            tests: the verifier's table, which names duplicates.
            mark: marks the pairs of one recording; see with_takes_marked.
        """
        chosen = {}
        for metric, matches in self._fixed_matches.items():
            rows = negative_rows(matches, self._fixed, items_of(self._fixed, tests), None)
            chosen[metric] = choose_thresholds(mark(rows.assign(metric=metric, normalisation="raw")), self._rate)[metric]
        return chosen
