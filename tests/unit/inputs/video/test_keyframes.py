"""Which frames of a video are indexed."""

import numpy as np
import pytest

from vidmem._inputs.video.keyframes import keyframes, spacing


@pytest.mark.parametrize("seed", range(5))
def test_every_shot_has_a_keyframe_and_no_second_lacks_one(seed):
    stream = np.random.default_rng(seed)
    shots = np.repeat(np.arange(12), stream.integers(2, 30, 12))
    pictures = [np.full((32, 32, 3), 60 + 120 * (shot % 2), np.uint8) for shot in shots]
    chosen = [number for number, _ in keyframes(enumerate(pictures), spacing(8))]
    assert set(shots[chosen]) == set(range(12))
    assert np.diff(chosen).max() <= 10


@pytest.mark.parametrize("frames", [4, 7, 16, 33, 160])
def test_a_sample_has_a_keyframe_a_second_and_at_least_four(frames):
    chosen = list(keyframes(enumerate(np.zeros((frames, 8, 8, 3), np.uint8)), spacing(8, frames)))
    assert len(chosen) >= max(4, frames // 8)
