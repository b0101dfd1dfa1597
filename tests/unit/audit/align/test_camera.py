"""The changes of a video without the motion of its camera."""

import cv2
import numpy as np
import pytest
from scipy.ndimage import gaussian_filter

from vidmem._audit.align.camera import own_changes

SIDE = 40
INSIDE = np.ones((SIDE, SIDE), bool)


def filmed(stream, across, down, zoom=1.0):
    """Eight frames of a still texture, float32 [8, SIDE, SIDE]. The arguments are the camera's motion from frame to frame."""
    scene = gaussian_filter(stream.normal(0, 100, (200, 200)), 1.5).astype(np.float32)
    maps = (np.array([[zoom**number, 0, 80 + across * number], [0, zoom**number, 80 + down * number]]) for number in range(8))
    return np.stack([cv2.warpAffine(scene, each, (SIDE, SIDE), flags=cv2.INTER_CUBIC | cv2.WARP_INVERSE_MAP) for each in maps])


def energy(changes):
    return float(np.square(changes).sum())


@pytest.mark.parametrize("motion", [(1.3, 0.0), (-6.5, 2.2), (0.0, 7.0), (0.4, -0.4, 1.04)])
def test_nothing_remains_of_a_pan_or_a_zoom(stream, motion):
    frames = filmed(stream, *motion)
    assert energy(own_changes(frames[:-1], frames[1:], INSIDE)) < 0.01 * energy(np.diff(frames, axis=0))


def test_a_figure_remains_and_a_score_bar_does_not(stream):
    frames = filmed(stream, 3.0, 0.0)
    frames[:, :4] = stream.normal(0, 30, (4, SIDE))
    for number, frame in enumerate(frames):
        frame[14 + 2 * number : 18 + 2 * number, 18:22] = 120
    changes = own_changes(frames[:-1], frames[1:], INSIDE)
    plain = np.diff(frames, axis=0)
    figure, bar, scene = np.s_[:, 12:34, 13:24], np.s_[:, :2], np.s_[:, 8:, 26:]
    assert energy(changes[figure]) > energy(plain[figure]) / 2
    assert energy(changes[bar]) + energy(changes[scene]) < 0.3 * energy(plain[scene])


def test_before_a_fixed_camera_the_changes_are_the_plain_differences(stream):
    frames = filmed(stream, 0.0, 0.0)
    for number, frame in enumerate(frames):
        frame[10:13, 5 + 4 * number : 8 + 4 * number] = 60
    plain = np.diff(frames, axis=0)
    assert energy(own_changes(frames[:-1], frames[1:], INSIDE) - plain) < 0.02 * energy(plain)
