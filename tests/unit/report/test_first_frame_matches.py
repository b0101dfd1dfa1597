"""The hint that the model may have been given first frames."""

import pandas as pd
import pytest

from vidmem._audit.decide.table import findings_from
from vidmem._report.first_frame_matches import first_frame_matches
from vidmem._report.notes import first_frame_notes
from vidmem._report.verdict_keys import without_input

CLIPS = pd.DataFrame({"clip_id": ["video", "image"], "count": [16, 1]})
ZOOM = {"kind": "content", "sample": "video", "source": "video", "sample_frame": 5, "source_frame": 0}


def key_of(*changes):
    rows = [ZOOM | {"counted": True, "reaches_threshold": True} | change for change in changes]
    return first_frame_matches(findings_from(rows), CLIPS, CLIPS)


def test_matches_of_the_first_frame_are_told_unless_they_are_few():
    assert key_of({}, {"source_frame": 5}) == {"n": 1, "of": 2}
    assert key_of({}, *[{"source_frame": 5}] * 3) is None


@pytest.mark.parametrize(
    "change", [{"sample": "image"}, {"source": "image"}, {"started_from": "training"}, {"sample_frame": 0, "frames": 16}]
)
def test_images_known_inputs_and_true_copies_get_no_hint(change):
    assert key_of(change) is None


@pytest.mark.parametrize(("starts", "n_notes"), [(["", "training"], 1), (["", ""], 0), (["training"], 0)])
def test_a_note_says_that_samples_beside_those_with_an_input_are_not_ranked(starts, n_notes):
    findings = findings_from([ZOOM | {"counted": True, "score": 0.6, "started_from": start} for start in starts])
    assert [note.numbers for note in first_frame_notes({"without_input": without_input(findings)})] == [
        {"n": 1, "of": 2}
    ] * n_notes
