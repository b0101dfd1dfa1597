"""Compare two videos by all frames of their files, and not only by the sampled ones. See `second_look`.

Videos are sampled at a few frames a second. In fast motion or at another speed, the frames of a copy fall between those of
its source. And only the very same frames tell a duplicate from a close repetition. _audit/align/movement.py measures.

Special cases:
    * Reading all frames is costly. So it is done only for pairs that agree, and for high-scoring pairs that change roughly
      alike or move too fast for their sampled frames to tell.
    * Beyond speeds of 1/4 to 4, a copy verifies only by having the same frames. For a time lapse, these are sought within 30
      seconds of the match.
    * In a wide shot, a speaker's lips are too small for the comparison. So if nothing seems to move, the test is repeated on a
      close-up of the liveliest place.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import partial
from itertools import chain

import cv2
import numpy as np

from ..._inputs.datasets.recording import Recording
from ..align.images import GRID_SIDE, Image
from ..align.movement import SEGMENT_S, FrameMatch, Frames, correlations_of, match_frames, rough_correlation, shared_variances
from ..align.overlays import EQUAL_CORRELATION
from ..align.speed import fitted_line
from ..align.thumbnails import Thumbnail
from ..verify.agreement import MIN_REDRAWN_SCORE, pixels_agree
from ..verify.moments import Moment, on_grid
from ..verify.pairs import Pair
from .same_frames import CLOCK_HZ, FRAME_REACH_S, SIDE, SameFrame, frames_around, same_frames
from .second_look import moves_fast
from .views import View, pixel_warp

MIN_UNREGISTERED_SCORE = 0.8
"""GSSCD from which the files of a pair are read, although its matching frames could not be registered."""
MIN_CLOSEST_CORRELATION = 0.95
"""Correlation that some pair of sampled frames reaches if two videos have the same frames, and do not move fast."""
MIN_ROUGH_CORRELATION = 0.4
"""Correlation of the changes of the sampled frames, at the speed that fits them, from which the files are read."""
TIME_LAPSE_REACH_S = 30.0
"""Seconds on either side of the matching frame in which the frames of a time lapse are sought."""
MIN_TIME_LAPSE_STEP = 2
"""A sample may be a time lapse if it changes more from frame to frame than its source does in so many frames."""
MIN_SLOW_MOTION_STEP = 3
"""A sample may be in slow motion if it changes less in so many frames than its source does from frame to frame."""

StoredFrames = dict[float, np.ndarray]
"""Frames of a file in grey levels, uint8 [h, w], by their seconds in ascending order."""


def second_look(pair: Pair, score: float) -> FrameMatch:
    """How two videos with this GSSCD agree, at any speed. Most pairs are ruled out by their sampled frames, which cost less.

    Raises:
        ClipError: a file cannot be read again.
    """
    if score < MIN_REDRAWN_SCORE and not pixels_agree(pair):
        return FrameMatch()
    is_promising = _may_have_same_frames(pair) if pair.overlay.shows_one_scene else score >= MIN_UNREGISTERED_SCORE
    if not is_promising and not moves_fast(pair.source.recording, pair.source.frame, SEGMENT_S / 2):
        return FrameMatch()
    closest = _closest_frame(pair)
    return _match_around(closest, pair) if closest.view.is_nearly_equal else FrameMatch()


def _may_have_same_frames(pair: Pair) -> bool:
    """Whether two videos of one scene agree, change roughly alike, or run at speeds too different to tell."""
    if pixels_agree(pair):
        return True
    if not pair.change:
        return False
    sample, source = pair.frames
    if correlations_of(sample.details, source.details).max() < MIN_CLOSEST_CORRELATION:
        return False
    fps = pair.sample.recording.fps
    is_slow_motion = _likeness(sample, MIN_SLOW_MOTION_STEP) > _likeness(source, 1)
    if is_slow_motion or _is_time_lapse(pair):
        return True
    return rough_correlation(sample, source, pair.sample.frame / fps, fps) >= MIN_ROUGH_CORRELATION


def frames_in_files(pair: Pair, speed: float) -> FrameMatch:
    """How two videos agree around their matching frames, at a roughly known speed. Raises ClipError if a file is lost."""
    closest = _closest_frame(pair)
    return _match_around(closest, pair, speed) if closest.view.is_broad and not closest.view.is_recoloured else FrameMatch()


def _match_around(closest: SameFrame, pair: Pair, speed: float | None = None) -> FrameMatch:
    sample, source = pair.sample.recording, pair.source.recording
    view = closest.view
    drawn = _stored(sample, *_reach_of(pair.sample))
    if not speed and _is_time_lapse(pair):
        shown = _stored(source, _seconds_of_time_lapse(pair, view), FRAME_REACH_S / 2)
    else:
        shown = _stored(source, *_reach_of(pair.source))
    match = partial(match_frames, second=closest.seconds[0], fps=sample.fps, speed=speed)
    frames = _on_grid(drawn, view.sample, view, np.eye(2, 3)), _on_grid(shown, view.source, view, view.warp)
    whole = match(*frames, view.inside)
    if whole.moves:
        return whole
    # In a wide shot, the lips of a speaker are smaller than a pixel of the grid.
    variances = shared_variances(frames[0].details, frames[1].details)
    place = np.array(cv2.minMaxLoc(variances)[3]) / variances.shape[::-1]
    close_up = match(*_close_ups(drawn, shown, view, place))
    return close_up._replace(differing=max(close_up.differing, view.differing)) if close_up.moves else whole


def _reach_of(moment: Moment) -> tuple[list[float], float]:
    """The middle of a moment and the seconds on either side, as frames_around takes them."""
    first = moment.span.start / moment.recording.fps
    end = moment.span.stop / moment.recording.fps - 1 / CLOCK_HZ  # the frame at the stop may be of the next shot
    return [(first + end) / 2], (end - first) / 2


def _closest_frame(pair: Pair) -> SameFrame:
    """The frames of both files that are closest to each other, near the matching ones."""
    sample, source = pair.sample.recording, pair.source.recording
    second, source_second = pair.sample.frame / sample.fps, pair.source.frame / source.fps
    tried = same_frames(sample, source, [(second + step / sample.fps, source_second) for step in (0, -1, 1)])
    closest = next(tried)
    may_be_blurred = closest.view.is_broad and closest.view.correlation < EQUAL_CORRELATION
    if may_be_blurred and moves_fast(source, pair.source.frame, SEGMENT_S / 2):  # such a frame registers badly
        closest = max([closest, *tried], key=lambda frame: frame.view.closeness)
    return closest


def _stored(video: Recording, seconds: Sequence[float], reach_s: float) -> StoredFrames:
    """All frames of a file within reach of some seconds."""
    frames = sorted(chain(*frames_around(video, seconds, reach_s, SIDE, in_grey=True)), key=lambda frame: frame.second)
    return {frame.second: frame.pixels for frame in frames}


def _on_grid(frames: StoredFrames, image: Image, view: View, warp: np.ndarray) -> Frames:
    """Frames on the grid of a view. `image` is their video's frame in that view, and `warp` the map from the sample to it."""
    greys = [*map(Thumbnail.halved, frames.values())]
    return Frames.of(np.array([*frames]), on_grid(greys, image, view.sample, warp), view.inside)


def _close_ups(drawn: StoredFrames, shown: StoredFrames, view: View, place: np.ndarray) -> tuple[Frames, Frames, np.ndarray]:
    """A square of GRID_SIDE pixels of the sample in both videos, and its mask. `place` is its middle, in fractions (x, y)."""
    shapes = view.sample.pixels.shape, view.source.pixels.shape
    frame_size = np.array(shapes[0][1::-1])
    size = np.minimum(frame_size, GRID_SIDE)
    to_sample = np.eye(3)
    to_sample[:2, 2] = np.clip(place * frame_size - size / 2, 0, frame_size - size).round()

    def cut(grey: np.ndarray, warp: np.ndarray) -> np.ndarray:
        flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
        return cv2.warpAffine(grey, warp @ to_sample, size.tolist(), flags=flags, borderMode=cv2.BORDER_REPLICATE)

    def close_up(frames: StoredFrames, warp: np.ndarray) -> Frames:
        greys = [cut(grey, warp) for grey in frames.values()]
        return Frames.of(np.array([*frames]), np.array(greys, np.float32), inside)

    inside = cut(cv2.resize(view.shared, frame_size.tolist()), np.eye(2, 3)) == 255
    return close_up(drawn, np.eye(2, 3)), close_up(shown, pixel_warp(view, shapes)), inside


def _is_time_lapse(pair: Pair) -> bool:
    """Whether the sample may run through its source so fast that it leaves the compared seconds, as spread frames do."""
    sample, source = pair.frames
    goes_on = pair.source.recording.frames > len(pair.source.span)
    return goes_on and _likeness(sample, 1) < _likeness(source, MIN_TIME_LAPSE_STEP)


def _likeness(frames: Frames, step: int) -> float:
    """The median correlation of sampled frames that lie so many apart; NaN if there are too few."""
    if len(frames.details) <= step:
        return math.nan
    return float(np.median(correlations_of(frames.details, frames.details).diagonal(step)))


def _seconds_of_time_lapse(pair: Pair, view: View) -> list[float]:
    """The seconds of the source that the frames of the sample show, by the sampled frames of a long stretch of it."""
    stretch = Moment(pair.source.recording, pair.source.frame, TIME_LAPSE_REACH_S)
    sample, source = (
        Frames.of(np.array(moment.span) / moment.recording.fps, on_grid(moment.greys, image, view.sample, warp), view.inside)
        for moment, image, warp in ((pair.sample, view.sample, np.eye(2, 3)), (stretch, view.source, view.warp))
    )
    line = fitted_line(sample.details, source.details, sample.seconds, source.seconds)
    return line.at(sample.seconds).clip(source.seconds[0], source.seconds[-1]).tolist()
