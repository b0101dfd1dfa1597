"""Measure whether the same things happen in two registered videos. See `shared_change`.

A *change* is the difference of two frames of one video. The static scene cancels in it, so another take does not match.
Under a moving camera it does not cancel, which `share_without_camera` makes up for.
"""

from __future__ import annotations

import math
from functools import cache
from typing import NamedTuple

import numpy as np

from ..align.camera import own_movement
from ..align.images import HALF_GRID_NEIGHBOURHOOD, local_mean
from ..align.in_time import PATH_SPEEDS, lines_at_speed
from ..align.movement import LAG_S, MIN_LAGS_PER_VIDEO, SEGMENT_S, WHOLE_SEGMENT_WEIGHT, weakest_correlation

DAMPED_LEVELS = 8.0
"""Changes of more grey levels than this all weigh about the same. Otherwise one limb of high contrast would decide."""
OTHER_SPEED_COST = 0.15
"""Subtracted from the score at a speed other than 1, and again backwards. Each is another chance for a different take."""
MISSING_OVERLAP_COST = 1.5
"""Subtracted in proportion to the part of a segment that lies outside a video. Such offsets are further chances, too."""


class Change(NamedTuple):
    """The segment over which two videos change most alike.

    Attributes:
        score: 0 for unrelated changes, 1 for equal ones over SEGMENT_S.
        rows, columns: its frames in the sample and in the source, int [n]. They are empty if no score is positive.
        ceiling: the score of equal videos of this length, 0..1.
        lag, source_lag: the change at such a frame is its difference from the one that comes so many frames later.
    """

    score: float
    rows: np.ndarray
    columns: np.ndarray
    ceiling: float = 1.0
    lag: int = 1
    source_lag: int = 1


class _Segments(NamedTuple):
    """All n segments that are tried at one speed. Each lies on a line, which pairs the changes of both videos at one offset.

    Attributes:
        columns: the change of the source for each line and each change of the sample, int [lines, changes].
        line, first, half: the line of each segment, its first change in the sample, and half its length; int [n].
        overlap: the number of changes on its line that both videos have, int [n].
    """

    columns: np.ndarray
    line: np.ndarray
    first: np.ndarray
    half: np.ndarray
    overlap: np.ndarray


def shared_change(sample: np.ndarray, source: np.ndarray, correlations: np.ndarray, step: float, fps: float) -> Change:
    """Find the offset and speed at which two videos change most alike, over SEGMENT_S of both.

    The score is (similarity - costs) * sqrt(available length / wanted length); see _similarities and the two costs above.

    Args:
        sample, source: registered detail of their frames, float32 [T, h, w] and [U, h, w].
        correlations: of these frames, float [T, U].
        step: frames of the source that last as long as a frame of the sample.
        fps: frame rate of the sample in Hz.
    """
    lag = max(1, min(round(LAG_S * fps), min(correlations.shape) // MIN_LAGS_PER_VIDEO))
    sample_changes = _changes(sample, lag)
    sample_energies = np.square(sample_changes).sum(axis=1)

    @cache  # several speeds round to one lag
    def products_and_energies(source_lag: int) -> tuple[np.ndarray, np.ndarray]:
        source_changes = _changes(source, source_lag)
        return sample_changes @ source_changes.T, np.square(source_changes).sum(axis=1)

    best = Change(0.0, np.zeros(0, int), np.zeros(0, int))
    for speed in PATH_SPEEDS:
        source_lag = max(1, round(lag * speed * step))
        if source_lag >= len(source):
            continue
        wanted_frames = SEGMENT_S * fps / min(speed, 1)
        available_frames = min(wanted_frames, len(sample), len(source) / (speed * step))
        segments = _segments(len(sample) - lag, len(source) - source_lag, math.ceil(wanted_frames) - lag, speed, step)
        if not len(segments.line):
            continue

        products, source_energies = products_and_energies(source_lag)
        similarities = _similarities(segments, products, sample_energies, source_energies, correlations)
        costs = MISSING_OVERLAP_COST * np.maximum(0, 1 - (segments.overlap + lag) / available_frames)
        if speed != 1:
            costs += OTHER_SPEED_COST
        ceiling = math.sqrt(available_frames / wanted_frames)
        scores = (similarities - costs) * ceiling

        index = scores.argmax()
        if scores[index] > best.score:
            rows = segments.first[index] + np.arange(2 * segments.half[index])
            columns = segments.columns[segments.line[index], rows]
            best = Change(float(scores[index]), rows, columns, ceiling, lag, source_lag)
        if best.score >= 1 - OTHER_SPEED_COST:  # no other speed can score more
            break
    return best


def share_without_camera(change: Change, sample: np.ndarray, source: np.ndarray, inside: np.ndarray) -> float:
    """The fraction of the correlation of a segment's changes that remains once the camera's motion is taken out, 0..1.

    Args:
        sample, source: the frames in which shared_change has found the segment.
        inside: the pixels that both videos have, bool [h, w].
    """
    drawn = sample[change.rows], sample[change.rows + change.lag]
    shown = source[change.columns], source[change.columns + change.source_lag]
    own = own_movement(drawn, shown, inside)
    if own is None:
        return 1.0
    with_camera = weakest_correlation(_damped(drawn[1] - drawn[0]), _damped(shown[1] - shown[0]), 1.0)
    without_camera = weakest_correlation(_damped(own.sample), _damped(own.source), own.energies.sum(axis=0))
    return float(np.clip(without_camera / max(with_camera, 1e-6), 0, 1))


def _changes(frames: np.ndarray, lag: int) -> np.ndarray:
    """Damped differences of frames that lie `lag` apart: float32 [n, h, w] to [n - lag, h * w]."""
    return _damped(frames[lag:] - frames[:-lag]).reshape(len(frames) - lag, -1)


def _damped(differences: np.ndarray) -> np.ndarray:
    energies = np.stack([local_mean(squares, HALF_GRID_NEIGHBOURHOOD) for squares in np.square(differences)])
    return differences / np.sqrt(energies + DAMPED_LEVELS**2)


def _segments(sample_length: int, source_length: int, wanted_length: int, speed: float, step: float) -> _Segments:
    """Every segment of the wanted length at one speed, or shorter where the videos overlap less. Lengths count changes."""
    rows = np.arange(sample_length)
    lines = lines_at_speed(-np.ceil(sample_length * speed * step), source_length, rows, speed, step)
    columns = np.floor(lines + 0.25).astype(int)  # this rounds to the nearest half frame, and then down
    differs_from_previous = np.r_[True, np.diff(columns, axis=0).any(axis=1)]
    columns = columns[differs_from_previous]

    inside = (columns >= 0) & (columns < source_length)
    overlaps = inside.sum(axis=1)
    halves = np.minimum(overlaps, wanted_length) // 2
    last_starts = inside.argmax(axis=1) + overlaps - 2 * halves
    line, first = np.nonzero(inside & (halves[:, None] > 0) & (rows <= last_starts[:, None]))
    return _Segments(columns.clip(0, source_length - 1), line, first, halves[line], overlaps[line])


def _similarities(
    segments: _Segments,
    products: np.ndarray,
    sample_energies: np.ndarray,
    source_energies: np.ndarray,
    correlations: np.ndarray,
) -> np.ndarray:
    """For each segment, the correlation of the changes in its weakest half times the mean correlation of its frames.

    The halves are the first, the second, and the outer two quarters. So agreement at a single moment is not enough.

    Args:
        products: inner products of all changes of the sample with all of the source, float [t, u].
        sample_energies, source_energies: their squared norms, float [t] and [u].
    """
    columns, line, first, half, _ = segments
    rows = np.arange(len(products))
    terms = np.broadcast_arrays(products[rows, columns], sample_energies, source_energies[columns], correlations[rows, columns])
    cumulative = np.pad(np.cumsum(terms, axis=2, dtype=float), ((0, 0), (0, 0), (1, 0)))

    def sums_of_half_from(start: np.ndarray) -> np.ndarray:
        return cumulative[:, line, start + half] - cumulative[:, line, start]

    early = sums_of_half_from(first)
    late = sums_of_half_from(first + half)
    whole = early + late
    outer = whole - sums_of_half_from(first + half // 2)
    halves = np.stack([early, late, outer], axis=1) + WHOLE_SEGMENT_WEIGHT * whole[:, None]
    product, sample_energy, source_energy, _ = halves
    weakest = (product / np.sqrt(sample_energy * source_energy + 1e-6)).min(axis=0).clip(0)
    summed_correlations = whole[-1]
    return weakest * summed_correlations / (2 * half)
