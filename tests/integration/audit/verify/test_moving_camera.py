"""Shared motion of the camera is no evidence of a copy. What else moves, and the subject itself, must agree."""

import cv2
import numpy as np
import pytest

from narrow_domains import shoe
from photographs import photograph
from takes import moment_of, write
from vidmem._audit.footage.frame_by_frame import second_look
from vidmem._audit.verify.agreement import pixels_agree
from vidmem._audit.verify.copies import judge_pair
from vidmem._audit.verify.pairs import Pair
from vidmem._inputs.datasets.recent_frames import holding_frames

SIDE = 128


@pytest.fixture(autouse=True)
def held_frames():
    with holding_frames():
        yield


def run(level, player, has_score_bar=False):
    """A level that scrolls alike in every run, uint8 [60, SIDE, SIDE, 3]. Each player moves the figure along another path."""
    stream = np.random.default_rng(player)
    scene = cv2.resize(photograph(level, 256), (2 * SIDE, SIDE), interpolation=cv2.INTER_AREA)
    phases, rates = stream.uniform(0, 6, 2), stream.uniform(0.08, 0.2, 2)
    frames = []
    for number in range(60):
        frame = cv2.warpAffine(scene, np.array([[1, 0, -1.7 * number], [0, 1, 0]]), (SIDE, SIDE))
        place = (SIDE / 2 + 30 * np.sin(phases + rates * number)).astype(int).tolist()
        cv2.circle(frame, place, 7, (0, 0, 0), -1)
        cv2.circle(frame, place, 4, (255, 255, 255), -1)
        if has_score_bar:
            frame[:12] = 0
            cv2.putText(frame, f"{7919 * (player + 1)}", (4, 10), cv2.FONT_HERSHEY_SIMPLEX, 0.35, (255, 255, 255))
        frames.append(frame)
    return np.stack(frames)


def turning(subject):
    """A product on white that tilts to and fro, and then away, uint8 [60, h, w, 3]."""
    height, width, _ = subject.shape
    angles = 12 * np.sin(np.arange(60) / 5) + np.arange(60) / 2
    turns = (cv2.getRotationMatrix2D((width / 2, height / 2), angle, 0.9) for angle in angles)
    return np.stack([cv2.warpAffine(subject, turn, (width, height), borderMode=cv2.BORDER_REPLICATE) for turn in turns])


def redrawn(frames):
    soft = np.stack([cv2.GaussianBlur(frame, (0, 0), 0.8) for frame in frames])
    return (soft + np.random.default_rng(0).normal(0, 2, soft.shape)).clip(0, 255).astype(np.uint8)


def paired(folder, name, sample, source):
    files = write(folder / f"{name}.mp4", sample), write(folder / f"{name}-source.mp4", source)
    return Pair(moment_of(files[0], 1, 2), moment_of(files[1], 1, 3))


def verifies(pair, look=second_look):
    return judge_pair(pair, 0.9, [], [], None, look).verified


@pytest.mark.parametrize(("level", "has_score_bar"), [(1, True), (2, False)])
def test_another_run_through_a_level_is_no_copy(tmp_path, level, has_score_bar):
    other_run = paired(tmp_path, "other", run(level, 1, has_score_bar), run(level, 0, has_score_bar))
    assert pixels_agree(other_run)
    assert not verifies(other_run)


def test_a_replay_of_a_run_verifies_by_its_figure_even_without_the_same_frames(tmp_path):
    assert verifies(paired(tmp_path, "copy", redrawn(run(1, 0, True)), run(1, 0, True)), look=None)


def test_subtitles_that_come_and_go_in_one_video_hide_no_copy(tmp_path):
    subtitled = run(1, 0)
    for number in (*range(10, 25), *range(35, 50)):
        cv2.putText(subtitled[number], "Jump!", (40, 120), cv2.FONT_HERSHEY_SIMPLEX, 0.4, (255, 255, 255))
    assert verifies(paired(tmp_path, "copy", subtitled, run(1, 0)))


def test_another_product_in_the_same_turn_is_no_copy(tmp_path):
    other_product = paired(tmp_path, "other", turning(shoe(1)), turning(shoe(0)))
    assert pixels_agree(other_product)
    assert not verifies(other_product)
    assert verifies(paired(tmp_path, "copy", redrawn(turning(shoe(0))), turning(shoe(0))))
