"""The range of values is decided once for a set, and outliers do not move it."""

import json

import numpy as np
import pytest

from trainer_folders import view
from vidmem._inputs.datasets.arrays.value_range import UNCERTAIN_RANGE, ranges_of, summarize, to_rgb
from vidmem._inputs.video.images import USUAL, Look

BYTES = np.stack([view(number, 32, 32) for number in range(8)])
BYTES[::2, :2, :8] = 0
BYTES[::2, -2:, :8] = 255
UNIT = BYTES / 255
SPANS = [(0, 1), (-1, 1), (0, 255), (-0.5, 0.5)]
IMAGENET = {"mean": [0.485, 0.456, 0.406], "std": [0.229, 0.224, 0.225]}
STANDARDIZED = (UNIT - IMAGENET["mean"]) / IMAGENET["std"]


def decide(*arrays, **keys):
    summaries = json.loads(json.dumps([*map(summarize, arrays)], allow_nan=False))
    return ranges_of(summaries, [*map(len, arrays)], keys)


def spans(*arrays, **keys):
    return [None if found.problem else found[:2] for found in decide(*arrays, **keys)]


def within(span, images=UNIT):
    return span[0] + images * (span[1] - span[0])


def pixels(array, **keys):
    (found,) = decide(array, **keys)
    return np.stack([to_rgb(frame, found.black, found.white, USUAL)[0] for frame in array])


@pytest.mark.parametrize("span", SPANS)
@pytest.mark.parametrize("outlier", [-0.3, -40, 1e30, np.nan, np.inf])
def test_an_outlier_in_every_image_moves_nothing(span, outlier):
    images = UNIT.copy()
    images[:, 5, 5, 0] = outlier
    assert spans(within(span, images)) == [span]
    assert spans(*within(span, images)[:, None]) == [span] * 8


@pytest.mark.parametrize("span", SPANS)
@pytest.mark.parametrize("seed", range(4))
def test_a_diverged_sample_leaves_the_others_as_they_are(span, seed):
    noise = np.random.default_rng(seed).normal(0, 10**seed, (1, 32, 32, 3))
    batch = within(span, np.concatenate([UNIT, noise]))
    assert spans(batch) == [span]
    assert spans(*batch[:, None])[:8] == [span] * 8


@pytest.mark.parametrize("span", SPANS[:3])
@pytest.mark.parametrize("noise", [0.02, 0.15])
def test_unclipped_samples_keep_their_range(span, noise):
    strokes = np.zeros((8, 28, 28, 1))
    strokes[:, 4:24, 12:16] = 1
    for images in (UNIT, strokes, 1 - strokes):
        resembles_standardized = images is UNIT and (span, noise) == ((-1, 1), 0.15)
        expected = None if resembles_standardized else span
        assert spans(within(span, np.random.default_rng(0).normal(images, noise))) == [expected]


def test_a_bright_dark_or_blank_file_follows_its_set():
    assert {*spans(*within((-1, 1))[:, None], 0.1 + 0.9 * UNIT[:1], np.zeros_like(UNIT))} == {(-1, 1)}
    assert {*spans(*within((0, 255))[:, None], UNIT[:1] * 12, UNIT[:1].round())} == {(0, 255)}
    assert {*spans(BYTES, BYTES[:1] // 128)} == {(0, 255)}


def test_arrays_with_evidently_other_ranges_keep_them():
    assert spans(*map(within, SPANS), STANDARDIZED, BYTES, BYTES // 128) == [*SPANS, None, (0, 255), (0, 1)]
    assert spans(*UNIT[:, None], *within((-1, 1))[::2, None]) == [(0, 1)] * 8 + [(-1, 1)] * 4
    assert spans(STANDARDIZED, within((-1, 1))) == [None, (-1, 1)]


@pytest.mark.parametrize("other", [BYTES[0], STANDARDIZED[0], 2 * UNIT[0] - 1.2, UNIT[0] - 0.5, 0.7 * UNIT[0] - 0.2])
def test_a_guessed_range_clips_no_content_away(other):
    read, _ = to_rgb(other, 0, 1, USUAL)
    assert np.corrcoef(read.ravel(), other.ravel())[0, 1] > 0.995


def test_overshoot_is_clipped_and_so_is_all_beyond_a_stated_range():
    overshooting = 1.2 * UNIT[0] - 0.1
    for values, look in ((overshooting, USUAL), (UNIT[0] - 0.5, Look.of({"levels": [0, 1]}))):
        read, _ = to_rgb(values, 0, 1, look)
        assert np.allclose(read, 255 * np.clip(values, 0, 1), atol=0.51)


def test_integers_give_their_pixels():
    wide = BYTES.astype(np.int64)
    for array in (wide, (wide - 128).astype(np.int8), (wide * 257).astype(np.uint16)):
        assert np.array_equal(pixels(array), BYTES)
    for array in (BYTES > 127, BYTES // 128, wide // 128 * 2 - 1):
        assert np.array_equal(pixels(array), BYTES // 128 * 255)


def test_a_guessed_contrast_is_marked_until_the_levels_are_stated():
    bright = np.concatenate([0.1 + 0.9 * UNIT, within((-1, 1))[:1]])
    hounsfield = BYTES.astype(np.int16) * 8 - 1000
    for array, levels in ((hounsfield, [-160, 240]), (UNIT - 0.47, [-0.47, 0.53])):
        assert UNCERTAIN_RANGE in decide(array)[0].read_as
        assert UNCERTAIN_RANGE not in decide(array, levels=levels)[0].read_as
    assert spans(bright) == [(-1, 1)]


@pytest.mark.parametrize("array", [STANDARDIZED, STANDARDIZED[..., :1], UNIT * 4095, UNIT / 255, BYTES - 120.0])
def test_an_unknown_scale_names_its_values_and_the_option(array):
    (found,) = decide(array)
    assert "an array of values" in found.problem
    assert "--training-levels" in found.problem


def test_a_mean_and_a_deviation_undo_the_standardization():
    of_bytes = {key: [255 * value for value in values] for key, values in IMAGENET.items()}
    assert np.array_equal(pixels(STANDARDIZED, levels=IMAGENET), BYTES)
    assert np.array_equal(pixels(STANDARDIZED, levels=of_bytes), BYTES)
    assert "three channels" in decide(STANDARDIZED[..., :1], levels=IMAGENET)[0].problem


@pytest.mark.parametrize(
    ("array", "levels", "span"),
    [(UNIT, [0, 4095], (0, 1)), (UNIT * 2 - 1, [0, 1], (-1, 1)), (UNIT, [-1, 1], (-1, 1)), (STANDARDIZED, [0, 1], None)],
)
def test_levels_that_the_values_contradict_are_said(array, levels, span):
    (found,) = decide(array, levels=levels)
    assert "contradict the stated levels" in found.problem + found.noticed
    assert spans(array, levels=levels) == [span]


def test_stating_the_range_that_is_found_changes_nothing():
    assert json.dumps(decide(UNIT, levels=[0.0, 1.0])) == json.dumps(decide(UNIT)) == '[[0, 1, "", "", []]]'
