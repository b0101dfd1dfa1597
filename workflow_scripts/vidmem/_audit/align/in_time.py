"""The path search: which frames of a sample show which frames of a training video, by thumbnails of every frame.

Thumbnails only propose pairs of frames and the ends of a segment. The score of a pair is always that of SSCD.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

from .thumbnails import MIN_SEGMENT_FRAMES

USUAL_SPEEDS = (1.0, 0.5, 2.0, 2 / 3, 1.5, 0.8, 1.25, 1 / 3, 3.0)
"""Speeds that any path may have, in seconds of the source that pass in one second of the sample."""
PATH_SPEEDS = (*USUAL_SPEEDS, 0.4, 2.5, 0.25, 4.0)
"""All speeds that are tried. The unusual ones need MIN_FIT, because each is another chance for a different take to match."""
MIN_FIT = 0.7
"""Upper quartile of the correlations of a path from which it counts as aligned. Weaker paths also run through other moments
of a scene. The mean would be too strict: in fast motion most frames fall between two frames of the other video."""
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
LOG_DISTANCE_MARGIN = 0.6
"""A pair of frames adds to a path if log(1 - correlation) is within this margin of the best for that frame of the sample."""
NOISE_DISTANCE = 0.002
"""Distance that compression leaves between thumbnails of one frame."""
BARRED_GAIN = -1e6
"""Gain of a pair of frames that no path may take."""


class Path(NamedTuple):
    """Consecutive frames of a sample, and the frames of a training video that they show.

    Attributes:
        rows, columns: their indices in the matrix of correlations, int [n].
        speed: seconds of the training video in a second of the sample; negative where it runs backwards.
        gain: the sum of the gains of these pairs; see _gains.
    """

    rows: np.ndarray
    columns: np.ndarray
    speed: float
    gain: float

    def fit(self, correlations: np.ndarray, min_frames: int = MIN_SEGMENT_FRAMES) -> float:
        """Upper quartile of its correlations; 0 if that is below MIN_FIT, or if it has under `min_frames` source frames."""
        if not len(self.rows) or len(np.unique(self.columns)) < min_frames:
            return 0.0
        upper_quartile = float(np.quantile(correlations[self.rows, self.columns], 0.75))
        return upper_quartile if upper_quartile >= MIN_FIT else 0.0


def best_paths(correlations: np.ndarray, step: float = 1.0) -> list[Path]:
    """Straight paths through a matrix of correlations, the strongest first. No frame of the sample is in two of them.

    A sample that plays forwards and then backwards has a path for each part.

    Args:
        correlations: float [frames of the sample, frames of the training video].
        step: frames of the training video that last as long as a frame of the sample.
    """
    gains = _gains(correlations)
    paths = []
    while gains.max(initial=0) > 0:
        path = _best_path(gains, correlations, step, direction=1)
        if path.gain <= 0:
            break
        largest_possible_gain = np.maximum(gains.max(axis=1), 0).sum()
        if step and BACKWARDS_WEIGHT * largest_possible_gain > path.gain:
            backwards = _best_path(gains, correlations, step, direction=-1)
            if backwards.fit(correlations) >= SURE_CORRELATION and BACKWARDS_WEIGHT * backwards.gain > path.gain:
                path = backwards
        if len(path.rows) >= min(MIN_SEGMENT_FRAMES, len(correlations)):
            paths.append(path)
        gains[path.rows] = BARRED_GAIN
    return paths


def lines_at_speed(first: float, last: float, rows: np.ndarray, speed: float, step: float) -> np.ndarray:
    """Columns of the lines at one speed that cross row 0 at every half column from `first` to `last`, float [lines, rows]."""
    return np.arange(first, last, 0.5)[:, None] + rows * speed * step


def _gains(correlations: np.ndarray) -> np.ndarray:
    """What each pair of frames adds to a path. It is positive if they correlate well, and nearly best within their row."""
    # The frames of one shot all correlate highly. The logarithm tells them apart.
    closeness = -np.log(1 - np.minimum(correlations, 1) + NOISE_DISTANCE)
    best = closeness.max(axis=1)
    if closeness.shape[1] >= MIN_SEGMENT_FRAMES:
        # Where the sample runs on beyond an end of the source, that end is the best of each row, though it fits ever worse.
        # These rows are held to the row that really shows it, or a slow path would stretch the source over them.
        for end in (0, -1):
            best = np.where(closeness[:, end] == best, closeness[:, end].max(), best)
    return closeness - np.maximum(best[:, None] - LOG_DISTANCE_MARGIN, -np.log(1 - MIN_THUMBNAIL_CORRELATION))


def _best_path(gains: np.ndarray, correlations: np.ndarray, step: float, direction: int) -> Path:
    """The best path at the usual speeds, or an aligned one at any speed; `direction` is 1, or -1 for backwards."""
    paths = [_best_stretch(gains, direction * speed, step) for speed in PATH_SPEEDS]
    usual = max(paths[: len(USUAL_SPEEDS)], key=_weighted_gain)
    best = max(paths, key=_weighted_gain)
    if usual.gain <= 0 or len(best.rows) < MIN_SEGMENT_FRAMES:
        return usual
    if step:
        best = _with_adjusted_speed(best, gains, step)
    return best if best.fit(correlations) else usual


def _weighted_gain(path: Path) -> float:
    return path.gain if abs(path.speed) == 1 else path.gain * OTHER_SPEED_WEIGHT


def _with_adjusted_speed(path: Path, gains: np.ndarray, step: float) -> Path:
    """The best path at a nearby speed if it is clearly better, and otherwise the given one."""
    adjusted = path
    for factor in SPEED_STEPS:
        faster = _best_stretch(gains, adjusted.speed * factor, step)
        slower = _best_stretch(gains, adjusted.speed * (1 / factor), step)
        adjusted = max(adjusted, faster, slower, key=lambda candidate: candidate.gain)
    if OTHER_SPEED_WEIGHT * adjusted.gain > path.gain and len(adjusted.rows) >= MIN_SEGMENT_FRAMES:
        return adjusted
    return path


def _best_stretch(gains: np.ndarray, speed: float, step: float) -> Path:
    """The stretch with the largest sum of gains on any line of one speed. A point between two frames takes the better one."""
    height, width = gains.shape
    rows = np.arange(height)
    columns_passed = np.ceil(height * abs(speed) * step)
    if speed > 0:
        lines = lines_at_speed(-columns_passed, width, rows, speed, step)
    else:
        lines = lines_at_speed(0, width + columns_passed, rows, speed, step)

    # Outside the source, a line runs along one of two barred columns.
    lines = lines.clip(-1, width)
    padded = np.full((height, width + 2), BARRED_GAIN)
    padded[:, 1:-1] = gains
    row_starts = rows * (width + 2) + 1
    earlier = np.floor(lines).astype(int)
    later = np.ceil(lines).astype(int)
    earlier_gains = padded.take(earlier + row_starts)
    later_gains = padded.take(later + row_starts)

    # The best stretch is the largest rise of a cumulative sum.
    sums = np.zeros((len(lines), height + 1))
    np.cumsum(np.maximum(earlier_gains, later_gains), axis=1, out=sums[:, 1:])
    rises = sums - np.minimum.accumulate(sums, axis=1)
    line, last = np.unravel_index(int(rises.argmax()), rises.shape)
    first = int(sums[line, : last + 1].argmin())
    columns = np.where(later_gains[line] > earlier_gains[line], later[line], earlier[line])
    return Path(rows[first:last], columns[first:last], speed, float(rises[line, last]))
