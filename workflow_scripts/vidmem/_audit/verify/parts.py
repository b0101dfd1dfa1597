"""Which frames of a sample a match concerns. See `part_of`.

Any movement resembles another for a moment. So a match is judged on all seconds around it, unless the sample surely has parts:
it turns round and plays its source backwards, or it runs across a cut, from the end of one training clip into another.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import NamedTuple

from ..align.in_time import SURE_CORRELATION
from ..search.segments import Segment

MAX_END_FRAMES = 2
"""Sampled frames by which a segment may miss the start or the end of its source."""
MAX_CUT_FRAMES = 2 * MAX_END_FRAMES
"""Frames of the sample by which two segments may overlap or lie apart at a cut. In slow movement, both fit around it."""

FramesLeft = Callable[[Segment], float]
"""How many frames of its source remain after a segment."""


class Part(NamedTuple):
    """The frames of a sample on which a match is judged, or None for all; and -1 if they play the source backwards, else 1."""

    within: range | None = None
    direction: int = 1


def part_of(frame: int, reference: str, segments: Sequence[Segment], frames_left: FramesLeft) -> Part:
    """The part of a sample in which one of its frames matches a training video.

    Args:
        segments: the aligned segments of that sample with all training videos.
    """
    own = next((segment for segment in segments if segment.reference == reference and segment.holds(frame)), None)
    if own is None:
        return Part()
    sure = [segment for segment in segments if segment.fit >= SURE_CORRELATION]
    turns = any(other.reference == reference and other.speed * own.speed < 0 for other in sure)
    is_cut = own in sure and any(_continues(own, other, frames_left) or _continues(other, own, frames_left) for other in sure)
    within = range(own.query_first, own.query_first + own.frames) if turns or is_cut else None
    return Part(within, -1 if own.speed < 0 else 1)


def _continues(before: Segment, after: Segment, frames_left: FramesLeft) -> bool:
    """Whether the sample plays one video to its end, and then another from its start."""
    if before.reference == after.reference or min(before.speed, after.speed) < 0 or before.query_first >= after.query_first:
        return False
    gap = after.query_first - (before.query_first + before.frames)
    return abs(gap) <= MAX_CUT_FRAMES and after.reference_first <= MAX_END_FRAMES and frames_left(before) <= MAX_END_FRAMES
