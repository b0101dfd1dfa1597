"""The path search: which frames of a sample show which frames of a training video, by thumbnails of every frame.

Thumbnails only propose pairs of frames and the ends of a segment. The score of a pair is always that of SSCD.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from .thumbnails import MIN_SEGMENT_FRAMES

USUAL_SPEEDS = (1.0, 0.5, 2.0, 2 / 3, 1.5, 0.8, 1.25, 1 / 3, 3.0)
PATH_SPEEDS = (*USUAL_SPEEDS, 0.4, 2.5, 0.25, 4.0)
"""Seconds of the training video that pass in a second of the sample. A path starts from one of these. Only an aligned path may
leave the usual speeds: each further one is another chance for a different take of the scene."""
MIN_FIT = 0.7
"""Upper quartile of the correlations of a path from which it gives seconds. Weaker paths also run through other moments of a
scene. The mean would be too strict: in fast motion most frames fall between two frames of the other video."""
SPEED_STEPS = (1.08, 1.04, 1.02)
"""Factors by which the speed of a path is then adjusted. Together they reach halfway to the next of PATH_SPEEDS."""
OTHER_SPEED_WEIGHT = 0.9
"""Weight of a path at another speed than 1, and again of an adjusted one. Where little moves, every speed fits."""
BACKWARDS_WEIGHT = 0.5
"""Weight of a path that runs backwards. In another take of a scene, a hand that sinks resembles one that rises."""
MIN_THUMBNAIL_CORRELATION = 0.5
"""Correlation of two thumbnails from which they may show one frame."""
SURE_CORRELATION = 0.85
"""Correlation from which no other pair of frames needs to be tried."""
LOG_MARGIN = 0.6
"""A frame belongs to a segment while its distance, 1 - correlation, is within this logarithm of its smallest distance."""
NOISE_DISTANCE = 0.002
"""Distance that compression leaves between thumbnails of one frame."""
BARRED_GAIN = -1e6
"""Gain of a pair of frames that no path may take."""


class Path(NamedTuple):
    """Consecutive frames of a sample, and the frames of a training video that they show.

    Attributes:
        rows, columns: their indices in the matrix of correlations, int [n].
        speed: seconds of the training video in a second of the sample; negative where it runs backwards.
        gain: how much better these pairs are than others, in all.
    """

    rows: np.ndarray
    columns: np.ndarray
    speed: float
    gain: float

    def fit(self, correlations: np.ndarray, min_frames: int = MIN_SEGMENT_FRAMES) -> float:
        """Upper quartile of its correlations; 0 if that is below MIN_FIT, or if it shows fewer than `min_frames` frames.

        A path that stays on one or two training frames may only cross the true one.
        """
        quartile = float(np.quantile(correlations[self.rows, self.columns], 0.75)) if len(self.rows) else 0.0
        return quartile if quartile >= MIN_FIT and len(np.unique(self.columns)) >= min_frames else 0.0


def best_paths(correlations: np.ndarray, step: float = 1.0) -> list[Path]:
    """Straight paths through a matrix of correlations, the strongest first. No frame of the sample is in two of them.

    A sample that plays forwards and then backwards has a path for each part.

    Args:
        correlations: float [frames of the sample, frames of the training video].
        step: frames of the training video that last as long as a frame of the sample.
    """
    closeness = -np.log(1 - np.minimum(correlations, 1) + NOISE_DISTANCE)  # this tells the frames of one shot apart
    gains = closeness - np.maximum(closeness.max(axis=1, keepdims=True) - LOG_MARGIN, -np.log(1 - MIN_THUMBNAIL_CORRELATION))
    found = list[Path]()
    while gains.max(initial=0) > 0 and (path := _best_path(gains, correlations, step, 1)).gain > 0:
        if step and BACKWARDS_WEIGHT * np.maximum(gains.max(axis=1), 0).sum() > path.gain:  # else no path can win
            backwards = _best_path(gains, correlations, step, -1)
            is_aligned = backwards.fit(correlations) >= SURE_CORRELATION
            path = backwards if is_aligned and BACKWARDS_WEIGHT * backwards.gain > path.gain else path
        if len(path.rows) >= min(MIN_SEGMENT_FRAMES, len(correlations)):
            found.append(path)
        gains[path.rows] = BARRED_GAIN
    return found


def lines_at_speed(first: float, last: float, rows: np.ndarray, speed: float, step: float) -> np.ndarray:
    """Columns of the lines at one speed that cross row 0 at every half column of a range, float [lines, rows]."""
    return np.arange(first, last, 0.5)[:, None] + rows * speed * step


def _best_path(gains: np.ndarray, correlations: np.ndarray, step: float, direction: int) -> Path:
    """The best path at the usual speeds, or an aligned one at any speed; `direction` is 1, or -1 for backwards."""

    def weighted(path: Path) -> float:
        return path.gain * (1.0 if abs(path.speed) == 1 else OTHER_SPEED_WEIGHT)

    paths = [_best_stretch(gains, direction * speed, step) for speed in PATH_SPEEDS]
    usual, best = max(paths[: len(USUAL_SPEEDS)], key=weighted), max(paths, key=weighted)
    if usual.gain <= 0 or len(best.rows) < MIN_SEGMENT_FRAMES:
        return usual
    adjusted = best
    for factor in SPEED_STEPS if step else ():
        nearby = (_best_stretch(gains, adjusted.speed * one, step) for one in (factor, 1 / factor))
        adjusted = max(adjusted, *nearby, key=lambda path: path.gain)
    best = adjusted if OTHER_SPEED_WEIGHT * adjusted.gain > best.gain and len(adjusted.rows) >= MIN_SEGMENT_FRAMES else best
    return best if best.fit(correlations) else usual


def _best_stretch(gains: np.ndarray, speed: float, step: float) -> Path:
    """The stretch of a line with the largest sum. A point between two frames takes the better one."""
    rows, width = np.arange(len(gains)), gains.shape[1]
    rise = np.ceil(len(rows) * abs(speed) * step)
    lines = lines_at_speed(-rise * (speed > 0), width + rise * (speed < 0), rows, speed, step).clip(-1, width)
    padded, sums = np.full((len(rows), width + 2), BARRED_GAIN), np.zeros((len(lines), len(rows) + 1))
    padded[:, 1:-1] = gains
    low, high = (end(lines).astype(int) for end in (np.floor, np.ceil))
    lower, upper = (padded.take(columns + (rows * (width + 2) + 1)) for columns in (low, high))
    np.cumsum(np.maximum(lower, upper), axis=1, out=sums[:, 1:])
    rises = sums - np.minimum.accumulate(sums, axis=1)
    line, last = np.unravel_index(int(rises.argmax()), rises.shape)
    first = int(sums[line, : last + 1].argmin())
    columns = np.where(upper[line] > lower[line], high[line], low[line])
    return Path(rows[first:last], columns[first:last], speed, float(rises[line, last]))
