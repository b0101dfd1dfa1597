"""Decide once for the arrays of one shape whether their first axis counts images or frames. Standard library only."""

from __future__ import annotations

from collections.abc import Sequence
from enum import IntEnum, auto

SET_AXES = "array_axes"
UNCERTAIN_AXES = "uncertain_axes"
"""Marks in Item.read_as: of an array whose axes are not those that it suggests alone, and of one whose axes are in doubt."""
TIME_FIRST = "time_first"
"""Mark in Item.read_as of an array whose first axis counts, or may count, the frames of the videos along its second."""
AXES_HINT = "state the axes with --axes, such as NHWC for images, THWC for a video, and NTHW or TNHW for grey videos"
MIN_VIDEO_SHARE = 0.25
"""Images hardly ever continue each other by chance, while the frames of a sample often flicker too much to do so."""


class Shows(IntEnum):
    """What the values of one array show of its first axis."""

    FRAMES = auto()
    PERHAPS_FRAMES = auto()
    NOTHING = auto()
    IMAGES = auto()


def are_videos(arrays: Sequence[Shows]) -> bool:
    """Whether the arrays of one shape are a video each. An array leaves them only if its own values prove the opposite.

    >>> are_videos([Shows.FRAMES, Shows.NOTHING]), are_videos([Shows.FRAMES, Shows.IMAGES, Shows.NOTHING])
    (True, False)
    """
    n_videos = arrays.count(Shows.FRAMES)
    return n_videos > arrays.count(Shows.IMAGES) and n_videos >= MIN_VIDEO_SHARE * len(arrays)
