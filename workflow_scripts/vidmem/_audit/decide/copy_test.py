"""Whether verified copies decide the answer, where the verifier also passes some real items. See `Copies`.

Special cases:
    * Against training items, a second test of the frequency counts only the copies that also have the required margin. Unnamed
      takes of one recording verify with each other, but mostly lack that margin.
    * Only the frequency counts for a model that was given frames.
    * The test of the closest copy assumes that chance matches get at least e times rarer whenever 1 / mismatch² rises by 10.
    * A real pair with a mismatch below 0.1 is a duplicate, and does not come here. Any other counts with a mismatch of at least
      0.2, because it may be an edited duplicate. A copy that you have confirmed counts as exact.
"""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np
import scipy

from ..align.mismatch import MAX_CLOSE_MISMATCH

COPY_SIGNIFICANCE_LEVEL = 0.01
"""Where real items verify too, the samples must do so more often or more closely at this level of a one-sided test."""
CLOSENESS_SCALE = 10.0
"""Chance matches get at least e times rarer when their closeness, 1 / mismatch², rises by this much."""


class Copies(NamedTuple):
    """The test for copies: `copies` of `samples` are verified, and so are `real_copies` of `real` items.

    Attributes:
        mismatch, real_mismatches: that of the closest copy, and those of the real copies. If one is NaN, the counts decide.
        with_margin, real_with_margin: the copies that also have the margin of a memorized sample. Unnamed takes of one
            recording verify with each other, but mostly lack it, because further takes are their rivals.
    """

    copies: int
    samples: int
    real_copies: int = 0
    real: int = 0
    mismatch: float = math.nan
    real_mismatches: tuple[float, ...] = ()
    with_margin: int = 0
    real_with_margin: int = 0

    @property
    def p(self) -> float:
        """Probability of so many copies among the samples or more, if they are like real items (Fisher's exact test)."""
        if not self.copies or not self.real:
            return 1.0
        # The hypergeometric tail, without the second that importing scipy.stats takes.
        total = self.copies + self.real_copies
        counts = np.arange(self.copies, min(total, self.samples) + 1)
        ways = _log_choose(self.samples, counts) + _log_choose(self.real, total - counts)
        return min(1.0, float(np.exp(ways - _log_choose(self.samples + self.real, total)).sum()))

    @property
    def are_more_frequent(self) -> bool:
        """Whether the samples verify significantly more often than real items."""
        return self.p < COPY_SIGNIFICANCE_LEVEL

    @property
    def real_mismatch(self) -> float:
        """How closely different real items agree at best; NaN without any, or if one is not known."""
        return float(self._counted_mismatches().min()) if self.real_mismatches else math.nan

    def _counted_mismatches(self) -> np.ndarray:
        """A close real pair may be an edited duplicate. It counts as barely close, so that it excuses no exact copy."""
        return np.sort(np.maximum(self.real_mismatches, MAX_CLOSE_MISMATCH))

    @property
    def p_of_closest(self) -> float:
        """Probability that some sample comes as close as the closest copy, if the samples are like real items.

        Ranks cannot make one copy significant, so the tail of the closeness is taken to be exponential, with CLOSENESS_SCALE.
        Let a match as close as the copy be r times as frequent as one as close as the j-th real pair. Then `samples` tries give
        none before `real` tries give j with the probability (1 + r samples / real)^-j. The j with the largest p counts.
        It is 1 unless the copy is closer than every real pair.

        >>> [round(Copies(1, 12, 2, 29, mismatch, (0.24, 0.4)).p_of_closest, 4) for mismatch in (0.3, 0.16, 0.1, 0.0)]
        [1.0, 0.0451, 0.0001, 0.0]
        """
        if not self.mismatch < self.real_mismatch:
            return 1.0
        if not self.mismatch:
            return 0.0
        closeness = self._counted_mismatches() ** -2.0
        rarity = np.exp((closeness - self.mismatch**-2.0) / CLOSENESS_SCALE)
        ranks = np.arange(1, len(closeness) + 1)
        return float(-np.expm1(-ranks * np.log1p(rarity * self.samples / self.real)).min())

    @property
    def standing_out(self) -> Copies:
        """The same test, for the copies with a margin alone."""
        return Copies(self.with_margin, self.samples, self.real_with_margin, self.real)

    @property
    def are_significant(self) -> bool:
        """Whether there is a copy, and real items verify never, significantly less often, or significantly less closely."""
        is_closer = self.p_of_closest < COPY_SIGNIFICANCE_LEVEL
        is_more_frequent = self.are_more_frequent or self.standing_out.are_more_frequent
        return self.copies > 0 and (not self.real_copies or is_closer or is_more_frequent)

    def bound(self, level: float) -> float:
        """Upper end of the one-sided exact interval of the rate of verified copies, 0 to 1."""
        if self.copies >= self.samples:
            return 1.0
        return float(scipy.special.betaincinv(self.copies + 1, self.samples - self.copies, level))


def _log_choose(n: int, k: np.ndarray | int) -> np.ndarray:
    return -math.log(n + 1) - scipy.special.betaln(n - k + 1, k + 1)
