"""How close real items come to other training sources. A sample must come closer to count as memorized without being a copy.

docs/reference/methods/sources.md explains the thresholds and the test.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import NamedTuple

import numpy as np
import pandas as pd
import scipy

from .._base.statistics import threshold_at
from .._metrics.registry import GSSCD
from .calibration import NEGATIVES, is_duplicate
from .sources import Sources
from .thresholds import PAPER_THRESHOLD

SAME_PLACE_SCORE = 0.75
"""GSSCD from which two sources show one place or person, and so are a corner without a third source."""
MAX_CORNER_SHARE = 0.5
"""If this share of the real sources matches another source, the whole domain is narrow, and has one threshold."""
MAX_CORNER_RATE = 0.15
"""Each corner lets its closest pair through. If that makes a higher false-positive rate, one threshold holds for all."""
FEW_FALSE_POSITIVES = 10
"""Real sources that may pass their thresholds in any case: the closest pairs of five corners."""
MAX_UNCOVERED = 0.75
"""If more of the crowded sources pass, each is alone in its corner, and samples will mostly hit corners that are not known."""
OUTLIER_GAP = 0.1
"""Gap in the real scores above which the few highest are no part of their distribution."""
MIN_DUPLICATED = 1 / 3
"""Share of a source's files that duplicate another source, from which both are one. A recap or a stock shot is less."""
MIN_CORNER_GAIN = 0.05
"""Corners must lower the threshold of the other data by so much, to be worth these false positives."""


class RealScores:
    """The best scores of real items against other sources, and the thresholds that they demand.

    Args:
        pairs: a row for each real item that has a score, with its id `query`, its best match `reference`, and the `score`.
        tests: the verifier's table on real items. Pairs of two sources that duplicate each other do not count.
        rate: share of the real sources that may reach the general threshold, 0 to 1.
        least: the lowest threshold.

    Attributes:
        counts: whether a pair is one of two different sources, by the index of `pairs`.
        is_crowded: whether it lies in a crowded corner of the data, and raises the threshold only there.
        general: the threshold outside these corners; NaN without a real item.
    """

    def __init__(self, pairs: pd.DataFrame, sources: Sources, tests: pd.DataFrame | None, rate: float, least: float) -> None:
        self._sources = sources
        named = pd.DataFrame({"own": pairs["query"].map(sources.of), "match": pairs["reference"].map(sources.of)})
        joined = _joined_by_duplicates(tests, sources)
        self.counts = pd.Series([frozenset(pair) not in joined for pair in named.to_numpy()], pairs.index, bool)
        self._rows = named.assign(score=pairs["score"])[self.counts]
        matching = self._rows[self._rows["score"] >= least]
        self._rate = rate
        self._least = least
        outliers = self._outliers(matching)
        self._set_corners(outliers, with_neighbours=False)
        for_all = self.general
        crowded = matching.loc[[self._is_in_corner(*row) for row in matching.to_numpy()]]
        self._set_corners(crowded, with_neighbours=True)
        n_false = self._rows.loc[self._rows["score"] >= self.of_real_items(), "own"].nunique()
        n_sources = self._rows["own"].nunique()
        are_corners_useful = (
            matching["own"].nunique() < MAX_CORNER_SHARE * n_sources
            and n_false <= MAX_CORNER_RATE * n_sources
            and n_false <= max(FEW_FALSE_POSITIVES, MAX_UNCOVERED * crowded["own"].nunique())
            and for_all - self.general >= MIN_CORNER_GAIN
        )
        if not are_corners_useful:
            self._set_corners(outliers, with_neighbours=False)

    def _outliers(self, matching: pd.DataFrame) -> pd.DataFrame:
        """The few pairs that stand far above all others, such as one patient under two names."""
        best = np.sort(self._rows.groupby("own")["score"].max().to_numpy(float).clip(self._least))[::-1]
        highest = best[: min(FEW_FALSE_POSITIVES, int(MAX_CORNER_RATE * len(best))) + 1]
        above_gaps = highest[:-1][-np.diff(highest) > OUTLIER_GAP]
        return matching[matching["score"] >= above_gaps.min(initial=np.inf)]

    def _is_in_corner(self, own: str, match: str, score: float) -> bool:
        further = (self._sources.similar_to(own) | self._sources.similar_to(match)) - {own, match}
        return bool(further) or score >= SAME_PLACE_SCORE

    def _set_corners(self, crowded: pd.DataFrame, with_neighbours: bool) -> None:
        self.is_crowded = pd.Series(self.counts.index.isin(crowded.index), self.counts.index)
        best = self._rows.drop(index=crowded.index).groupby("own")["score"].max().to_numpy(float)
        self.general = max(self._least, threshold_at(best, self._rate)) if len(best) else np.nan
        self._pairs_near = defaultdict[str, list[tuple[float, str, str]]](list)
        for own, match, score in crowded.sort_values("score", ascending=False).to_numpy():
            neighbours = self._sources.similar_to(own) | self._sources.similar_to(match) if with_neighbours else set()
            for source in {own, match} | neighbours:
                self._pairs_near[source].append((score, own, match))

    def threshold(self, source: str, without: str = "") -> float:
        """The score from which a match with a source is memorized. `without` is a source that is taken to be unseen."""
        nearby = (score for score, *pair in self._pairs_near.get(source, ()) if without not in pair)
        return max(self.general, float(np.nextafter(next(nearby, -np.inf), np.inf)))

    def of_real_items(self) -> pd.Series:
        """The threshold for each pair that counts, if its own source were unseen. One that reaches it is a false positive."""
        return pd.Series(map(self.threshold, self._rows["match"], self._rows["own"]), self._rows.index, float)


def _joined_by_duplicates(tests: pd.DataFrame | None, sources: Sources) -> set[frozenset[str]]:
    duplicates = () if tests is None else tests[is_duplicate(tests)].itertuples()
    found = {(row.query, sources.of(other)) for row in duplicates for other in (row.reference, *row.duplicates.split())}
    counts = Counter((sources.of(name), other) for name, other in found)
    sizes = Counter(sources.table["training_source"])
    return {frozenset(pair) for pair, count in counts.items() if count >= MIN_DUPLICATED * sizes[pair[0]]}


def with_crowding(scores: pd.DataFrame, sources: Sources, tests: pd.DataFrame | None, rate: float) -> pd.DataFrame:
    """A table of calibration scores with `crowded`: whether a negative by GSSCD must not raise the threshold for all data."""
    is_negative = (scores["metric"] == GSSCD) & (scores["normalisation"] == "raw") & scores["kind"].isin(NEGATIVES)
    rows = scores[is_negative].dropna(subset="value")
    pairs = pd.DataFrame({"query": rows.get("video", rows["clip_id"]), "reference": rows["match"], "score": rows["value"]})
    real = RealScores(pairs, sources, tests, rate, PAPER_THRESHOLD)
    return scores.assign(crowded=(real.is_crowded | ~real.counts).reindex(scores.index, fill_value=False))


class RankTest(NamedTuple):
    """How many samples of a model without memorization pass a threshold that `n_above` of `n` real sources pass.

    If samples and held-out sources are alike, every order of their scores is equally likely. The number of samples above
    the next real score then has a beta-binomial distribution (Gumbel and von Schelling, Ann. Math. Statist. 21, 1950).
    Training sources count half: two of them share one pair, so they try half as many pairs as unseen ones would.

    >>> round(RankTest(0, 19, True).false_positive_rate, 3), round(RankTest(0, 19, False).false_positive_rate, 3)
    (0.05, 0.1)
    """

    n_above: int
    n: int
    is_held_out: bool

    @property
    def _shape(self) -> tuple[float, float]:
        below = self.n - self.n_above
        if self.is_held_out:
            return self.n_above + 1, max(below, 0.5)
        return self.n_above / 2 + 1, max(below - 1, 1) / 2

    @property
    def false_positive_rate(self) -> float:
        """The expected share of such samples, 0 to 1. It is less if the threshold lies far above the real scores."""
        above, below = self._shape
        return above / (above + below)

    def p(self, count: int, total: int) -> float:
        """Probability that at least `count` of `total` independent samples pass."""
        return min(1.0, float(scipy.stats.betabinom.pmf(np.arange(count, total + 1), total, *self._shape).sum()))
