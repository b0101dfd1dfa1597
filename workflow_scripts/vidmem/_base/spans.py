"""Numbers that are known only between two bounds."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class Span:
    """A number between two bounds. `high` is infinite if no upper bound is known.

    >>> Span(2, 3) * Span(1, math.inf) + Span.of(1)
    Span(low=3, high=inf)
    """

    low: float
    high: float

    @classmethod
    def of(cls, value: float) -> Span:
        """Span of a number that is known exactly."""
        return cls(value, value)

    def __add__(self, other: Span) -> Span:
        return Span(self.low + other.low, self.high + other.high)

    def __mul__(self, other: Span | float) -> Span:
        other = other if isinstance(other, Span) else Span.of(other)
        highs = (self.high, other.high)
        return Span(self.low * other.low, 0 if 0 in highs else highs[0] * highs[1])

    __rmul__ = __mul__

    def at_most(self, limit: float) -> Span:
        """The span with both bounds cut to a limit."""
        return Span(min(self.low, limit), min(self.high, limit))

    def told(self, say: Callable[[float], str]) -> str:
        """The span in words, with each bound as `say` words it; 'unknown' if neither bound says anything.

        >>> Span(1, 2).told(str), Span(1, math.inf).told(str), Span(0, math.inf).told(str)
        ('1 to 2', 'at least 1', 'unknown')
        """
        low, high = say(self.low), "" if self.high == math.inf else say(self.high)
        if not high:
            return f"at least {low}" if self.low else "unknown"
        return low if low == high else f"{low} to {high}"


def total(spans: Sequence[Span] | Mapping[str, Span]) -> Span:
    """Sum of spans."""
    spans = list(spans.values()) if isinstance(spans, Mapping) else list(spans)
    return sum(spans, Span.of(0))
