"""Which samples show only the first frame of a training video."""

import cv2
import numpy as np
import pytest

from takes import repetition
from trainer_folders import pan
from vidmem._audit.verify.first_frame import with_first_frames
from vidmem._audit.verify.grades import verification_table
from vidmem._inputs.datasets.recording import Recording

SOURCE = repetition(0)[::3]


def zoomed(frame):
    side = len(frame)
    return np.stack([cv2.resize(frame[step : side - step, step : side - step], (side, side)) for step in range(12)])


def is_marked(sample, source=SOURCE, **finding):
    def footage(frames):
        return lambda names: dict.fromkeys(names, Recording.of_frames(frames, 8 * (len(frames) > 1), frames.shape[1:3]))

    test = {"query": "s", "role": "sample", "reference": "t", "query_frame": 0, "reference_frame": 0, "score": 0.9}
    tests = verification_table([test | {"tested": True, "counted": True} | finding])
    return with_first_frames(tests, footage(sample), footage(source))["only_first_frame"].item()


@pytest.mark.parametrize(
    "sample",
    [
        zoomed(SOURCE[0]),
        SOURCE[[0] * 12],
        SOURCE[[0] * 12, 8:-8, 8:-8],
        np.stack([np.roll(SOURCE[0], step, axis=1) for step in range(12)]),
    ],
    ids=["zoom", "frozen", "cropped", "pan"],
)
@pytest.mark.parametrize("verified", [False, True])
def test_whatever_a_camera_makes_of_the_first_frame_is_marked(sample, verified):
    assert is_marked(sample, verified=verified)


def test_a_frozen_first_frame_is_marked_if_the_video_stands_still_at_first():
    source = SOURCE[[0] * 4 + [*range(len(SOURCE))]]
    assert is_marked(SOURCE[[0] * 12], source, verified=True, reference_frame=3)
    assert not is_marked(source[:12], source, verified=True, reference_frame=3)


def test_a_sample_that_goes_on_as_the_video_does_is_not_marked():
    noise = np.random.default_rng(0).normal(0, 4, SOURCE[:12].shape)
    assert not is_marked(np.uint8(np.clip(SOURCE[:12] + noise, 0, 255)))


def test_a_later_frame_is_not_taken_for_the_first():
    assert not is_marked(zoomed(SOURCE[8]), reference_frame=8)


def test_images_and_copies_of_a_pan_or_of_a_still_video_are_not_marked():
    assert not is_marked(SOURCE[:1])
    assert not is_marked(zoomed(SOURCE[0]), SOURCE[:1])
    camera_only = np.stack(pan(0, 12))
    assert not is_marked(camera_only, camera_only, verified=True)
    assert not is_marked(camera_only[[0, 0, 1, 1, 2, 2, 3, 3]], camera_only, verified=True)
    assert not is_marked(SOURCE[[0] * 12], SOURCE[[0] * 12], verified=True)
