"""Drawn clips: the first word of a name gives the motion, the second the look."""

import numpy as np
import pytest

from vidmem._audit.extract.flow import clip_flows, load_estimator
from vidmem._inputs.datasets.formats.shapes import RADIUS, SIDE, SPEED, draw_shapes, shape_centres
from vidmem._inputs.datasets.items.item import Item, Place
from vidmem._inputs.datasets.reading import Wanted, read_items
from vidmem._inputs.datasets.recording import Recording

WANTED = Wanted(8, (SIDE, SIDE), 15.0, "crop")


def drawn(name: str) -> np.ndarray:
    return draw_shapes(name, 8, 4)[0]


def test_a_name_gives_one_clip_whatever_its_length_and_rate():
    frames, fps = draw_shapes("waltz+red", 20, 2)
    assert (frames.shape, frames.dtype, fps) == ((20, SIDE, SIDE, 3), np.uint8, 30)
    assert np.array_equal(frames[:16:2], drawn("waltz+red"))


def test_the_flow_follows_the_motion_and_the_picture_follows_the_look():
    clips = [drawn(name) for name in ("waltz+red", "waltz+blue", "tango+red")]
    flows = [clip_flows(clip, load_estimator("dis"), 128, 16).astype(float).ravel() for clip in clips]
    _, same_motion, same_look = np.corrcoef(flows)[0]
    assert same_motion > 0.7
    assert same_look < 0.4
    assert (clips[0] == clips[1]).mean() < 0.1
    assert (clips[0] == clips[2]).mean() > 0.5


@pytest.mark.parametrize("motion", ["waltz", "tango", "polka"])
def test_shapes_stay_in_the_picture_and_apart_at_their_speed(motion):
    paths = shape_centres(motion, np.arange(8) / 15)
    assert max(abs(paths.real - 0.5).max(), abs(paths.imag - 0.5).max()) < 0.45
    assert abs(paths - np.roll(paths, 1, axis=0)).min() > 1.9 * RADIUS
    speeds = 15 * abs(np.diff(paths))
    assert 0.98 * SPEED[0] < speeds.min()
    assert speeds.max() < SPEED[1]


def item_of(name: str) -> Item:
    return Item("drawn-clip", "drawn", "shapes", Place(name))


def test_a_clip_and_its_recording_show_the_drawing():
    (clip,) = read_items([item_of("waltz+red")], WANTED)
    shown = [picture for _, picture, _ in Recording.of_item(item_of("waltz+red"), WANTED).pictures(range(9))]
    assert (clip.status, clip.fps) == ("ok", 15)
    assert np.array_equal(clip.frames, drawn("waltz+red"))
    assert np.array_equal(shown, clip.frames)


@pytest.mark.parametrize("name", ["waltz", "waltz+", "+red"])
def test_a_name_without_both_words_is_missing(name):
    (clip,) = read_items([item_of(name)], WANTED)
    assert clip.status == "missing"
    assert "motion+look" in clip.reason
