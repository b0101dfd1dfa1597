"""What is measured of a moment of a sample and one of its source. agreement.py and rivals.py judge these numbers."""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

import numpy as np

from ..align.images import DETAIL_SIGMAS, HALF_GRID_NEIGHBOURHOOD, distances
from ..align.in_space import overlay
from ..align.mismatch import mismatch_of
from ..align.movement import MIN_CHANGE_FRAMES, MIN_MOVING_LEVELS, Frames, correlations_of
from ..align.overlays import EQUAL_CORRELATION, MIN_DIFFERING_DISTANCE, Overlay
from .changes import OTHER_SPEED_COST, Change, share_without_camera, shared_change
from .colours import Colouring, colouring_of
from .moments import Moment, band_pass, on_grid

COARSE_SIGMAS = (1.5, 7.0)
"""The band of detail in which changes are compared; see DETAIL_SIGMAS. A model redraws a movement some pixels off."""
MIN_SHOT_CORRELATION_RATIO = 0.5
"""Frames at the ends of a moment belong to another shot if they correlate less than this fraction of the matching frame."""
MIN_MOVING_AREA = 0.003
"""A video moves if more than this fraction of its pixels does."""
MAX_STATIC_LEVELS = 2 * MIN_MOVING_LEVELS
"""Standard deviation over the compared segment below which a pixel counts as static."""
MAX_DIFFERING = 0.01
"""Fraction of their detail in which two equal frames may differ. Keypoints would also pass two idle takes of one room."""
MAX_NEAR_DIFFERING = 0.03
"""Fraction of the frame in which videos with the same frames may differ. Another gesture or subject differs by more."""
NEARLY_EQUAL_CORRELATION = EQUAL_CORRELATION - 0.01
"""Correlation from which the matching frames stand for all others. In fast motion, most fall between two of the source."""
EXACT_CORRELATION = 0.999
"""If each frame of a sample has this correlation with some frame of the source, the evidence is 1, even in a short video."""


class Shots(NamedTuple):
    """The registered frames of two moments, without other shots before and after, at every other pixel of the sample's grid.

    Attributes:
        sample_fine, source_fine: their detail in the band DETAIL_SIGMAS, float32 [T, h, w] and [U, h, w].
        sample_coarse, source_coarse: the same in the band COARSE_SIGMAS.
        correlations: of the fine detail, float [T, U].
        nearest: number of the source frame that is closest to the matching frame of the sample.
        sample_numbers, source_numbers: the numbers of these frames in their videos, int [T] and [U].
    """

    sample_fine: np.ndarray
    source_fine: np.ndarray
    sample_coarse: np.ndarray
    source_coarse: np.ndarray
    correlations: np.ndarray
    nearest: int
    sample_numbers: np.ndarray
    source_numbers: np.ndarray


class Pair:
    """A moment of a sample and one of its source. Each measurement is made when it is first needed.

    Args:
        registered: the overlay, if it is known. No other frame of the source is tried then.

    Attributes:
        overlay: the registration of their matching frames.
        source: the given moment, or the same one at a nearby frame that fits the sample better.
    """

    def __init__(self, sample: Moment, source: Moment, registered: Overlay | None = None):
        self.sample = sample
        self.source = source
        self.overlay = registered or overlay(sample.image, source.image)
        is_settled = self.overlay.differs_nowhere or (self.overlay.shows_one_scene and sample.is_video)
        if source.is_video and not is_settled and not registered:
            self._try_nearest_source_frame()

    def _try_nearest_source_frame(self) -> None:
        if self._shots.nearest == self.source.frame:
            return
        nearest = self.source.at(self._shots.nearest)
        nearest_overlay = overlay(self.sample.image, nearest.image)
        if nearest_overlay.covered > self.overlay.covered:
            self.source = nearest
            self.overlay = nearest_overlay
            del self._shots  # they depend on the registration

    @property
    def are_videos(self) -> bool:
        """Whether both sides have more than one frame."""
        return self.sample.is_video and self.source.is_video

    @property
    def inside(self) -> np.ndarray:
        """The pixels that both sides have, at every other pixel of the grid, bool [h, w]."""
        return self.overlay.inside[::2, ::2]

    @cached_property
    def colouring(self) -> Colouring:
        """How the colours of the matching frames differ."""
        return colouring_of(self.overlay)

    @property
    def is_recoloured(self) -> bool:
        """Whether the matching frames are flat drawings in different colours, so that the sample is no copy."""
        return self.colouring is Colouring.OTHER

    @cached_property
    def moving_sides(self) -> int:
        """How many of the two videos move. It is 0 if one side is an image."""
        if not self.are_videos:
            return 0
        return self._moves(self._shots.sample_coarse) + self._moves(self._shots.source_coarse)

    def _moves(self, frames: np.ndarray) -> bool:
        is_moving = frames.std(axis=0) > MIN_MOVING_LEVELS
        return bool(is_moving.sum() > MIN_MOVING_AREA * self.inside.sum())

    @cached_property
    def change(self) -> Change | None:
        """The segment over which both videos change most alike; None unless both move, and have MIN_CHANGE_FRAMES."""
        if self.moving_sides < 2 or min(self._shots.correlations.shape) < MIN_CHANGE_FRAMES:
            return None
        return self._shared_change(slice(None))

    @property
    def reversed_evidence(self) -> float:
        """The score of the change if the source ran in the other direction; 0 without a `change`."""
        return self._shared_change(slice(None, None, -1)).score if self.change else 0.0

    def _shared_change(self, order: slice) -> Change:
        correlations = self._shots.correlations[:, order]
        if self.overlay.correlation >= NEARLY_EQUAL_CORRELATION and self.overlay.differing <= MAX_DIFFERING:
            correlations = np.maximum(correlations, self.overlay.correlation)
        fps = self.sample.recording.fps
        step = self.source.recording.fps / fps
        return shared_change(self._shots.sample_coarse, self._shots.source_coarse[order], correlations, step, fps)

    @cached_property
    def evidence(self) -> float:
        """How strongly the pair suggests a copy, 1 at most. Without a `change`, it is the correlation of the frames.

        Otherwise it is the score of the change, times one minus the fraction of pixels that are static in both videos, yet
        differ between them. That factor is for a robot that repeats one movement among different objects.
        """
        if not self.change:
            return self.overlay.correlation
        if self._shots.correlations.max(axis=1).min() >= EXACT_CORRELATION:
            return 1.0  # even if the videos are short, or repeat so fast that their differences vanish
        if not len(self.change.rows):
            return 0.0
        score = self.change.score
        if self.sample.direction < 0:
            score = max(0.0, score - OTHER_SPEED_COST)
        return score * (1 - self._static_differing(self.change))

    @property
    def evidence_without_camera(self) -> float:
        """The part of the evidence that does not come from the motion of the camera."""
        if not self.change or not self.explained:
            return self.evidence
        shots = self._shots
        return self.evidence * share_without_camera(self.change, shots.sample_coarse, shots.source_coarse, self.inside)

    @property
    def change_evidence(self) -> float:
        """The evidence of two moving videos of one scene; 0 for any other pair."""
        moves = self.are_videos and self.overlay.shows_one_scene and self.change
        return self.evidence if moves and not self.is_recoloured else 0.0

    @property
    def frames(self) -> tuple[Frames, Frames]:
        """The sampled frames of two videos, at every other pixel of the grid, and in the order of their files."""
        shots = self._shots
        forwards = slice(None, None, self.sample.direction)
        return (
            Frames(shots.sample_numbers / self.sample.recording.fps, shots.sample_fine),
            Frames(shots.source_numbers[forwards] / self.source.recording.fps, shots.source_fine[forwards]),
        )

    @property
    def explained(self) -> range:
        """The frames of the sample that lie in the segment of the `change`; none without one."""
        if not self.change or not len(self.change.rows):
            return range(0)
        first, last = self._shots.sample_numbers[self.change.rows[[0, -1]]]
        return range(first, last + self.change.lag + 1)

    @cached_property
    def mismatch(self) -> float:
        """How loose a copy is: 0 if it is exact, and about 1 at the loosest.

        With a `change`, it is the fraction that the evidence lacks of that of equal videos. Otherwise see mismatch_of.
        """
        if not self.change:
            return mismatch_of(self.overlay)
        return max(0.0, 1 - self.evidence / self.change.ceiling)

    def _static_differing(self, change: Change) -> float:
        sample_levels = self._shots.sample_coarse[change.rows].std(axis=0)
        source_levels = self._shots.source_coarse[change.columns].std(axis=0)
        is_static = np.maximum(sample_levels, source_levels) < MAX_STATIC_LEVELS
        differs = self._distances > MIN_DIFFERING_DISTANCE
        return float((is_static & differs)[self.inside].mean())

    def distance_within(self, mask: np.ndarray) -> np.floating:
        """Euclidean norm of the local distances between sample and source, over a mask with the shape of `inside`."""
        return np.linalg.norm(self._distances[mask])

    @cached_property
    def _distances(self) -> np.ndarray:
        if not self.change or not len(self.change.rows):
            return self.overlay.distances[::2, ::2]
        # Single frames differ if the two videos were sampled at different instants. Their means over the segment do not.
        sample = self._shots.sample_fine[self.change.rows].mean(axis=0)
        source = self._shots.source_fine[self.change.columns].mean(axis=0)
        return distances(sample, source, side=HALF_GRID_NEIGHBOURHOOD)

    @cached_property
    def _shots(self) -> Shots:
        sample_frames = on_grid(self.sample.greys, self.sample.image, self.sample.image, np.eye(2, 3))
        source_frames = on_grid(self.source.greys, self.source.image, self.sample.image, self.overlay.warp)
        sample_fine = band_pass(sample_frames, DETAIL_SIGMAS) * self.inside
        source_fine = band_pass(source_frames, DETAIL_SIGMAS) * self.inside
        correlations = correlations_of(sample_fine, source_fine)

        of_matching_frame = correlations[self.sample.frame - self.sample.span.start]
        best = of_matching_frame.max()
        in_shot = correlations >= min(best, MIN_SHOT_CORRELATION_RATIO * best)  # the best one may be negative
        rows = _first_to_last(in_shot.any(axis=1))
        columns = _first_to_last(in_shot.any(axis=0))[:: self.sample.direction]
        return Shots(
            sample_fine=sample_fine[rows],
            source_fine=source_fine[columns],
            sample_coarse=band_pass(sample_frames[rows], COARSE_SIGMAS) * self.inside,
            source_coarse=band_pass(source_frames[columns], COARSE_SIGMAS) * self.inside,
            correlations=correlations[np.ix_(rows, columns)],
            nearest=self.source.span.start + int(of_matching_frame.argmax()),
            sample_numbers=self.sample.span.start + rows,
            source_numbers=self.source.span.start + columns,
        )


def _first_to_last(mask: np.ndarray) -> np.ndarray:
    """All indices from the first true value to the last."""
    indices = np.flatnonzero(mask)
    return np.arange(indices[0], indices[-1] + 1)
