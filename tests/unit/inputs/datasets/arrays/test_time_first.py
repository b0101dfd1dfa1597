"""Arrays whose first axis counts frames, and whose second counts videos."""

import numpy as np
import pytest

from trainer_folders import listed, pan, read_all, view

VIDEOS = np.stack([pan(number, 10, step=2) for number in range(6)])


@pytest.mark.parametrize(
    "stored", [VIDEOS.swapaxes(0, 1), VIDEOS.transpose(1, 0, 4, 2, 3), VIDEOS[..., 1].swapaxes(0, 1), VIDEOS], ids=np.shape
)
def test_videos_are_read_whichever_axis_is_first(tmp_path, stored):
    np.save(tmp_path / "sequences.npy", stored)
    found = read_all(tmp_path)
    assert list(found) == [f"sequences.npy#{number}" for number in range(6)]
    assert np.array_equal(np.stack([frames for _, frames in found.values()])[..., 1], VIDEOS[..., 1])


def test_batches_of_unrelated_images_stay_images(tmp_path):
    np.save(tmp_path / "batches.npy", np.stack([view(number) for number in range(40)]).reshape(8, 5, 64, 64, 3))
    assert len(listed(tmp_path)) == 40


def test_images_that_only_flicker_along_the_first_axis_are_named_with_the_option(tmp_path):
    noise = np.random.default_rng(0).normal(0, 3, (8, 6, 64, 64, 3))
    np.save(tmp_path / "still.npy", (VIDEOS[:, 0] + noise).clip(0, 255).astype(np.uint8))
    *images, doubt = listed(tmp_path).values()
    assert [item.problem for item in images] == [""] * 48
    assert "--axes TNHWC" in doubt.problem
    assert len(listed(tmp_path, axes="TNHWC")) == 6
    assert len(listed(tmp_path, axes="NNHWC")) == 48


@pytest.mark.parametrize("draws", [4, 8])
def test_alike_draws_of_a_prompt_are_no_frames(tmp_path, draws):
    videos = np.stack([pan(number, 10, step=8) for number in range(3)]).repeat(draws, axis=0)
    np.save(tmp_path / "a.npy", (videos + np.random.default_rng(0).normal(0, 2, videos.shape)).clip(0, 255).astype(np.uint8))
    assert [item.problem for item in listed(tmp_path).values()] == [""] * 3 * draws


def test_windows_of_one_video_stay_windows(tmp_path):
    video = pan(0, 60)
    np.save(tmp_path / "a.npy", np.stack([video[start : start + 24 : 3] for start in range(30)]))
    assert len(listed(tmp_path)) == 30
