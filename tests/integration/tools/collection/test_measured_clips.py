"""What is measured of clips: once each, only of the model that is asked, and nothing is left out in silence."""

from __future__ import annotations

from collections import Counter

import numpy as np
import pytest

from vidmem._invmm.method.engine import Target
from vidmem._tools.collection import measured_clips
from vidmem._tools.collection.measured_clips import MeasuredClips


class Model:
    shape, video, size = (3, 4, 8, 8), True, (8, 8)


@pytest.fixture
def asked(monkeypatch):
    """Captions that the model was told, clip by clip; a clip that is black gives no number."""
    told: list[str] = []

    def evidence(model, clips, captions):
        told.extend(captions)
        return np.where(clips.reshape(len(clips), -1).any(axis=1), 1.0, np.nan)

    monkeypatch.setattr(measured_clips, "upright_evidence", evidence)
    return told


def clips(stream, count, frames=4):
    return [Target(str(n), stream.integers(1, 256, (frames, 8, 8, 3), dtype=np.uint8), f"clip {n}") for n in range(count)]


def test_a_clip_is_measured_once_and_again_with_its_caption(asked, stream, tmp_path):
    own = clips(stream, 5)
    for _ in range(2):
        measured = MeasuredClips(tmp_path / "a.parquet", Model(), 2, lambda frames: np.ones((len(frames), 3)))
        assert list(measured.of(own, False, "clips")["caption"]) == [0] * 5
        assert list(measured.of(own + own[:2], True, "clips")["caption"]) == [6] * 7
    assert asked == [""] * 5 + [clip.caption for clip in own]


def test_what_is_left_out_has_a_reason(asked, stream, tmp_path):
    measured = MeasuredClips(tmp_path / "a.parquet", Model(), 2, lambda frames: np.ones((len(frames), 3)))
    black = Target("black", np.zeros((4, 8, 8, 3), np.uint8), "")
    left_out = Counter[str]()
    rows = measured.of([*clips(stream, 3), black, *clips(stream, 2, frames=1)], False, "clips", left_out)
    assert len(rows) == 3
    assert left_out == {
        "still pictures or shorter than the 4 frames of the model": 2, "for which the network gives no number": 1
    }  # fmt: skip
