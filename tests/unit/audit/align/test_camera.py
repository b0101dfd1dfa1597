"""The changes of a video without the motion of its camera."""

import cv2
import numpy as np
import pytest
from scipy.ndimage import gaussian_filter

from vidmem._audit.align.camera import own_movement

SIDE = 40
INSIDE = np.ones((SIDE, SIDE), bool)


def filmed(stream, across, down, zoom=1.0):
    """Eight frames of a still texture, float32 [8, SIDE, SIDE]. The arguments are the camera's motion from frame to frame."""
    scene = gaussian_filter(stream.normal(0, 100, (200, 200)), 1.5).astype(np.float32)
    maps = (np.array([[zoom**number, 0, 80 + across * number], [0, zoom**number, 80 + down * number]]) for number in range(8))
    return np.stack([cv2.warpAffine(scene, each, (SIDE, SIDE), flags=cv2.INTER_CUBIC | cv2.WARP_INVERSE_MAP) for each in maps])


def own_changes(frames, other=None):
    pairs = [(video[:-1], video[1:]) for video in (frames, frames if other is None else other)]
    return own_movement(*pairs, INSIDE)


def energy(changes):
    return float(np.square(changes).sum())


@pytest.mark.parametrize("motion", [(1.3, 0.0), (-6.5, 2.2), (0.0, 7.0), (0.4, -0.4, 1.04)])
def test_nothing_remains_of_a_pan_or_a_zoom(stream, motion):
    frames = filmed(stream, *motion)
    assert energy(own_changes(frames).sample) < 0.01 * energy(np.diff(frames, axis=0))


def test_a_figure_remains_and_a_score_bar_does_not(stream):
    frames = filmed(stream, 3.0, 0.0)
    frames[:, :4] = stream.normal(0, 30, (4, SIDE))
    for number, frame in enumerate(frames):
        frame[14 + 2 * number : 18 + 2 * number, 18:22] = 60
    changes = own_changes(frames).sample
    figure, bar, scene = np.s_[:, 12:34, 13:24], np.s_[:, :2], np.s_[:, 8:, 26:]
    assert energy(changes[figure]) > 10 * (energy(changes[bar]) + energy(changes[scene]))


def test_a_fixed_camera_has_no_motion_to_take_out(stream):
    frames = filmed(stream, 0.0, 0.0)
    for number, frame in enumerate(frames):
        frame[10:13, 5 + 4 * number : 8 + 4 * number] = 60
    assert own_changes(frames) is None


def test_the_energy_of_each_video_lies_on_its_own_figure():
    one, other = (filmed(np.random.default_rng(1), 3.0, 0.0) for _ in range(2))
    for number in range(8):
        one[number, 4 + number : 8 + number, 10:14] = 60
        other[number, 30 - number : 34 - number, 24:28] = 60
    of_one, of_other = own_changes(one, other).energies
    assert of_one[:, :18, :16].sum() > of_one.sum() / 2
    assert of_other[:, 20:, 18:].sum() > of_other.sum() / 2
