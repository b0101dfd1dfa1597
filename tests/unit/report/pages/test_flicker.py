"""What flashes more than three times a second is told from what moves."""

import numpy as np
import pytest

from vidmem._report.exhibits.playable_clips import flickers


def flashing(times_a_second, fps=24, share=1.0):
    """A second that turns from dark to light and back so many times."""
    frames = np.full((fps, 20, 20, 3), 40, np.uint8)
    light = np.floor(np.arange(fps) * 2 * times_a_second / fps) % 2 == 1
    frames[light, : round(20 * share)] = 200
    return frames


@pytest.mark.parametrize(("clip", "found"), [
    (flashing(2), False), (flashing(3), False), (flashing(6), True), (flashing(6, share=0.2), False), (flashing(0), False),
    (np.linspace(0, 255, 24).astype(np.uint8)[:, None, None, None] * np.ones((1, 8, 8, 3), np.uint8), False),
])  # fmt: skip
def test_flashes_are_counted_where_they_fill_a_quarter_of_the_picture(clip, found):
    assert flickers(clip, 24) == found
