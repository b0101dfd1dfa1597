"""Two reads of an item show the same view under augmentations of colour, and another one if seconds or region differ."""

import numpy as np
import pytest

from photographs import photograph
from vidmem._api.same_view import is_same_view, view_of

SCENE = photograph(0, 96) / 255


def filmed(seconds):
    """A square that circles before a fixed camera: [T, 96, 96, 3]."""
    frames = np.repeat(SCENE[None], len(seconds), axis=0)
    for frame, second in zip(frames, seconds):
        top, left = (int(40 + 30 * wave(second / 8)) for wave in (np.sin, np.cos))
        frame[top : top + 12, left : left + 12] = 1
    return frames


def noisy(pixels):
    return pixels + np.random.default_rng(0).normal(0, 0.1, pixels.shape)


VIDEO, STILL = filmed(range(8)), filmed([0] * 8)
SAME = {
    "mirrored": (SCENE, SCENE[:, ::-1]),
    "upside down": (SCENE, SCENE[::-1]),
    "with noise": (SCENE, noisy(SCENE)),
    "brighter": (SCENE, (1.4 * SCENE).clip(0, 1)),
    "in other hues": (SCENE, SCENE[..., [1, 2, 0]]),
    "grey": (SCENE, SCENE.mean(axis=-1, keepdims=True)),
    "a mirrored video with noise": (VIDEO, noisy(VIDEO[:, :, ::-1])),
    "a video without motion, with noise": (STILL, noisy(STILL)),
}
OTHER = {
    "shifted": (SCENE[:, :88], SCENE[:, 5:93]),
    "another image": (SCENE, photograph(1, 96) / 255),
    "other seconds": (VIDEO, filmed(range(20, 28))),
    "another stride": (VIDEO, filmed(range(0, 24, 3))),
    "another length": (VIDEO, VIDEO[:6]),
    "another frame": (VIDEO[0], np.roll(VIDEO[7], 6, axis=1)),
}


@pytest.mark.parametrize("name", SAME | OTHER)
def test_only_seconds_and_region_count(tmp_path, name):
    files = tmp_path / "first.npy", tmp_path / "second.npy"
    for file, pixels in zip(files, (SAME | OTHER)[name]):
        np.save(file, pixels[None].astype(np.float32))
    assert is_same_view(*map(view_of, files)) == (name in SAME)
