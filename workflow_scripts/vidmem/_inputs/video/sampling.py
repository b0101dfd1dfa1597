"""The times at which a segment of a video is sampled, so that it shows no frame of the segments beside it."""

from __future__ import annotations

import math

ROUNDING_S = 0.001
"""Lists and containers round times to milliseconds, so the frame at a stated time may begin so much before or after it."""


def delay_s(end_s: float | None) -> float:
    """How much later than its stated times a video is sampled; 0 unless it is a segment, which has an end."""
    return 0.0 if end_s is None else ROUNDING_S


def frames_until(start_s: float, end_s: float | None, fps: float) -> float:
    """The number of samples from a start to an end, at least 1; infinity without an end.

    >>> frames_until(1.0, 3.0, 8), frames_until(1.0, 3.0004, 8), frames_until(1.0, 3.1, 8)
    (16, 16, 17)
    """
    return math.inf if end_s is None else max(1, math.ceil((end_s - start_s - 2 * ROUNDING_S) * fps))
