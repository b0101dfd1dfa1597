"""A moving copy is told from other takes of its scene, at any speed, and although its frames fall between the sampled ones."""

from functools import partial

import cv2
import numpy as np
import pytest

from photographs import photograph
from takes import CAMERA_HZ, in_wide_shot, moment_of, repetition, sentence, write
from vidmem._audit.align.mismatch import MAX_CLOSE_MISMATCH
from vidmem._audit.footage.frame_by_frame import second_look
from vidmem._audit.verify.copies import judge_pair
from vidmem._audit.verify.pairs import Pair
from vidmem._audit.verify.rivals import Rival
from vidmem._inputs.datasets.recent_frames import holding_frames

SCORE = 0.9


@pytest.fixture(autouse=True)
def held_frames():
    """As in every step that compares videos, frames are decoded once."""
    with holding_frames():
        yield


def judged(sample, source, rivals=(), seconds=(1, 1), look=second_look, score=SCORE):
    others = [Rival(file.stem, score, partial(moment_of, file, seconds[1], 3)) for file in rivals]
    return judge_pair(Pair(moment_of(sample, seconds[0], 2), moment_of(source, seconds[1], 3)), score, others, [], None, look)


@pytest.fixture(scope="module", params=[sentence, repetition])
def scene(request, tmp_path_factory):
    """The function that draws the takes of a scene, and the files of four."""
    folder = tmp_path_factory.mktemp("takes")
    return request.param, [write(folder / f"{seed}.mp4", request.param(seed)) for seed in range(4)]


def test_another_take_agrees_with_its_best_match_but_no_better_than_with_the_next(scene):
    _, (sample, *training) = scene
    findings = [judged(sample, source, [file for file in training if file != source]) for source in training]
    assert any(finding.contested for finding in findings)
    assert all(finding.scene and not finding.verified for finding in findings)


def test_without_a_second_take_an_exercise_is_contested_by_its_own_reverse(tmp_path):
    source, other = (write(tmp_path / f"{seed}.mp4", repetition(seed)) for seed in range(2))
    assert judged(other, source).contested
    copy = judged(write(tmp_path / "copy.mp4", repetition(0)[4:52:3], 8), source, score=0.4)
    assert copy.verified
    assert copy.mismatch < 0.05


def test_in_a_wide_shot_the_lips_decide(tmp_path):
    source, other, third = (write(tmp_path / f"{seed}.mp4", in_wide_shot(sentence(seed))) for seed in range(3))
    assert not judged(other, source).verified
    copy = judged(write(tmp_path / "copy.mp4", in_wide_shot(sentence(0))[4:52:3], 8), source, [other, third])
    assert (copy.verified, copy.duplicates) == (True, ())


def test_a_copy_verifies_with_its_source_alone_and_a_repost_is_no_rival(scene, tmp_path):
    draw, (source, *others) = scene
    sample = write(tmp_path / "sample.mp4", draw(0)[4:52:3], 8)
    repost = write(tmp_path / "repost.mp4", draw(0), crf=24)
    finding = judged(sample, source, [repost, *others])
    assert (finding.verified, finding.duplicates) == (True, ("repost",))
    assert not judged(sample, others[0], [source, *others[1:]]).verified


def with_ending(frames, number, side):
    """The frames, with a small piece of some photograph in their second half."""
    frames = frames.copy()
    frames[len(frames) // 2 :, 70 : 70 + side, 12 : 12 + side] = photograph(number)[50 : 50 + side, 50 : 50 + side]
    return frames


def test_clips_that_begin_with_the_same_frames_and_end_differently_are_not_close(tmp_path):
    source = write(tmp_path / "source.mp4", with_ending(sentence(0), 0, 4))
    other_ending = judged(write(tmp_path / "other.mp4", with_ending(sentence(0), 1, 4)), source)
    compressed = judged(write(tmp_path / "copy.mp4", with_ending(sentence(0), 0, 4), crf=28), source)
    assert other_ending.verified
    assert other_ending.mismatch > MAX_CLOSE_MISMATCH
    assert compressed.mismatch < 0.1


def test_a_repetition_that_ends_with_another_object_has_other_frames(tmp_path):
    source, other = (write(tmp_path / f"{number}.mp4", with_ending(repetition(0), number, 8)) for number in range(2))
    assert not judged(other, source).verified


def test_a_logo_leaves_a_copy_close(tmp_path):
    lettering = cv2.putText(np.zeros((96, 96), np.uint8), "AI", (66, 90), cv2.FONT_HERSHEY_SIMPLEX, 0.6, 255, 2)
    copy = write(tmp_path / "copy.mp4", np.maximum(sentence(0), lettering[..., None]))
    assert judged(copy, write(tmp_path / "source.mp4", sentence(0))).mismatch < 0.1


@pytest.mark.parametrize("draw", [sentence, repetition])
@pytest.mark.parametrize(
    ("rate", "count", "taken"),
    [
        pytest.param(60, 150, np.arange(40, 89), id="60 Hz played at 8 Hz"),
        pytest.param(CAMERA_HZ, 120, np.arange(20, 69), id="24 Hz played at 8 Hz"),
        pytest.param(12, 360, np.linspace(0, 359, 49).astype(int), id="49 frames spread over 30 seconds"),
    ],
)
def test_the_matching_frames_tell_the_speed(tmp_path, draw, rate, count, taken):
    source = write(tmp_path / "source.mp4", draw(0, count), rate)
    seconds = 3, taken[24] / rate
    finding = judged(write(tmp_path / "copy.mp4", draw(0, count)[taken], 8), source, seconds=seconds)
    assert finding.verified
    other_take = write(tmp_path / "other.mp4", draw(1, count)[taken], 8)
    next_take = write(tmp_path / "next.mp4", draw(2, count), rate)
    assert not judged(other_take, source, [next_take], seconds).verified


def flutter(count, stream):
    """A flag in a storm: each frame bends the photograph anew."""
    pixels = np.dstack(np.meshgrid(range(128), range(128)))
    bends = (cv2.resize(stream.normal(0, 4, (5, 5, 2)), (128, 128)) for _ in range(count))
    return np.stack([cv2.remap(photograph(0), np.float32(pixels + bend), None, cv2.INTER_LINEAR) for bend in bends])


def test_in_fast_motion_the_second_look_finds_the_copy_and_no_other_take(tmp_path, stream):
    frames = flutter(64, stream)
    source = write(tmp_path / "source.mp4", frames, 16)
    copy = write(tmp_path / "copy.mp4", frames[9:41], 16)
    other = write(tmp_path / "other.mp4", flutter(32, stream), 16)
    assert not judged(copy, source, seconds=(1, 1.5), look=None).verified
    assert judged(copy, source, seconds=(1, 1.5)).verified
    assert not judged(other, source, seconds=(1, 1.5)).verified
