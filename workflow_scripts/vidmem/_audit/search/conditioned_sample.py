"""Align a sample, its input and a real video in space and time, and score the sample beyond that input."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import compress, product
from pathlib import Path
from typing import Any, NamedTuple

import cv2
import numpy as np

from ..._inputs.datasets.items.item import Item, Place
from ..._inputs.datasets.layouts import LAYOUTS
from ..._inputs.datasets.reading import wanted_of
from ..._inputs.datasets.recording import Recording
from ..._inputs.datasets.sample_provenance import INPUT, LAST_INPUT, MIN_LIKENESS
from ..._inputs.video.crops import SAME_VIEW, WHOLE, Box, View, find_view, likeness
from ..._metrics.continuation import SIDE, beyond_input, shows_input, small
from ...errors import ClipError, VidmemError

RELATED = 0.6
"""Likeness from which a frame shows the scene of the input."""
NEARLY_THE_INPUT = 0.8
"""Likeness from which the input may lie between a sampled frame and its neighbours."""
COMPARED = 64
"""Most frames of a sample that are compared."""
SEARCHED = 4096
"""Most frames of a target in which the input is looked for."""
FINER = 3
"""How many times its sampling rate a real video is read at, to find the very frame that the model was given."""
KEPT_SIDE = 2 * SIDE
"""Most pixels of a side at which frames are held, so that a crop of them is still sharp."""
MAX_START_DISTANCE = 1.5
"""A sample starts at a later frame of a video if the first frame is so many times further from it, by 1 - likeness."""

MIN_DEPARTURE = 0.01
"""A frame has moved on from the first one if 1 - likeness exceeds this, and four times the sample's own error."""


class Origin(NamedTuple):
    """The number of the frame of a real video that is most like an input, and where that frame lies in the input."""

    frame: int
    view: View


def _read(video: Recording, first: int, last: int, fitted: bool) -> list[np.ndarray]:
    """Frames uint8 [H, W, 3] of a range, up to the video's end: `fitted` to the size of their set, or else uncropped."""
    frames = []
    for _, frame, _ in video.pictures(range(max(0, first), last)):
        frame = video.fitted(frame) if fitted else frame
        size = [min(KEPT_SIDE, side) for side in frame.shape[1::-1]]
        frames.append(cv2.resize(frame, size, interpolation=cv2.INTER_AREA))
    return frames


def _read_backwards(video: Recording, first: int, last: int) -> list[np.ndarray]:
    """Uncropped frames of a range that is counted from the video's end. A frame behind its real end repeats the last one."""
    start, stop = max(0, video.frames - last), video.frames - max(0, first)
    frames = _read(video, start, stop, fitted=False)
    return frames[-1:] * (stop - start - len(frames)) + frames[::-1]


@dataclass
class ConditionedSample:
    """A sample with its input.

    Attributes:
        frames, given: its first frames, and the last one that it was given, as `_read` returns them.
        n_given: frames of the input.
        starts: the places of its first generated frame that are possible, the likeliest first.
        of_target: whether the input is the beginning of its target. The model then ran here, and saw fitted frames.
        is_backwards: whether the input is the frame to end on. All videos are then read from their ends.
        other_end: the frame at its other end, if the model was given that one, too.
    """

    video: Recording
    frames: list[np.ndarray]
    given: np.ndarray
    n_given: int
    starts: tuple[int, ...]
    of_target: bool
    is_backwards: bool = False
    other_end: np.ndarray | None = None

    def _read(self, video: Recording, first: int, last: int) -> list[np.ndarray]:
        return _read_backwards(video, first, last) if self.is_backwards else _read(video, first, last, self.of_target)

    def of_own(self, target: Recording) -> float:
        """The score against its target, 0..1."""
        if self.of_target:
            return self._beyond(target, Origin(self.n_given - 1, View(WHOLE, 1.0)))
        return self._beyond(target, self._origin(target, 0, SEARCHED, 0))

    def likeness_to_start(self, real: Recording) -> float:
        """How well its input fits the beginning of a real video, as a correlation."""
        return self._origin(real, 0, self.n_given, self.n_given - 1).view.likeness

    def of_other(self, reference: Recording, frame: int, theirs: int, speed: float | None) -> float:
        """The score against another clip, 0..1; 1 if the input has no part in their match.

        Args:
            frame, theirs: the frames of the sample and of the clip that match best.
            speed: seconds of the clip for a second of the sample, if the search has aligned them.
        """
        if self.is_backwards:
            frame, theirs = max(0, self.video.frames - 1 - frame), max(0, reference.frames - 1 - theirs)
        reach = 2 * max(len(self.frames), frame)
        origin = self._origin(reference, theirs - reach, theirs + reach, theirs - frame + self.starts[0] - 1)
        if origin.view.likeness >= RELATED or self.shows_input(frame):
            return self._beyond(reference, origin, speed)
        return 1.0

    @cached_property
    def _box(self) -> Box:
        """Where its frames lie in its input."""
        return find_view(self.given, self.frames[np.clip(self.starts[0] - 1, 0, len(self.frames) - 1)]).box

    def shows_input(self, number: int) -> bool:
        """Whether a frame, counted in its direction, shows the scene of its input."""
        (frame,) = self._read(self.video, number, number + 1)
        moved = shows_input(small([self.given], self._box)[0], small([frame])[0])
        return moved >= RELATED or find_view(self.given, frame).likeness >= NEARLY_THE_INPUT

    def _origin(self, truth: Recording, first: int, last: int, expected: int) -> Origin:
        """Find the input in a range of frames. Its crop is sought in the first frame and in the expected one."""
        first = max(0, first)
        frames = self._read(truth, first, last)
        if not frames:
            return Origin(first, View(WHOLE, 0.0))
        probed = {0, int(np.clip(expected - first, 0, len(frames) - 1))}
        views = {number: find_view(self.given, frames[number]) for number in probed}
        for box in {WHOLE, *(view.box for view in views.values())}:
            shared = box.overlap(WHOLE)
            given = small([self.given], shared)[0]
            best = int(np.argmax([likeness(given, small([frame], shared.within(box))[0]) for frame in frames]))
            if best not in views:
                views[best] = find_view(self.given, frames[best])
        best = max(sorted(views), key=lambda number: views[number].likeness)
        return Origin(first + best, views[best])

    def _beyond(self, truth: Recording, origin: Origin, speed: float | None = None) -> float:
        """The highest score against the frames after the origin: frame by frame, second by second, or at a speed."""
        by_time = truth.fps / self.video.fps if self.video.fps else 1.0
        steps = {1.0, by_time, by_time * (speed or 1.0)}
        has_more_frames = truth.fps and truth.held is None and not LAYOUTS[truth.kind].recorded
        if has_more_frames and not self.of_target and origin.view.likeness >= NEARLY_THE_INPUT:
            truth = replace(truth, fps=FINER * truth.fps, frames=FINER * truth.frames, offset=FINER * truth.offset)
            middle = FINER * origin.frame + (FINER - 1) * self.is_backwards
            origin = self._origin(truth, middle - FINER + 1, middle + FINER, middle)
            steps = {FINER * step for step in steps}

        shared = WHOLE.overlap(self._box).overlap(origin.view.box)
        if not shared.area:
            return 0.0
        last = origin.frame + 2 + round(len(self.frames) * max(steps))
        after = small(self._read(truth, origin.frame + 1, last), shared.within(origin.view.box))
        frames = small(self.frames, shared.within(self._box))
        given = small([self.given], shared)[0]
        further = [] if self.other_end is None else [small([self.other_end], shared.within(self._box))[0]]
        scores = [0.0]
        for start, step in product(self.starts, steps):
            own = np.arange(max(0, start), len(frames))
            theirs = np.rint((own - start + 1) * step).astype(int) - 1
            known = (theirs >= 0) & (theirs < len(after))
            scores.append(beyond_input(frames[own[known]], after[theirs[known]], given, *further))
        return max(scores)


def conditioned_samples(
    provenance: str, video: Recording, target: Recording | None, corpus: Mapping[str, Any]
) -> list[ConditionedSample]:
    """A sample with each input that its provenance names, the start first. Raises VidmemError if one cannot be read."""
    about = json.loads(provenance)
    if about.get("first_frame") and target:
        count = about.get("given_frames", 1)
        start = count - about.get("drop_frames", 0)
        frames = _read(video, 0, COMPARED + max(0, start), fitted=True)
        return [ConditionedSample(video, frames, _read(target, count - 1, count, fitted=True)[0], count, (start,), True)]

    samples = [_with_input(video, about[key], corpus, key == LAST_INPUT) for key in (INPUT, LAST_INPUT) if about.get(key)]
    if len(samples) == 2:
        start, end = samples
        if not end.shows_input(0):  # only the first seconds of the sample were read
            return [start]
        # A sample that only fades from one to the other resembles the truth beyond either of them.
        start.other_end, end.other_end = end.frames[0], start.frames[0]
    return samples


def score_beyond_first_frame(video: Recording, real: Recording, matching: int) -> float | None:
    """The score that a sample would have against a real video if its model had been given the first frame of that, 0..1.

    Args:
        matching: the frame of the real video that matches the sample best.

    Returns:
        None if one of the two is an image, or if the sample does not start with that frame.
    """
    if min(video.frames, real.frames) < 2:
        return None
    (given,), (first,) = (_read(one, 0, 1, fitted=False) for one in (video, real))
    start = Origin(0, find_view(given, first))
    if start.view.likeness < MIN_LIKENESS:
        return None
    sample = ConditionedSample(video, _read(video, 0, COMPARED + 1, fitted=False), given, 1, (1,), False)
    # Before a fixed camera, every frame resembles the first one.
    closest = sample._origin(real, matching - COMPARED, max(COMPARED, matching + 1), matching)
    if start.view.likeness < SAME_VIEW and 1 - start.view.likeness > MAX_START_DISTANCE * (1 - closest.view.likeness):
        return None
    return sample._beyond(real, start)


def stays_at_first_frame(video: Recording, real: Recording) -> bool:
    """Whether a sample starts with the first frame of a real video, and none of its frames follows when that video moves on.

    The score beyond the first frame cannot tell, because it is also low for an exact copy of a pan.
    """
    if min(video.frames, real.frames) < 2:
        return False
    view = find_view(*(_read(one, 0, 1, fitted=False)[0] for one in (video, real)))
    if view.likeness < MIN_LIKENESS:
        return False
    shared = WHOLE.overlap(view.box)
    frames = small(_read(video, 0, COMPARED, fitted=False), shared)
    first, *later = small(_read(real, 0, COMPARED, fitted=False), shared.within(view.box))
    least = max(MIN_DEPARTURE, 4 * (1 - likeness(frames[0], first)))
    has_moved = [1 - likeness(frame, first) > least for frame in later]
    if not any(has_moved[: round((len(frames) - 1) * real.fps / video.fps)]):
        return False
    moved = [*compress(later, has_moved)]
    return not any(
        1 - likeness(frame, truth) < (1 - likeness(frame, first)) / 2 for frame, truth in product(frames[::-1], moved)
    )


def _with_input(video: Recording, path: str, corpus: Mapping[str, Any], is_backwards: bool) -> ConditionedSample:
    read = _read_backwards if is_backwards else partial(_read, fitted=False)
    wanted = wanted_of(dict(corpus), {"fps": video.fps or 8, "fit": "stretch"})
    try:
        given = _read(Recording.of_item(Item("", "", "folder", Place(path)), wanted), 0, SEARCHED, fitted=False)
    except ClipError as error:
        raise VidmemError("an image or a video as input", error.reason, Path(path).name, "save or copy it again") from error
    given = given[::-1] if is_backwards else given
    frames = read(video, 0, COMPARED + len(given))
    # A file may begin with its input, or after it.
    is_like_first = find_view(given[0], frames[0]).likeness >= find_view(given[-1], frames[0]).likeness - 0.01
    starts = (len(given), 0) if is_like_first and len(frames) > len(given) else (0, len(given))
    return ConditionedSample(video, frames, given[-1], len(given), starts, False, is_backwards)
