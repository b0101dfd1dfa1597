"""An unconverged model draws small images pale and grainy. Its copies stay copies, and its other samples do not become any."""

from itertools import permutations

import cv2
import numpy as np
import pytest

from flags import BLACK, LOOK_ALIKES, WHITE, disc
from image_pairs import judged, moment, photograph
from narrow_domains import digit, icon, shoe
from vidmem._audit.extract.indexing import Features
from vidmem._audit.footage.shared_footage import DUPLICATE, shared_footage
from vidmem._audit.sources.relations import link_between
from vidmem._audit.verify.moments import Moment, at_frame_shown
from vidmem._inputs.datasets.recording import Recording

LOOKS = {
    "grey ground": (0.4, 1.0, 0.0),
    "low contrast": (0.35, 0.65, 0.0),
    "grain": (0.0, 1.0, 0.04),
    "grainy grey ground": (0.3, 1.0, 0.04),
    "grainy and bluish": (np.array([0.25, 0.3, 0.36]), np.array([0.75, 0.8, 0.86]), 0.04),
}
"""The levels that black and white get, 0..1, and the deviation of the noise as a fraction of their difference."""


def unconverged(image, look, seed=0):
    black, white, noise = LOOKS[look]
    grainy = image / 255 + np.random.default_rng(seed).normal(0, noise, (*image.shape[:2], 1))
    return (255 * (black + (white - black) * grainy).clip(0, 1)).astype(np.uint8)


def small(image, side=32):
    return cv2.resize(image, (side, side), interpolation=cv2.INTER_AREA)


@pytest.mark.parametrize("look", LOOKS)
def test_a_digit_is_a_copy_of_itself_alone(look):
    digits = [digit(seed) for seed in range(3)]
    for one, other, rival in permutations(digits):
        assert not judged(unconverged(one, look), other, None, score=0.4).verified
        assert judged(unconverged(one, look), one, None, [other, rival], score=0.4).verified


@pytest.mark.parametrize("look", LOOKS)
@pytest.mark.parametrize("side", [32, 64])
def test_colour_images_stay_copies(look, side):
    for image in (photograph(side=side), small(shoe(0), side), small(LOOK_ALIKES["cross"][0], side)):
        assert judged(unconverged(image, look), image, None, score=0.4).verified
    assert not judged(unconverged(small(icon(1), side), look), small(icon(0), side), None, score=0.4).verified


@pytest.mark.parametrize("look", ["grey ground", "low contrast"])
@pytest.mark.parametrize("kind", LOOK_ALIKES)
def test_fading_does_not_excuse_other_colours(kind, look):
    for one, other in permutations(map(small, LOOK_ALIKES[kind])):
        assert not judged(unconverged(one, look), other, None).verified


def test_a_paler_drawing_in_training_is_no_rival_version_or_duplicate():
    dark = small(disc(WHITE, BLACK))
    pale = unconverged(dark, "grey ground")
    for source, other in permutations((dark, pale)):
        found = judged(source, source, None, [other])
        assert (found.verified, found.duplicates) == (True, ())
        files = [Features(moment(image).recording, np.zeros(1, int), np.full((1, 4), 0.5)) for image in (source, other)]
        assert link_between(*files) is None
        assert shared_footage(*files).relation != DUPLICATE


def test_a_small_video_is_compared_at_the_frame_that_the_sample_shows():
    def frame(step, seed=0):
        canvas = np.zeros((64, 64, 3), np.uint8)
        canvas[:28, 3 * step :][:, :28] = digit(seed)
        canvas[36:, 36 - 3 * step :][:, :28] = digit(seed + 1)
        return canvas

    source = Moment(Recording.of_frames(np.stack([*map(frame, range(12))]), 8.0, (256, 256)), 4, 3)
    copy, other = (moment(unconverged(image, "grainy grey ground")).image for image in (frame(6), frame(6, seed=5)[::-1]))
    assert at_frame_shown(source, copy).frame == 6
    assert at_frame_shown(source, other) is source
