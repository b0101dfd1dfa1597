"""Write ranges of numbers, seconds and bytes in words."""

from __future__ import annotations

import math

from .spans import Span


def number(span: Span) -> str:
    """A span of numbers in words.

    >>> number(Span.of(7680)), number(Span(0, math.inf)), number(Span(5600, 68400)), number(Span.of(6.27e9))
    ('7,680', 'unknown', '5,600 to 68,400', '6.27e+09')
    """
    return span.told(lambda value: f"{value:.3g}" if value >= 1e8 else f"{value:,.0f}")


def duration(seconds: Span) -> str:
    """A span of seconds in words.

    >>> duration(Span.of(4)), duration(Span(90, 7200)), duration(Span(0, math.inf))
    ('4 s', '1.5 min to 2 h', 'unknown')
    """
    return seconds.told(_time)


def _time(seconds: float) -> str:
    size, unit = next((size, unit) for size, unit in ((3600, "h"), (60, "min"), (0, "s")) if seconds >= size)
    value = seconds / (size or 1)
    return f"{value:,.0f} {unit}" if value >= 100 else f"{value:.2g} {unit}"


def hours(seconds: Span) -> str:
    """A span of seconds as hours, in words."""
    return seconds.told(lambda value: f"{value / 3600:,.{0 if value >= 360_000 else 2}f}")


def size_of(span: Span) -> str:
    """A span of bytes in words.

    >>> size_of(Span.of(2048)), size_of(Span(0, 3e9)), size_of(Span(1e6, math.inf))
    ('2.05 kB', '0 B to 3 GB', 'at least 1 MB')
    """
    return span.told(_bytes)


def _bytes(value: float) -> str:
    power = min(5, max(0, int(math.log10(value) // 3))) if value >= 1 else 0
    return f"{value / 1000**power:.3g} {['B', 'kB', 'MB', 'GB', 'TB', 'PB'][power]}"
