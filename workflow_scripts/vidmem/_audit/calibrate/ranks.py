"""The rank test: whether more samples are memorized than chance explains. See docs/reference/methods/sources.md.

Special cases:
    * Without held-out items, `k` of `n` training sources give the beta-binomial distribution the parameters `a = k/2 + 1` and
      `b = (n - k - 1)/2`. So 60 training sources state a false-positive rate of at least 3.3 %.
    * The true false-positive rate is lower than the stated one where all real items score far below 0.5.
    * With several samples a prompt, two p-values are computed, and the smaller one is doubled. The first counts prompts, each
      by its fraction of memorized samples. The second counts samples, but those of one prompt that show the same source count
      once.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np
import scipy

MIN_HELD_OUT_SOURCES = 20
"""Held-out sources from which a sample that outscores them all is significant at 5 %. Fewer cannot clear a model."""


class RankTest(NamedTuple):
    """How many samples of a model without memorization pass a threshold that `n_above` of `n` real sources pass.

    If samples and held-out sources are alike, every order of their scores is equally likely. The number of samples above
    the next real score then has a beta-binomial distribution (Gumbel and von Schelling, Ann. Math. Statist. 21, 1950).
    Training sources count half: two of them share one pair, so they try half as many pairs as unseen ones would.
    A source with several items passes with the fraction of them that do.

    >>> round(RankTest(0, 19, True).false_positive_rate, 3), round(RankTest(0, 19, False).false_positive_rate, 3)
    (0.05, 0.1)
    """

    n_above: float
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

    def most_above(self, rate: float) -> float:
        """The largest `n_above` that keeps a false-positive rate. It is negative if there are too few sources for that."""
        return rate * (self.n + 1) - self._sources_per_pair

    def sources_needed(self, rate: float) -> int:
        """The fewest real sources that can vouch for a false-positive rate above 0."""
        return math.ceil(self._sources_per_pair / rate) - 1

    @property
    def _sources_per_pair(self) -> int:
        return 1 if self.is_held_out else 2

    def p(self, count: int, total: int) -> float:
        """Probability that at least `count` of `total` independent samples pass."""
        above, below = self._shape
        passing = np.arange(count, total + 1)
        # The beta-binomial distribution, without the second that importing scipy.stats takes.
        log_beta = scipy.special.betaln
        log_orders = -np.log(total + 1) - log_beta(total - passing + 1, passing + 1)
        log_chances = log_orders + log_beta(passing + above, total - passing + below) - log_beta(above, below)
        return min(1.0, float(np.exp(log_chances).sum()))
