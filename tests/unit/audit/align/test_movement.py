"""The line through the matching frames of two videos, and how these frames agree where they move."""

import numpy as np
import pytest
from scipy.ndimage import gaussian_filter, shift

from vidmem._audit.align.movement import FrameMatch, Frames, match_frames
from vidmem._audit.align.speed import fitted_line

INSIDE = np.ones((48, 48), bool)


def texture(stream, *shape):
    noise = gaussian_filter(stream.normal(size=shape), 1.5)
    return (128 + 40 * noise / noise.std()).astype(np.float32)


@pytest.mark.parametrize("seed", range(12))
def test_the_line_has_any_speed_in_either_direction(seed):
    stream = np.random.default_rng(seed)
    speed = float(np.exp(stream.uniform(np.log(0.1), np.log(12))) * stream.choice([-1, 1]))
    source = 5 * texture(stream, 1, 12, 12) + texture(stream, 1200, 12, 12)  # the static scene is far stronger
    source_seconds, seconds = np.arange(1200) / 30, np.arange(24) / 8
    shown = 20 + speed * (seconds - seconds.mean())
    sample = source[np.round(30 * shown).astype(int)] + stream.normal(0, 5, (24, 12, 12)).astype(np.float32)
    assert fitted_line(sample, source, seconds, source_seconds).at(seconds) == pytest.approx(shown, abs=1 / 30)


def swaying(stream, limb_errors):
    """16 frames in which the halves of a texture sway against each other, each off by its errors in pixels, float [16]."""
    scene = texture(stream, 48, 48)
    sways = 3 * np.sin(np.arange(16) / 2.2) + 0.2 * np.arange(16)
    left, right = (
        np.stack([shift(half, (sign * sway, 0), mode="reflect") for sway in sways + limb_errors])
        for half, sign in ((scene[:, :24], 1), (scene[:, 24:], -1))
    )
    return np.dstack([left, right])


def matched(sample, source):
    seconds = np.arange(16) / 8
    return match_frames(
        Frames.of(seconds, np.float32(sample), INSIDE), Frames.of(seconds, source, INSIDE), INSIDE, second=1, fps=8
    )


def test_noise_contrast_and_a_drift_leave_the_same_frames(stream):
    source = swaying(np.random.default_rng(1), np.zeros(16))
    drifting = np.stack([shift(frame, (0.05 * number, -0.03 * number), mode="nearest") for number, frame in enumerate(source)])
    assert matched(source, source).distance == pytest.approx(0, abs=0.01)
    assert matched(0.7 * drifting + stream.normal(0, 4, source.shape), source).is_same


@pytest.mark.parametrize("kept", [slice(1, None), slice(None, -1)], ids=["first", "last"])
def test_a_frame_just_beyond_the_end_of_the_source_is_not_compared(kept):
    """Its partner was not read, and the frame beside that lies within the allowed error in time."""
    sample = Frames.of(np.arange(16) / 25, swaying(np.random.default_rng(1), np.zeros(16)), INSIDE)
    source = Frames(sample.seconds[kept], sample.details[kept])
    assert match_frames(sample, source, INSIDE, second=0.3, fps=25).distance == pytest.approx(0, abs=0.01)


def test_limbs_that_lie_a_little_off_are_another_take_although_their_changes_correlate(stream):
    source, take = (swaying(np.random.default_rng(1), errors) for errors in (np.zeros(16), stream.normal(0, 0.7, 16)))
    match = matched(take, source)
    assert match.correlation > 0.8
    assert not match.is_same


def test_unrelated_movement_and_a_still_video_have_no_same_frames(stream):
    source = swaying(np.random.default_rng(1), np.zeros(16))
    assert not matched(source[0] + 0.3 * texture(stream, 16, 48, 48), source).is_same
    assert not matched(source[[0] * 16], source).is_same


def test_a_short_segment_must_agree_more_closely():
    assert FrameMatch(correlation=0.8, unshared=0.1, displacement=0.05, seconds=2).is_same
    assert not FrameMatch(correlation=0.8, unshared=0.1, displacement=0.05, seconds=0.5).is_same
    assert not FrameMatch().is_same


def test_graphics_excuse_unshared_movement_only_near_themselves(stream):
    source = swaying(np.random.default_rng(1), np.zeros(16))
    with_bar = source.copy()
    with_bar[:, :5, :12] = 255 * stream.integers(0, 2, (5, 12))
    with_other_movement = with_bar.copy()
    with_other_movement[:, 32:44, 32:44] = source[::-1, 32:44, 32:44]
    assert matched(with_bar, source).is_repost
    assert matched(with_other_movement, source).unshared > 0.5
