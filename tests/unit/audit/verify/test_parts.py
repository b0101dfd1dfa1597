"""The frames of a sample on which a match is judged."""

from dataclasses import replace

import pytest

from vidmem._audit.search.segments import Segment
from vidmem._audit.verify.parts import Part, part_of

CLIP_FRAMES = 11
END = Segment("sample", "first", 0.9, 2, 7, query_first=0, reference_first=5, frames=6, fit=1.0)
START = Segment("sample", "second", 0.9, 8, 2, query_first=6, reference_first=0, frames=5, fit=1.0)


def parts(*segments):
    def frames_left(segment):
        return CLIP_FRAMES - segment.reference_first - segment.frames * segment.speed

    return [part_of(segment.query_frame, segment.reference, segments, frames_left) for segment in segments]


def test_a_sample_that_runs_across_a_cut_has_a_part_for_each_clip():
    assert parts(END, START) == [Part(range(6)), Part(range(6, 11))]


@pytest.mark.parametrize(
    "segments",
    [
        pytest.param([END], id="nothing follows"),
        pytest.param([replace(END, reference_first=1), START], id="the first clip goes on"),
        pytest.param([END, replace(START, reference_first=4)], id="the second clip has begun earlier"),
        pytest.param([END, replace(START, fit=0.75)], id="the second clip fits loosely"),
        pytest.param([END, replace(START, query_first=14, query_frame=15)], id="other footage lies between"),
    ],
)
def test_other_takes_get_no_part_of_their_own(segments):
    assert parts(*segments) == [Part()] * len(segments)


def test_a_sample_that_turns_round_has_a_part_for_each_direction():
    back = replace(START, reference="first", reference_first=10, speed=-1.0)
    assert parts(END, back) == [Part(range(6)), Part(range(6, 11), direction=-1)]
