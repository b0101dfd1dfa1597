"""The speed at which a sample plays its source, told by the frames that match. See `fitted_line`.

Trainers make any speed: they play 60 Hz at 8 Hz, or spread 49 frames over a long video.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

MAX_LINE_FRAMES = 25
"""Frames of a sample to which a line is fitted. The work grows with their fourth power."""
MAX_SPEED_ERROR = 0.2
"""Fraction by which the speed of a line may differ from one that is roughly known."""


class Line(NamedTuple):
    """The second `start + speed * t` of a source is shown at the second t of a sample."""

    start: float
    speed: float

    def at(self, seconds: np.ndarray) -> np.ndarray:
        """The seconds of the source that some seconds of the sample show."""
        return self.start + self.speed * seconds


def fitted_line(
    sample: np.ndarray, source: np.ndarray, sample_seconds: np.ndarray, source_seconds: np.ndarray, speed: float | None = None
) -> Line:
    """The line on which the matching frames of two videos lie, at any speed and in either direction.

    Any two frames of the sample propose the line through their closest frames in the source. The winner is the line along
    which the frames correlate best, once each video has lost its mean frame. So the static scene does not count.

    Args:
        sample, source: the registered detail of their frames, float32 [T, h, w] and [U, h, w].
        sample_seconds, source_seconds: when these frames are shown, ascending.
        speed: if it is roughly known. Each further speed would be another chance for a different take to match.
    """
    rows = np.unique(np.linspace(0, len(sample) - 1, MAX_LINE_FRAMES).round().astype(int))
    seconds = sample_seconds[rows]
    drawn = sample[rows].reshape(len(rows), -1)
    shown = source.reshape(len(source), -1)
    scene = shown.mean(axis=0)
    drawn = drawn - scene
    shown = shown - scene
    source_products = shown @ shown.T
    products = drawn @ shown.T
    moving_products = products - products.mean(axis=0)

    # The nearest frame may only be the sharpest one of a compressed video. The second choice goes by what moves.
    energies = source_products.diagonal()
    choices = (2 * products - energies).argmax(axis=1), (moving_products / np.sqrt(energies + 1e-6)).argmax(axis=1)
    starts, speeds = np.hstack([_lines_through(seconds, source_seconds[closest], speed) for closest in choices])

    columns = np.searchsorted((source_seconds[1:] + source_seconds[:-1]) / 2, starts[:, None] + speeds[:, None] * seconds)
    covariances = moving_products[np.arange(len(rows)), columns].sum(axis=1)
    energy_of_mean = source_products[columns[:, :, None], columns[:, None]].sum(axis=(1, 2), dtype=float) / len(rows)
    variances = energies[columns].sum(axis=1, dtype=float) - energy_of_mean
    best = int((covariances / np.sqrt(variances.clip(0) + 1.0)).argmax())
    return Line(float(starts[best]), float(speeds[best]))


def _lines_through(seconds: np.ndarray, source_seconds: np.ndarray, speed: float | None) -> np.ndarray:
    """Starts and speeds, float [2, lines]: through each point at the known speed or at 1, and through two that lie apart."""
    first, second = np.triu_indices(len(seconds), max(1, len(seconds) // 8))
    slopes = (source_seconds[second] - source_seconds[first]) / (seconds[second] - seconds[first])
    speeds = np.r_[np.full(len(seconds), speed or 1.0), slopes]
    through = np.r_[np.arange(len(seconds)), first]
    lines = np.stack([source_seconds[through] - speeds * seconds[through], speeds])
    return lines[:, np.abs(speeds / speed - 1) <= MAX_SPEED_ERROR] if speed else lines
