"""Pairs."""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

import numpy as np

from .._align.images import DETAIL_SIGMAS, distances
from .._align.in_space import overlay
from .._align.overlays import EQUAL_CORRELATION, MIN_DIFFERING_DISTANCE
from .changes import OTHER_SPEED_COST, Change, shared_change
from .moments import Moment, band_pass, on_grid

MIN_CHANGE = 0.31
"""Score of shared_change from which two videos show the same events."""
EXACT_CORRELATION = 0.999
"""Correlation of every frame of a sample with some frame of the source, from which nothing else is asked."""
MAX_DIFFERING = 0.01
"""Share of their detail in which two frames may differ and be one."""
MAX_DISTANCE_RATIO = 1 / 3
"""Distance of a copy from its source, as a share of that from such a rival (Carlini et al. 2023, 2301.13188)."""
MOVING_LEVELS, MOVING_SHARE = 2.5, 0.003
"""A video moves if this share of its pixels has a standard deviation of so many grey levels."""
COARSE_SIGMAS = (1.5, 7.0)
"""The band of detail in which changes are compared; see DETAIL_SIGMAS. A model redraws a movement some pixels off."""
MIN_PIXEL_AGREEMENT = 0.8
"""Fraction of their detail in which two registered images agree, from which their layout is not asked."""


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
