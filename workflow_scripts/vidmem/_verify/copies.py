"""Is a moment of a sample a copy of a moment of a training clip, the same scene, or unrelated? See `judge_pair`.

A rival is another training clip that the search found for the sample, or another moment of the same training video.
docs/reference/methods/verification.md has the measurements behind the numbers.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from copy import copy
from functools import cached_property, lru_cache
from itertools import chain, islice, takewhile
from typing import NamedTuple

import cv2
import numpy as np

from .._align.in_space import DETAIL_SIGMAS, EQUAL_CORRELATION, MIN_DIFFERING_DISTANCE, MIN_INLIERS, Image, distances, overlay
from .._align.in_time import OTHER_SPEED_COST, SEGMENT_S, Change, Thumbnail, shared_change
from .._datasets.recording import Recording
from .._extract.indexing import kept_thumbnails
from ..errors import ClipError, VidmemError
from .layout import Layout, LayoutMatcher

MIN_CHANGE = 0.31
"""Score of shared_change from which two videos show the same events."""
EXACT_CORRELATION = 0.999
"""Correlation of every frame of a sample with some frame of the source, from which nothing else is asked."""
MAX_DIFFERING = 0.01
"""Share of their detail in which two frames may differ and be one."""
RIVAL_SHARE = 0.7
"""A rival could be the source, too, if it has this share of the source's evidence."""
MAX_DISTANCE_RATIO = 1 / 3
"""Distance of a copy from its source, as a share of that from such a rival (Carlini et al. 2023, 2301.13188)."""
MOVING_LEVELS, MOVING_SHARE = 2.5, 0.003
"""A video moves if this share of its pixels has a standard deviation of so many grey levels."""
TEMPLATE_ITEMS = 3
"""Training items from which what they share is a template."""
MAX_TEMPLATE_SHIFT = 0.05
"""Fraction of the frame by which a template may move between items, as with their aspect ratios. A subject moves more."""
COMPARED_ITEMS = 5
"""Training items that are compared with a sample: its source and the rivals."""
REACH_S = (SEGMENT_S, 1.5 * SEGMENT_S)
"""Seconds on either side of the matching frame that are compared in the sample, and searched in the training clip."""
COARSE_SIGMAS = (1.5, 7.0)
"""The band of detail in which changes are compared; see DETAIL_SIGMAS. A model redraws a movement some pixels off."""
MIN_PIXEL_AGREEMENT = 0.8
"""Fraction of their detail in which two registered images agree, from which their layout is not asked."""
MIN_REDRAWN_SCORE = 0.5
"""Score that a copy needs if only its layout shows it. Any two portraits are laid out alike, and a layout costs two passes."""
MIN_RIVAL_SCORE = 0.2
"""Score from which a rival is compared once the layout agrees. A lower one shows something else, and only costs time."""
MIN_RIVAL_LAYOUT_SCORE = 0.3
"""Score from which the layout of a rival is compared, too. Images of one style reach the lower limit."""


class Moment:
    """A frame of a recording with the seconds around it, which are read when they are first needed.

    Its attributes raise ClipError if the source cannot be read.

    Args:
        within: the frames that may be taken; None for all.
        direction: -1 for a part of a sample that plays its source backwards.
    """

    def __init__(self, recording: Recording, frame: int, reach_s: float, within: range | None = None, direction: int = 1):
        self.recording, self.frame, self.direction = recording, frame, direction
        reach, within = math.ceil(reach_s * recording.fps), within or range(recording.frames)
        first = max(within.start, min(frame - reach, within.stop - 2 * reach - 1))
        self.span = range(first, min(within.stop, first + 2 * reach + 1))
        self._decoded, self._greys, self._images = list[np.ndarray](), list[np.ndarray](), dict[int, Image]()

    def _pictures(self) -> list[np.ndarray]:
        if not self._decoded:
            self._decoded += [frame for _, frame, _ in self.recording.pictures(self.span)]
        if len(self._decoded) <= self.frame - self.span.start:
            raise ClipError("undecodable", "its frames could not be read again")
        return self._decoded

    @property
    def image(self) -> Image:
        """The frame itself."""
        if self.frame not in self._images:
            kept = None if self._decoded else self.recording.kept_picture(self.frame)
            self._images[self.frame] = Image(self._pictures()[self.frame - self.span.start] if kept is None else kept)
        return self._images[self.frame]

    @property
    def greys(self) -> list[np.ndarray]:
        """The thumbnails of its span, uint8 [h, w] each."""
        if not self._greys:
            kept = kept_thumbnails(self.recording, self.span)
            self._greys += [one.grey for one in kept] if kept else map(Thumbnail.grey_of, self._pictures())
        return self._greys

    def at(self, frame: int) -> Moment:
        """Another frame of its span, with all that was read and computed of the span. Its frames are read now."""
        other = copy(self)
        other.frame = frame
        _ = other.image, other.greys
        return other


class Shots(NamedTuple):
    """The frames of two moments that show what their pair of frames does, on the grid of the sample.

    Attributes:
        fine, coarse: both bands of detail of the sample and of the source, float32 [T, h, w] and [U, h, w].
        correlations: of the fine detail, float [T, U].
        nearest: number of the training frame that is closest to the frame of the sample.
    """

    fine: tuple[np.ndarray, np.ndarray]
    coarse: tuple[np.ndarray, np.ndarray]
    correlations: np.ndarray
    nearest: int


class Pair:
    """What is measured of a moment of a sample and one of a training clip. The closest frame nearby stands for the latter."""

    def __init__(self, sample: Moment, source: Moment):
        self.sample, self.source, self.overlay = sample, source, overlay(sample.image, source.image)
        is_settled = self.overlay.differs_nowhere or (self.overlay.shows_one_scene and len(sample.span) > 1)
        if len(source.span) > 1 and not is_settled and self._shots.nearest != source.frame:
            other = source.at(self._shots.nearest)
            if (found := overlay(sample.image, other.image)).covered > self.overlay.covered:
                self.source, self.overlay = other, found
                del self._shots

    @cached_property
    def _shots(self) -> Shots:
        sample, source, inside = self.sample, self.source, self.overlay.inside[::2, ::2]
        grids = on_grid(sample, sample.image, np.eye(2, 3)), on_grid(source, sample.image, self.overlay.warp)
        fine = [band_pass(frames, DETAIL_SIGMAS) * inside for frames in grids]
        units = [side.reshape(len(side), -1) for side in fine]
        units = [side / np.maximum(np.linalg.norm(side, axis=1, keepdims=True), 1e-6) for side in units]
        similar = units[0] @ units[1].T
        anchor = similar[sample.frame - sample.span.start]
        shown = similar >= min(anchor.max(), anchor.max() / 2)  # the others belong to other shots
        rows, columns = (np.arange(at[0], at[-1] + 1) for at in map(np.flatnonzero, (shown.any(axis=1), shown.any(axis=0))))
        columns = columns[:: sample.direction]
        coarse = [band_pass(frames[own], COARSE_SIGMAS) * inside for frames, own in zip(grids, (rows, columns))]
        nearest = source.span.start + int(anchor.argmax())
        return Shots((fine[0][rows], fine[1][columns]), (coarse[0], coarse[1]), similar[np.ix_(rows, columns)], nearest)

    @cached_property
    def moving(self) -> int:
        """How many of two videos move. It is 0 if one side is an image."""
        if min(len(self.sample.span), len(self.source.span)) == 1:
            return 0
        least = MOVING_SHARE * self.overlay.inside[::2, ::2].sum()
        return sum(int((side.std(axis=0) > MOVING_LEVELS).sum() > least) for side in self._shots.coarse)

    @cached_property
    def change(self) -> Change | None:
        """How alike their changes are; None unless both move, for more frames than one change takes."""
        if self.moving < 2 or min(self._shots.correlations.shape) < 4:
            return None
        found, fps, correlations = self.overlay, self.sample.recording.fps, self._shots.correlations
        if found.correlation >= EQUAL_CORRELATION - 0.01 and found.differing <= MAX_DIFFERING:
            # In fast motion most frames fall between two of the other video. One equal frame then speaks for them.
            correlations = np.maximum(correlations, found.correlation)
        return shared_change(*self._shots.coarse, correlations, self.source.recording.fps / fps, fps)

    @cached_property
    def evidence(self) -> float:
        """The score of their changes, or the correlation of their frames where nothing happens.

        A robot repeats a movement among other things, so the score loses the share of the frame that stands still and differs.
        """
        if self.change and self._shots.correlations.max(axis=1).min() >= EXACT_CORRELATION:
            return 1.0  # however short they are, or if they repeat within the lag of a change
        if not self.change or not len(self.change.rows):
            return self.change.score if self.change else self.overlay.correlation
        spreads = (side[own].std(axis=0) for side, own in zip(self._shots.coarse, self.change[1:]))
        differs = (np.maximum(*spreads) < 2 * MOVING_LEVELS) & (self._distances > MIN_DIFFERING_DISTANCE)
        score = max(0.0, self.change.score - OTHER_SPEED_COST * (self.sample.direction < 0))
        return score * (1 - float(differs[self.overlay.inside[::2, ::2]].mean()))

    @cached_property
    def _distances(self) -> np.ndarray:
        if not self.change or not len(self.change.rows):
            return self.overlay.distances[::2, ::2]
        # Means over the segment do not differ where two samplings fall between frames.
        sample, source = (side[own].mean(axis=0) for side, own in zip(self._shots.fine, self.change[1:]))
        return distances(sample, source, side=5)

    @property
    def agrees(self) -> bool:
        """Whether the sample shows what the training clip does, if no rival is heard."""
        found = self.overlay
        if self.change:
            return found.shows_one_scene and self.evidence >= MIN_CHANGE
        if min(len(self.sample.span), len(self.source.span)) > 1:  # videos without common events may be two idle takes
            return found.shows_one_scene and found.differing <= MAX_DIFFERING
        return found.shows_one_scene and found.has_one_source

    @property
    def needs_layout(self) -> bool:
        """Whether one side is an image, and the pixels leave open if the sample is a copy.

        A coarse image has no detail for the cells: at 32 pixels, two like cars have one layout.
        """
        found = self.overlay
        if min(len(self.sample.span), len(self.source.span)) > 1 or found.sample.is_coarse or found.source.is_coarse:
            return False
        return not (self.agrees and found.agreement >= MIN_PIXEL_AGREEMENT)

    @property
    def is_same_footage(self) -> bool:
        """Whether two real clips are one item: they agree everywhere, and either both move or neither does."""
        if self.moving == 1 or not self.agrees:
            return False
        return (
            float((self._distances > MIN_DIFFERING_DISTANCE).mean()) if self.change else self.overlay.differing
        ) <= MAX_DIFFERING

    def is_far_closer_than(self, other: Pair) -> bool:
        """Whether its sample is much closer to its training clip than to that of another pair, where both can be compared."""
        inside = (self.overlay.inside & other.overlay.inside)[::2, ::2]
        return bool(np.linalg.norm(self._distances[inside]) < MAX_DISTANCE_RATIO * np.linalg.norm(other._distances[inside]))


def on_grid(moment: Moment, sample: Image, warp: np.ndarray) -> np.ndarray:
    """The frames of a moment on the grid of a sample, float32 [n, h, w]. `warp`: see Overlay."""

    def scaling(size: tuple[int, ...], to: tuple[int, ...]) -> np.ndarray:
        across, down = np.divide(to, size)
        return np.array([[across, 0, (across - 1) / 2], [0, down, (down - 1) / 2], [0, 0, 1]])

    def warped(grey: np.ndarray) -> np.ndarray:
        own = scaling(moment.image.size, grey.shape[::-1]) @ onto
        flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
        return cv2.warpAffine(grey.astype(np.float32), own[:2], sample.grid, flags=flags, borderMode=cv2.BORDER_REPLICATE)

    onto = np.vstack([warp, (0, 0, 1)]) @ scaling(sample.grid, sample.size)
    return np.stack([*map(warped, moment.greys)])


def band_pass(frames: np.ndarray, sigmas: tuple[float, float]) -> np.ndarray:
    """Band-passed frames at every other pixel, float32 [n, h, w]. As matrices the filters take all frames at once."""
    narrow, wide = (_blur(frames.shape[1], sigma) @ frames @ _blur(frames.shape[2], sigma).T for sigma in sigmas)
    return narrow - wide


@lru_cache(64)
def _blur(length: int, sigma: float) -> np.ndarray:
    return cv2.GaussianBlur(np.eye(length, dtype=np.float32), (1, 0), 0, sigmaY=sigma)[::2].copy()


class Finding(NamedTuple):
    """What the pixels say of a pair.

    Attributes:
        verified: whether it is a copy.
        shared: training items that show what the pair has in common, if that is a template; else 0.
        duplicates: rivals that are one item with the source of a copy.
        scene: whether it shows the same scene, and is no copy.
    """

    verified: bool
    shared: int = 0
    duplicates: tuple[str, ...] = ()
    scene: bool = False


class Rival(NamedTuple):
    """Its id, which is '' for another moment of the source; its score; and what reads its matching moment."""

    name: str
    score: float
    read: Callable[[], Moment]


def judge_pair(
    pair: Pair, rivals: Iterable[Rival], moments: Iterable[Rival], least: float, score: float, layouts: LayoutMatcher | None
) -> Finding:
    """A copy agrees with its source, and is far closer to it than to any other take that agrees nearly as well.

    Args:
        rivals: other training clips, ordered by their scores.
        moments: other moments of the source. They matter only where the changes do not tell.
        least: score below which a rival is neither a duplicate of the source nor another take of its scene.
        score: that of the pair.
        layouts: None if the network has no suitable feature map. Pixels alone then decide.
    """
    pixels_agree = pair.overlay.shows_one_scene and pair.agrees
    agrees = pixels_agree
    layout = Layout()
    if layouts and pair.needs_layout and (pixels_agree or score >= MIN_REDRAWN_SCORE):
        layout = layouts.compare(pair.overlay)
        agrees = layout.agrees

    def is_other_take(rival: Rival, other: Pair) -> bool:
        if not pair.change and other.overlay.is_broad:
            return True
        if layouts is None or pixels_agree:
            return other.evidence >= RIVAL_SHARE * pair.evidence
        # The pixels of a redrawn image correlate too little to rank its rivals, so the cells out of place do.
        if rival.name and rival.score < MIN_RIVAL_LAYOUT_SCORE:
            return False
        rival_layout = layouts.compare(other.overlay)
        return rival_layout.agrees or 1 - layout.in_place >= MAX_DISTANCE_RATIO * (1 - rival_layout.in_place)

    if not agrees and not pair.overlay.shows_one_scene:
        shared = _sharing(pair, rivals) if pair.overlay.inliers >= MIN_INLIERS else 0
        return Finding(False, shared, scene=pair.overlay.is_broad and not shared)
    if not agrees:
        return Finding(False, scene=True)
    duplicates, idle, heard = list[str](), 0, 0
    if not pair.change and not pair.overlay.differs_nowhere:  # another pose may score far lower
        least = MIN_RIVAL_SCORE if layout.agrees else 0.0
    clips = takewhile(lambda rival: rival.score >= least and heard < COMPARED_ITEMS - 1, rivals)
    if pair.change and pair.is_same_footage:  # no rival can be closer
        same = takewhile(lambda one: Pair(pair.sample, one[1]).is_same_footage, _read(clips))
        return Finding(True, 0, tuple(rival.name for rival, _ in same))
    for rival, moment in chain(_read(clips), _read(() if pair.change else moments)):
        other = Pair(pair.sample, moment)
        is_close = is_other_take(rival, other)
        if is_close and Pair(pair.source, other.source).is_same_footage:
            duplicates += [rival.name] * bool(rival.name)
            # Videos in which nothing happens are duplicates only if they are equal. Else a camera may have been idle.
            is_idle = min(len(moment.span), len(pair.sample.span)) > 1 and not pair.change
            idle += is_idle and other.evidence != pair.evidence and not pair.is_far_closer_than(other)
        elif is_close and not pair.is_far_closer_than(other):
            return Finding(False, scene=True)
        else:
            heard += 1
    return Finding(False, scene=True) if idle >= TEMPLATE_ITEMS - 1 else Finding(True, 0, tuple(duplicates))


def _read(rivals: Iterable[Rival]) -> Iterator[tuple[Rival, Moment]]:
    """Rivals with their moments. One whose frames are lost is no rival."""
    for rival in rivals:
        with suppress(VidmemError, ClipError):
            yield rival, rival.read()


def _sharing(pair: Pair, rivals: Iterable[Rival]) -> int:
    """Training items of different scenes that show a part of the sample where its source does; 0 if too few for a template."""
    items, misses = [pair.source.image], 0
    for _, moment in _read(islice(rivals, 3 * COMPARED_ITEMS)):
        other = overlay(pair.sample.image, moment.image)
        if other.inliers < MIN_INLIERS or pair.overlay.shift_to(other) > MAX_TEMPLATE_SHIFT:
            misses += 1
        elif not any(overlay(item, moment.image).shows_one_scene for item in items):
            items.append(moment.image)
        if len(items) + misses == COMPARED_ITEMS:
            break
    return len(items) if len(items) >= TEMPLATE_ITEMS else 0
