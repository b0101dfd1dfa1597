"""The recall that an audit measures on its own controls, and what it leaves of a bound.

Special cases:
    * Where content is verified, an edited copy counts as found from a score of 0.3, because the verifier tests pairs from there
      on. The edited copies themselves are not verified.
    * For whole videos, `vidmem content` and the early answer on content come before the self-test. So the final bound may be
      higher than theirs.
    * The limit behind the bound on content is one-sided. So it lies a little below the upper end of the rate's confidence
      interval.
"""

from __future__ import annotations

from typing import NamedTuple

from ..._base.text import percent_up
from ..._records.answer import KindVerdict

RECALL_NOT_MEASURED = "recall not measured"


class Recall(NamedTuple):
    """The search finds `found` of `n` edited copies of training items. `n` is 0 if the audit had no self-test."""

    found: int = 0
    n: int = 0

    @classmethod
    def stated_in(cls, verdict: KindVerdict) -> Recall:
        """The recall that the verdict on one kind states."""
        stated = verdict.get("recall")
        return cls(stated["found"], stated["n"]) if stated else cls()

    @property
    def rate(self) -> float:
        """The fraction of copies that a bound takes to be found, 0 to 1. Without a self-test it is 1, and the texts say so."""
        return self.found / self.n if self.n else 1.0

    @property
    def is_low(self) -> bool:
        """Whether the search misses most edited copies."""
        return 2 * self.found < self.n

    def bound(self, limit: float) -> float:
        """The highest memorization rate that could have gone unnoticed, 0 to 1. It is 1 if no rate is ruled out.

        Args:
            limit: the upper confidence limit of the rate of memorized samples that the search finds, 0 to 1.

        >>> [Recall(found, 4).bound(0.3) for found in (4, 2, 1, 0)]
        [0.3, 0.6, 1.0, 1.0]
        """
        return limit / self.rate if limit < self.rate else 1.0

    def rules_out(self, bound: float) -> bool:
        """Whether a bound excludes any rate. None does if the search found no copy in its self-test."""
        return bound < 1 and self.rate > 0

    def bound_in_words(self, bound: float, rate: str = "a rate") -> str:
        """What a bound promises, as a part of a sentence. `rate` names what it limits."""
        if self.rules_out(bound):
            condition = "" if self.n else f" if the search finds every copy ({RECALL_NOT_MEASURED})"
            return f"{rate} above {percent_up(bound)} would have been detected{condition}"
        if not self.rate:
            return "no rate is ruled out, because the search failed its self-test"
        return "no rate is ruled out by this few samples"


NO_SELF_TEST = Recall()
