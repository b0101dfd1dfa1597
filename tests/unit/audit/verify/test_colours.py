"""In a flat drawing, colour is content. In a photograph, or in a sprite with detail, it is not."""

import cv2
import numpy as np
import pytest

from flags import BLUE, GREEN, LOOK_ALIKES, RED, WHITE, YELLOW, arrow, cross, disc, upright
from image_pairs import judged, moment, photograph
from narrow_domains import planted, shoe
from vidmem._audit.extract.indexing import Features
from vidmem._audit.footage.shared_footage import DUPLICATE, SCENE, shared_footage
from vidmem._audit.sources.relations import link_between
from vidmem._audit.verify.agreement import is_same_footage, is_same_lettering
from vidmem._audit.verify.copies import judge_pair
from vidmem._audit.verify.moments import Moment
from vidmem._audit.verify.pairs import Pair
from vidmem._inputs.datasets.recording import Recording


def compressed(image):
    return cv2.imdecode(cv2.imencode(".jpg", image, [cv2.IMWRITE_JPEG_QUALITY, 50])[1], cv2.IMREAD_COLOR)


def tiny(image):
    return cv2.resize(image, (36, 24), interpolation=cv2.INTER_AREA)


def grey(image):
    return cv2.cvtColor(cv2.cvtColor(image, cv2.COLOR_RGB2GRAY), cv2.COLOR_GRAY2RGB)


def graded(image):
    return (255 * (image / 255) ** 0.7 * (1.1, 0.95, 0.75)).clip(0, 255).astype(np.uint8)


def features(*frames):
    recording = Recording.of_frames(np.stack(frames), 8.0 * (len(frames) > 1), (256, 256))
    keyframes = np.arange(0, len(frames), 4)
    return Features(recording, keyframes, np.full((len(keyframes), 4), 0.5))


def rolling(colour):
    return features(*(disc(WHITE, colour, left=40 + 7 * step, radius=30) for step in range(16)))


@pytest.mark.parametrize("stored", [np.copy, compressed, tiny])
@pytest.mark.parametrize("kind", LOOK_ALIKES)
def test_the_same_shapes_in_other_colours_are_no_copy(kind, stored):
    one, other = map(stored, LOOK_ALIKES[kind])
    assert not judged(one, other, None).verified
    assert not judged(other, one, None).verified


@pytest.mark.parametrize("kind", LOOK_ALIKES)
def test_a_tinted_copy_verifies_and_its_look_alike_is_neither_a_rival_nor_a_duplicate(kind):
    source, other = LOOK_ALIKES[kind]
    tinted = (source * (1.0, 0.96, 0.92)).astype(np.uint8)
    found = judged(compressed(planted(tinted)), source, None, [other])
    assert found.verified
    assert not found.duplicates


@pytest.mark.parametrize("kind", LOOK_ALIKES)
def test_look_alikes_are_neither_versions_nor_duplicates(kind):
    one, other = LOOK_ALIKES[kind]
    assert link_between(features(one), features(other)) is None
    assert shared_footage(features(one), features(other)).relation in ("", SCENE)


def test_a_compressed_flag_is_a_version_and_a_duplicate():
    flag = cross(RED, WHITE, BLUE)
    assert link_between(features(compressed(flag)), features(flag)).is_version
    assert shared_footage(features(compressed(flag)), features(flag)).relation == DUPLICATE


@pytest.mark.parametrize("drawing", [cross(BLUE, YELLOW), arrow(RED)])
def test_a_drawing_stays_a_copy_in_grey_and_in_a_mirror_that_moves_its_shapes(drawing):
    assert judged(grey(drawing), drawing, None).verified
    assert judged(cv2.flip(drawing, 1), drawing, None).verified


@pytest.mark.parametrize("edit", [grey, graded, lambda image: np.roll(image, 1, axis=2)])
@pytest.mark.parametrize("image", [photograph(), shoe(0)], ids=["photograph", "product"])
def test_a_photograph_stays_a_copy_in_any_colours(image, edit):
    assert judged(edit(image), image, None).verified


def test_a_small_performer_on_a_dark_stage_stays_a_copy_under_other_light():
    stage = np.full((224, 224, 3), 15, np.uint8)
    stage[60:130, 80:150] = photograph(side=70)
    lit = (0.7 * stage + (20, 20, 75)).astype(np.uint8)
    assert judged(lit, stage, None).verified


@pytest.mark.parametrize("zoom", [1, 8])
def test_a_sprite_with_detail_stays_a_copy_in_other_colours(zoom):
    shades = np.full((16, 16), 0)
    shades[1:15, 3:13] = 1
    shades[2:14, 4:12] = np.random.default_rng(0).integers(2, 5, (6, 4)).repeat(2, axis=0).repeat(2, axis=1)
    shades = shades.repeat(zoom, axis=0).repeat(zoom, axis=1)
    red = np.array([WHITE, (0, 0, 0), (130, 20, 20), RED, (250, 140, 140)], np.uint8)
    green = np.array([WHITE, (0, 0, 0), (10, 80, 30), GREEN, (110, 220, 130)], np.uint8)
    assert judged(red[shades], green[shades], None).verified


@pytest.mark.parametrize("frames", [1, 8])
def test_blank_samples_and_still_videos_need_the_same_colours(frames):
    italy, france = (moment(upright(colour, WHITE, RED), frames) for colour in (GREEN, BLUE))
    for is_same in (is_same_lettering, is_same_footage):
        assert is_same(Pair(italy, italy))
        assert not is_same(Pair(italy, france))


@pytest.mark.parametrize(("colour", "is_copy"), [(RED, True), (GREEN, False)])
def test_an_animation_needs_the_same_colours(colour, is_copy):
    one, other = rolling(colour), rolling(RED)
    pair = Pair(Moment(one.recording, 8, 2), Moment(other.recording, 8, 3))
    assert judge_pair(pair, 0.9, [], [], None).verified == is_copy
    assert (shared_footage(one, other).relation == DUPLICATE) == is_copy
    assert (link_between(one, other) is not None) == is_copy
