"""Equations 6 to 8 of the video paper, as functions on arrays."""

import numpy as np
import pytest

from magnitude_equations import equation_6, equation_7, equation_8
from vidmem._video_paper.method.magnitudes import content_magnitude, motion_magnitude
from vidmem.errors import VidmemError


def test_an_image_has_the_magnitude_of_equation_6(stream):
    conditional, unconditional = stream.normal(size=(2, 4, 3, 5))
    assert content_magnitude(conditional[None], unconditional[None]) == pytest.approx(equation_6(conditional, unconditional))


@pytest.mark.parametrize(("magnitude", "equation"), [(content_magnitude, equation_7), (motion_magnitude, equation_8)])
def test_the_magnitudes_are_equations_7_and_8(stream, magnitude, equation):
    branches = stream.normal(size=(2, 4, 6, 3, 5))
    assert magnitude(*branches, frame_axis=1) == pytest.approx(equation(*branches))
    assert magnitude(*branches.swapaxes(1, 2)) == pytest.approx(equation(*branches))


@pytest.mark.parametrize("frames", [2, 64])
def test_one_copied_frame_counts_fully_even_in_half_precision(frames):
    unconditional = np.zeros((frames, 100), np.float16)
    conditional = unconditional.copy()
    conditional[1] = 300
    assert content_magnitude(conditional, unconditional) == 3000
    assert motion_magnitude(conditional, unconditional) == 3000


@pytest.mark.parametrize("magnitude", [content_magnitude, motion_magnitude])
@pytest.mark.parametrize(
    ("conditional", "shape", "axis", "message"),
    [
        (np.ones((2, 3)), (1, 3), 0, "same shape"),
        (np.ones(3), (3,), 0, "2 to 4 axes"),
        (np.ones((1, 2, 2, 2, 2)), (1, 2, 2, 2, 2), 0, "one sample"),
        (np.ones((0, 3)), (0, 3), 0, "empty"),
        (np.ones((2, 3)), (2, 3), 2, "frame_axis"),
        (np.full((2, 3), np.nan), (2, 3), 0, "finite"),
    ],
)
def test_wrong_predictions_are_refused(magnitude, conditional, shape, axis, message):
    with pytest.raises(VidmemError, match=message):
        magnitude(conditional, np.zeros(shape), frame_axis=axis)


def test_an_image_has_no_motion_magnitude():
    with pytest.raises(VidmemError, match="at least 2 frames"):
        motion_magnitude(np.ones((1, 3)), np.zeros((1, 3)))
