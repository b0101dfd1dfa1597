"""Whether verified copies decide the answer, where the verifier also passes some real items. See `Copies`."""

from __future__ import annotations

import math
from typing import NamedTuple

import numpy as np
import pandas as pd
import scipy

from .._align.mismatch import MAX_CLOSE_MISMATCH

COPY_SIGNIFICANCE_LEVEL = 0.01
"""Where real items verify too, the samples must do so more often at this level of a one-sided exact test."""
MAX_MISMATCH_RATIO = 2 / 3
"""Otherwise one copy must have less than this fraction of the mismatch of every real item that verifies."""


class Copies(NamedTuple):
    """The test for copies: `copies` of `samples` are verified, and so are `real_copies` of `real` items.

    Attributes:
        mismatch, real_mismatch: that of the closest copy, and least_real_mismatch. If one is NaN, the counts alone decide.
        with_margin, real_with_margin: the copies that also have the margin of a memorized sample. Unnamed takes of one
            recording verify with each other, but mostly lack it, because further takes are their rivals.
    """

    copies: int
    samples: int
    real_copies: int = 0
    real: int = 0
    mismatch: float = math.nan
    real_mismatch: float = math.nan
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
    def standing_out(self) -> Copies:
        """The same test, for the copies with a margin alone."""
        return Copies(self.with_margin, self.samples, self.real_with_margin, self.real)

    @property
    def are_significant(self) -> bool:
        """Whether there is a copy, and real items verify never, significantly less often, or clearly less closely."""
        is_closer = self.mismatch < MAX_MISMATCH_RATIO * self.real_mismatch
        is_more_frequent = self.are_more_frequent or self.standing_out.are_more_frequent
        return self.copies > 0 and (not self.real_copies or is_closer or is_more_frequent)

    def bound(self, level: float) -> float:
        """Upper end of the one-sided exact interval of the rate of verified copies, 0 to 1."""
        if self.copies >= self.samples:
            return 1.0
        return float(scipy.special.betaincinv(self.copies + 1, self.samples - self.copies, level))


def _log_choose(n: int, k: np.ndarray | int) -> np.ndarray:
    return -math.log(n + 1) - scipy.special.betaln(n - k + 1, k + 1)


def least_real_mismatch(mismatches: pd.Series) -> float:
    """How closely different real items agree at best, by those that verify; NaN without any, or if one is not known.

    A close pair may be an unrecognized duplicate, or share an intro. It counts as barely close, so it excuses no exact copy.

    >>> least_real_mismatch(pd.Series([0.6, 0.3])), least_real_mismatch(pd.Series([0.6, 0.0]))
    (0.3, 0.2)
    """
    return float(mismatches.clip(lower=MAX_CLOSE_MISMATCH).min(skipna=False))
