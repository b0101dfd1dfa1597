"""Photographs, redrawn copies of them, and what the verifier finds in a pair."""

from functools import cache, partial

import cv2
import numpy as np
import skimage.data

from vidmem._audit.verify.copies import judge_pair
from vidmem._audit.verify.moments import Moment
from vidmem._audit.verify.pairs import Pair
from vidmem._audit.verify.rivals import Rival
from vidmem._inputs.datasets.recording import Recording

SIDE = 224


@cache
def photograph(name="astronaut", side=SIDE):
    return cv2.resize(getattr(skimage.data, name)(), (side, side), interpolation=cv2.INTER_AREA)


def redrawn(image, seed=0):
    """Every stroke lies some pixels off."""
    stream = np.random.default_rng(seed)
    shifts = cv2.resize(stream.normal(0, 7, (18, 18, 2)), (SIDE, SIDE))
    places = np.dstack(np.meshgrid(range(SIDE), range(SIDE))) + shifts
    return cv2.remap(image, places.astype(np.float32), None, cv2.INTER_LINEAR, borderMode=cv2.BORDER_REFLECT)


def moment(image, frames=1):
    return Moment(Recording.of_frames(np.stack([image] * frames), 8.0 * (frames > 1), (SIDE, SIDE)), 0, 2)


def judged(sample, source, layouts, others=(), score=0.6):
    rivals = [Rival(str(number), score, partial(moment, image)) for number, image in enumerate(others)]
    return judge_pair(Pair(moment(sample), moment(source)), score, rivals, [], layouts)
