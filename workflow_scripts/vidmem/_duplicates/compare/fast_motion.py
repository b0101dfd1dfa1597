"""A second look at a sample whose source moves too fast for its changes to be compared. See `has_frames_of_source`.

Videos are sampled at a few frames a second. In a fight or a quick pan, most frames of a copy fall between two of its source.
"""

from __future__ import annotations

import numpy as np

from ..._align.images import Image, correlation
from ..._align.overlays import EQUAL_CORRELATION
from ..._verify.changes import SEGMENT_S
from ..._verify.pairs import MAX_NEAR_DIFFERING, Pair
from .same_frames import SIDE, Frame, frames_around, likeness_under, same_frames
from .second_look import moves_fast
from .views import View, pixel_warp

MIN_UNREGISTERED_SCORE = 0.8
"""GSSCD from which a slower pair gets the second look, too, if its matching frames could not be registered."""
MAX_STATE_CORRELATION = 0.8
"""Correlation below which two frames of the sample differ. Gestures before a fixed camera mostly stay above it."""
MIN_FOUND_CORRELATION = 0.95
"""Correlation from which a frame of the sample is one of the source."""
MIN_FOUND_SHARE = 0.6
"""Share of the sample's frames in a segment that must be found. Blurred and dark frames are not."""
MIN_FOUND_STATES = 4
"""Frames among those that must differ from each other. Another take may pass through one view, but not through several."""


def has_frames_of_source(pair: Pair, score: float) -> bool:
    """Whether the frames of a video are among all frames of its source's file. Raises ClipError if a file is lost."""
    sample, source = pair.sample.recording, pair.source.recording
    is_unregistered = score >= MIN_UNREGISTERED_SCORE and not pair.overlay.shows_one_scene
    if not is_unregistered and not moves_fast(source, pair.source.frame, SEGMENT_S / 2):
        return False
    second, source_second = pair.sample.frame / sample.fps, pair.source.frame / source.fps
    tried = same_frames(sample, source, [(second + step / sample.fps, source_second) for step in (0, -1, 1)])
    closest = next(tried)
    if closest.view.is_broad and closest.view.correlation < EQUAL_CORRELATION:  # a blurred frame registers badly
        closest = max([closest, *tried], key=lambda frame: frame.view.closeness)
    if not closest.view.is_nearly_equal:
        return False
    numbers = sorted(pair.sample.span, key=lambda number: abs(number - pair.sample.frame))[: round(SEGMENT_S * sample.fps)]
    shown = [Frame(number / sample.fps, pixels) for number, pixels, _ in sample.pictures(sorted(numbers))]
    (stored,) = frames_around(source, [closest.seconds[1]], 2 * SEGMENT_S, SIDE)
    views = (_with_closest(frame, stored, closest.view) for frame in shown)
    found = [
        view.sample.detail
        for view in views
        if view.correlation >= MIN_FOUND_CORRELATION and view.differing <= MAX_NEAR_DIFFERING
    ]
    states: list[np.ndarray] = []
    for detail in found:
        if all(correlation(detail, state) < MAX_STATE_CORRELATION for state in states):
            states.append(detail)
    return len(found) >= MIN_FOUND_SHARE * len(shown) and len(states) >= MIN_FOUND_STATES


def _with_closest(frame: Frame, stored: list[Frame], known: View) -> View:
    """A frame of the sample with the closest one of the source, under the registration of another moment."""
    closest = stored[np.argmax(likeness_under(known, [(frame, other) for other in stored]))]
    images = Image(frame.pixels), Image(closest.pixels)
    return View(*images, pixel_warp(known, (images[0].grey.shape, images[1].grey.shape)))
