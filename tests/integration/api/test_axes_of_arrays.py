"""An array that may be a video is searched as images, so the answer on motion stays open."""

import numpy as np

import vidmem
from trainer_folders import view


def moving_patch(number):
    """A part of one photograph that moves across another: uint8 [10, 128, 128, 3]."""
    frames = np.stack([view(number, 128, 128)] * 10)
    for time, frame in enumerate(frames):
        frame[40:88, 6 * time : 6 * time + 48] = view(number + 4, 48, 48)
    return frames.swapaxes(1, 2) if number else frames


def test_an_array_that_may_be_a_video_leaves_motion_inconclusive(tmp_path):
    for side, number in (("training", 0), ("samples", 1)):
        (tmp_path / side).mkdir()
        np.save(tmp_path / side / "video.npy", moving_patch(number)[None])
    flicker = np.clip(view(3) + np.random.default_rng(0).normal(0, 3, (4, 64, 64, 3)), 0, 255)
    np.save(tmp_path / "samples/flicker.npy", np.uint8(flicker))
    result = vidmem.scan(tmp_path / "training", tmp_path / "samples", descriptor="sscd-128", progress=False)
    (model,) = result.verdict["models"].values()
    assert model["content"]["answer"] == "no evidence"
    assert (model["motion"]["answer"], model["motion"]["rule"]) == ("inconclusive", "unread_data")
    assert "--axes" in model["motion"]["reason"]
