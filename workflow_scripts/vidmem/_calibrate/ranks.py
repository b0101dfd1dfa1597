"""How close real items come to other training sources. A sample must come closer to count as memorized without being a copy.

A *crowded corner* is a part of the data in which different sources look alike, such as basketball videos of the same few
arenas. Its high scores raise the threshold only for the sources in it, and not for the rest of the data.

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
from .calibration import NEGATIVES
from .scenes import is_duplicate
from .sources import Sources
from .thresholds import PAPER_THRESHOLD

SAME_PLACE_SCORE = 0.75
"""GSSCD from which two sources show one place or person, and so are a corner without a third source."""
NARROW_DOMAIN_SHARE = 0.5
"""If this share of the real sources matches another source, the whole domain is narrow, and has one threshold."""
MAX_CORNER_FALSE_POSITIVE_RATE = 0.15
"""The closest pair of each corner is a false positive. If that gives a rate above this, one threshold holds for all data."""
FEW_FALSE_POSITIVES = 10
"""A number of false positives among the real sources that still counts as few: the closest pairs of five corners."""
MAX_FALSE_SHARE_IN_CORNERS = 0.75
"""Largest share of the sources in corners that may be false positives, unless these are few.

Above it, most pairs are alone in their corners. Samples would then mostly fall into corners that are not known.
"""
MIN_OUTLIER_GAP = 0.1
"""A few real pairs that stand more than this above all other scores are outliers, and raise only their own thresholds.

Otherwise one patient under two names would hide all memorized samples.
"""
MIN_DUPLICATED_SHARE = 1 / 3
"""Two sources count as one if this share of the files of one duplicates the other. A recap or a stock shot stays below it."""
MIN_CORNER_GAIN = 0.05
"""Corners must lower the threshold of the other data by so much, to be worth their false positives."""


class _Thresholds(NamedTuple):
    """The thresholds that follow from one choice of the pairs that count as crowded.

    Attributes:
        crowded: these pairs, with the columns source, match and score.
        general: the threshold that all other pairs give; NaN if there is none.
        pairs_near: source -> the crowded pairs that raise its threshold, as score and two sources, the highest first.
    """

    crowded: pd.DataFrame
    general: float
    pairs_near: dict[str, list[tuple[float, str, str]]]

    def of_source(self, source: str, without: str) -> float:
        """The threshold for a match with a source, if the pairs of the source `without` are ignored."""
        for score, first, second in self.pairs_near.get(source, ()):
            if without not in (first, second):
                just_above = float(np.nextafter(score, np.inf))
                return max(self.general, just_above)
        return self.general

    def of_pairs(self, pairs: pd.DataFrame) -> pd.Series:
        """The threshold for each real pair, as it would be if the source of its query were not in the data."""
        return pd.Series(map(self.of_source, pairs["match"], pairs["source"]), pairs.index, float)


class RealScores:
    """The best scores of real items against other sources, and the thresholds that follow from them.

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
        self._rate = rate
        self._least = least
        named = pd.DataFrame({"source": pairs["query"].map(sources.of), "match": pairs["reference"].map(sources.of)})
        joined = _joined_by_duplicates(tests, sources)
        self.counts = pd.Series([frozenset(pair) not in joined for pair in named.to_numpy()], pairs.index, bool)
        self._pairs = named.assign(score=pairs["score"])[self.counts]
        self._thresholds = self._choose_thresholds()
        self.general = self._thresholds.general
        self.is_crowded = pd.Series(pairs.index.isin(self._thresholds.crowded.index), pairs.index)

    def threshold(self, source: str, without: str = "") -> float:
        """The score from which a match with a source is memorized. `without` is a source that is taken to be unseen."""
        return self._thresholds.of_source(source, without)

    def of_real_items(self) -> pd.Series:
        """The threshold for each pair that counts, if its own source were unseen. One that reaches it is a false positive."""
        return self._thresholds.of_pairs(self._pairs)

    def _choose_thresholds(self) -> _Thresholds:
        """A threshold for each corner, if that is worth its false positives. Otherwise one for all data but the outliers."""
        matching = self._pairs[self._pairs["score"] >= self._least]
        is_in_corner = [self._is_in_corner(source, match, score) for source, match, score in matching.to_numpy()]
        crowded = matching.loc[is_in_corner]
        with_corners = self._thresholds_for(crowded, with_neighbours=True)
        without_corners = self._thresholds_for(self._outliers(matching), with_neighbours=False)

        is_false_positive = self._pairs["score"] >= with_corners.of_pairs(self._pairs)
        n_false = self._pairs.loc[is_false_positive, "source"].nunique()
        n_sources = self._pairs["source"].nunique()
        are_corners_useful = (
            matching["source"].nunique() < NARROW_DOMAIN_SHARE * n_sources
            and n_false <= MAX_CORNER_FALSE_POSITIVE_RATE * n_sources
            and n_false <= max(FEW_FALSE_POSITIVES, MAX_FALSE_SHARE_IN_CORNERS * crowded["source"].nunique())
            and without_corners.general - with_corners.general >= MIN_CORNER_GAIN
        )
        return with_corners if are_corners_useful else without_corners

    def _outliers(self, matching: pd.DataFrame) -> pd.DataFrame:
        """The few pairs that stand far above all others, such as one patient under two names."""
        best = _best_of_each_source(self._pairs).clip(self._least)
        max_outliers = min(FEW_FALSE_POSITIVES, int(MAX_CORNER_FALSE_POSITIVE_RATE * len(best)))
        highest = np.sort(best)[::-1][: max_outliers + 1]
        gaps_to_next = -np.diff(highest)
        above_gaps = highest[:-1][gaps_to_next > MIN_OUTLIER_GAP]
        return matching[matching["score"] >= above_gaps.min(initial=np.inf)]

    def _is_in_corner(self, source: str, match: str, score: float) -> bool:
        """Whether a third source resembles one of two matching sources, or these two show the same place."""
        third_sources = (self._sources.similar_to(source) | self._sources.similar_to(match)) - {source, match}
        return bool(third_sources) or score >= SAME_PLACE_SCORE

    def _thresholds_for(self, crowded: pd.DataFrame, with_neighbours: bool) -> _Thresholds:
        """The thresholds if each crowded pair raises only those of its two sources, and perhaps of their neighbours."""
        best = _best_of_each_source(self._pairs.drop(index=crowded.index))
        general = np.nan
        if len(best):
            general = max(self._least, threshold_at(best, self._rate))
        pairs_near = defaultdict(list)
        for source, match, score in crowded.sort_values("score", ascending=False).to_numpy():
            raised = {source, match}
            if with_neighbours:
                raised |= self._sources.similar_to(source) | self._sources.similar_to(match)
            for name in raised:
                pairs_near[name].append((score, source, match))
        return _Thresholds(crowded, general, pairs_near)


def _best_of_each_source(pairs: pd.DataFrame) -> np.ndarray:
    return pairs.groupby("source")["score"].max().to_numpy(float)


def _joined_by_duplicates(tests: pd.DataFrame | None, sources: Sources) -> set[frozenset[str]]:
    """The pairs of sources that count as one, because many files of one duplicate the other."""
    if tests is None:
        return set()
    duplicated = set()
    for test in tests[is_duplicate(tests)].itertuples():
        for duplicate in (test.reference, *test.duplicates.split()):
            duplicated.add((test.query, sources.of(duplicate)))
    n_duplicated = Counter((sources.of(item), other) for item, other in duplicated)
    n_files = Counter(sources.table["training_source"])
    return {
        frozenset((source, other))
        for (source, other), count in n_duplicated.items()
        if count >= MIN_DUPLICATED_SHARE * n_files[source]
    }


def with_crowding(scores: pd.DataFrame, sources: Sources, tests: pd.DataFrame | None, rate: float) -> pd.DataFrame:
    """Add the column `crowded` to a table of calibration scores.

    It marks the negatives by GSSCD that must not raise the threshold for all data: those in a crowded corner, and those
    whose two sources duplicate each other.
    """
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
        """The parameters a and b of the beta-binomial distribution. Both are kept above zero."""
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
        above, below = self._shape
        passing = np.arange(count, total + 1)
        # The beta-binomial distribution, without the second that importing scipy.stats takes.
        log_beta = scipy.special.betaln
        log_orders = -np.log(total + 1) - log_beta(total - passing + 1, passing + 1)
        log_chances = log_orders + log_beta(passing + above, total - passing + below) - log_beta(above, below)
        return min(1.0, float(np.exp(log_chances).sum()))
