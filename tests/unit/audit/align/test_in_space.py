"""Registration finds the map from one image to another."""

import cv2
import numpy as np
import pytest

from photographs import photograph
from vidmem._audit.align.images import Image as Registrable
from vidmem._audit.align.in_space import overlay


def test_matching_points_are_found_in_a_mirror_as_in_the_mirror_image():
    turned = cv2.warpAffine(photograph(0, 200), cv2.getRotationMatrix2D((100, 100), 20, 1.3), (200, 200))
    plain, mirrored = (overlay(Registrable(one), Registrable(photograph(0, 200))) for one in (turned, turned[:, ::-1]))
    assert mirrored.inliers == pytest.approx(plain.inliers, rel=0.25)
    assert plain.inliers > 40
    assert np.linalg.det(mirrored.warp[:, :2]) == pytest.approx(-1 / 1.3**2, abs=0.02)
