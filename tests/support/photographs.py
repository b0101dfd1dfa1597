"""Square photographs from the data of scikit-image."""

from functools import cache

import cv2
import numpy as np
import skimage.data

NAMES = ("astronaut", "coffee", "chelsea", "rocket", "camera", "coins", "immunohistochemistry", "hubble_deep_field")


@cache
def _loaded(name):
    whole = np.atleast_3d(getattr(skimage.data, name)())
    return np.broadcast_to(whole, (*whole.shape[:2], 3)).copy()


@cache
def photograph(number, side=128):
    return cv2.resize(_loaded(NAMES[number]), (side, side), interpolation=cv2.INTER_AREA)
