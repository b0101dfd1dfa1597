"""Segments."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace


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


def with_better_score(segment: Segment, other: Segment) -> Segment:
    """A segment with the better of two scores, and the pair of frames that gave it."""
    best = max(segment, other, key=lambda one: one.score)
    return replace(segment, score=best.score, query_frame=best.query_frame, reference_frame=best.reference_frame)


def joined_segments(segments: Sequence[Segment], sample_fps: float, source_fps: float) -> list[Segment]:
    """Segments of one pair of videos, in which those that continue each other within half a second are one."""
    found, step = list[Segment](), source_fps / (sample_fps or 1)
    for segment in sorted(segments, key=lambda one: (one.query_first, -one.frames, -one.score)):
        for index, before in enumerate(found):
            passed = segment.query_first - before.query_first
            speed = max(before, segment, key=lambda one: (bool(one.fit), one.frames)).speed
            apart = abs(segment.reference_first - before.reference_first - passed * speed * step)
            turns = before.fit and segment.fit and before.speed * segment.speed < 0
            if passed <= before.frames + sample_fps / 2 and apart < max(1, source_fps / 2) and not turns:
                found[index] = _joined(before, segment, speed, step)
                break
        else:
            found.append(segment)
    return found


def _joined(before: Segment, after: Segment, speed: float, step: float) -> Segment:
    """Two segments as one, which ends where the later one does. Frames that were not aligned lengthen no aligned segment."""
    if bool(before.fit) != bool(after.fit):
        return with_better_score(before, after) if before.fit else with_better_score(after, before)
    frames = max(before.frames, after.query_first + after.frames - before.query_first)
    last = after if frames > before.frames else before
    covered = last.reference_first + last.frames * last.speed * step - before.reference_first
    if before.fit and step and covered * speed > 0 and abs(covered - frames * speed * step) > max(1, abs(speed) * step):
        speed = covered / (frames * step)
    return replace(with_better_score(before, after), frames=frames, speed=speed, fit=max(before.fit, after.fit))
