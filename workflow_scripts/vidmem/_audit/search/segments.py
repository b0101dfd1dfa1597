"""Segments: the stretches in which a sample matches a training video, and how neighbouring ones are joined."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field, fields, replace

MAX_JOINED_GAP_S = 0.5
"""Seconds by which a segment may miss the continuation of another, in either video, and still be joined with it."""


@dataclass(frozen=True)
class Segment:
    """A stretch of a sample that shows a stretch of a training video. Positions are numbers of frames.

    Attributes:
        score: GSSCD, the largest cosine of the pairs of frames that were embedded.
        query_frame, reference_frame: the pair that gave it.
        query_first, reference_first: where the segment begins.
        frames: its length in the sample.
        speed: seconds of the training video in a second of the sample; negative where it runs backwards.
        view: how the training frame was changed, such as 'squashed'; '' for not at all.
        note: why it was not refined; '' if it was, or did not need to be.
        fit: upper quartile of the correlations of its thumbnails; 0 if they did not align. Then only the pair of frames is
            known to match, and the other positions say which part of the sample that pair stands for.
        boxes: the parts of the two frames that gave the score, each a Box; none for the indexed parts. It is not stored.
    """

    query: str
    reference: str
    score: float
    query_frame: int
    reference_frame: int
    query_first: int
    reference_first: int
    frames: int = 1
    speed: float = 1.0
    view: str = ""
    note: str = ""
    fit: float = 0.0
    boxes: Sequence[Sequence[float]] = field(default=(), compare=False, repr=False)

    def holds(self, sample_frame: int) -> bool:
        """Whether a frame of the sample lies within the segment."""
        return self.query_first <= sample_frame < self.query_first + self.frames


SEGMENT_TYPES = {one.name: str(one.type) for one in fields(Segment) if one.name != "boxes"}
"""The columns of a table of segments, with their types."""


def with_better_score(segment: Segment, other: Segment) -> Segment:
    """A segment with the better of two scores, and the pair of frames that gave it."""
    best = max(segment, other, key=lambda one: one.score)
    return replace(
        segment, score=best.score, query_frame=best.query_frame, reference_frame=best.reference_frame, boxes=best.boxes
    )


def joined_segments(segments: Sequence[Segment], sample_fps: float, source_fps: float) -> list[Segment]:
    """The segments of one pair of videos, after those that continue each other have been joined."""
    step = source_fps / (sample_fps or 1)
    joined: list[Segment] = []
    for segment in sorted(segments, key=lambda one: (one.query_first, -one.frames, -one.score)):
        for index, before in enumerate(joined):
            speed = max(before, segment, key=lambda one: (bool(one.fit), one.frames)).speed
            passed = segment.query_first - before.query_first
            source_gap = abs(segment.reference_first - before.reference_first - passed * speed * step)
            continues_sample = passed <= before.frames + MAX_JOINED_GAP_S * sample_fps
            continues_source = source_gap < max(1, MAX_JOINED_GAP_S * source_fps)
            turns = before.fit and segment.fit and before.speed * segment.speed < 0
            if continues_sample and continues_source and not turns:
                joined[index] = _joined(before, segment, speed, step)
                break
        else:
            joined.append(segment)
    return joined


def _joined(before: Segment, after: Segment, speed: float, step: float) -> Segment:
    """Two segments as one, which ends where the later one does. Frames that were not aligned lengthen no aligned segment."""
    if before.fit and not after.fit:
        return with_better_score(before, after)
    if after.fit and not before.fit:
        return with_better_score(after, before)
    frames = max(before.frames, after.query_first + after.frames - before.query_first)
    last = after if frames > before.frames else before
    source_frames = last.reference_first + last.frames * last.speed * step - before.reference_first
    keeps_direction = source_frames * speed > 0
    misses_the_end = abs(source_frames - frames * speed * step) > max(1, abs(speed) * step)
    if before.fit and step and keeps_direction and misses_the_end:
        speed = source_frames / (frames * step)
    return replace(with_better_score(before, after), frames=frames, speed=speed, fit=max(before.fit, after.fit))
