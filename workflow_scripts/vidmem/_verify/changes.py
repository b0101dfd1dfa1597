"""Changes."""

from __future__ import annotations

import math
from functools import cache
from typing import NamedTuple

import cv2
import numpy as np

from .._align.in_time import PATH_SPEEDS, lines_at_speed

SEGMENT_S, LAG_S = 2.0, 0.25
"""Seconds of both videos over which their changes are compared, and between the two frames of a change."""
DAMPED_LEVELS = 8.0
"""Grey levels from which a change counts alike however strong it is. Else one limb of high contrast would decide."""
IDLE_SHARE = 0.02
"""Share of a segment's sums that is added to each half. A half in which nothing happens then scores as the whole does."""
OTHER_SPEED_COST, MISSING_COST = 0.15, 1.5
"""What changes lose at another speed or backwards, and for the share of a segment outside a video. Both add tries."""
CONCLUSIVE_CHANGE_SCORE = 0.6
"""Score of changes from which no further speed is tried."""


class Change(NamedTuple):
    """The segment over which two videos change most alike.

    Attributes:
        score: 0 for unrelated changes, 1 for equal ones over SEGMENT_S.
        rows, columns: its frames in the sample and in the training video, int [n].
    """

    score: float
    rows: np.ndarray
    columns: np.ndarray


def shared_change(sample: np.ndarray, source: np.ndarray, correlations: np.ndarray, step: float, fps: float) -> Change:
    """The best straight path by what changes. A difference of two frames holds nothing of the scene that stands still.

    The score is the correlation of the differences in the weakest half of a segment: the first, the second or the outer one.
    Two performances of one gesture agree only for a moment. It is multiplied by the mean correlation of the frames.
    A segment lasts SEGMENT_S in both videos. If a video is shorter, the score falls with the root of its length.

    Args:
        sample, source: registered detail of their frames, float32 [T, h, w] and [U, h, w].
        correlations: of these frames, float [T, U].
        step: see best_paths.
        fps: rate of the sample in Hz.
    """
    lag = max(1, min(round(LAG_S * fps), min(correlations.shape) // 3))
    own, best = _differences(sample, lag), Change(0.0, np.zeros(0, int), np.zeros(0, int))
    rows, energies = np.arange(len(own)), np.square(own).sum(axis=1)

    @cache
    def products_at(other_lag: int) -> tuple[np.ndarray, np.ndarray]:
        theirs = _differences(source, other_lag)
        return own @ theirs.T, np.square(theirs).sum(axis=1)

    for speed in PATH_SPEEDS:
        wanted = SEGMENT_S * fps / min(speed, 1)
        if best.score >= CONCLUSIVE_CHANGE_SCORE or (other_lag := max(1, round(lag * speed * step))) >= len(source):
            continue
        products, others = products_at(other_lag)
        columns = np.floor(lines_at_speed(-np.ceil(len(own) * speed * step), len(others), rows, speed, step) + 0.25).astype(int)
        columns = columns[np.r_[True, np.diff(columns, axis=0).any(axis=1)]]
        inside, columns = (columns >= 0) & (columns < len(others)), columns.clip(0, len(others) - 1)
        halves = np.minimum(inside.sum(axis=1), math.ceil(wanted) - lag) // 2
        ends = rows + 2 * halves[:, None]
        line, first = np.nonzero(inside & (halves[:, None] > 0) & (ends <= (inside.argmax(1) + inside.sum(1))[:, None]))
        if not len(line):
            continue
        terms = np.broadcast_arrays(products[rows, columns], energies, others[columns], correlations[rows, columns])
        sums, half = np.pad(np.cumsum(terms, axis=2, dtype=float), ((0, 0), (0, 0), (1, 0))), halves[line]
        early, middle, late = (sums[:, line, at + half] - sums[:, line, at] for at in (first, first + half // 2, first + half))
        parts = np.stack([early, late, early + late - middle], axis=1)[:3] + IDLE_SHARE * (early + late)[:3, None]
        agreement = (parts[0] / np.sqrt(parts[1] * parts[2] + 1e-6)).min(axis=0).clip(0)
        longest = min(wanted, len(sample), len(source) / (speed * step))
        cost = OTHER_SPEED_COST * (speed != 1) + MISSING_COST * np.maximum(0, 1 - (inside.sum(axis=1)[line] + lag) / longest)
        scores = (agreement * (early + late)[3] / (2 * half) - cost) * np.sqrt(longest / wanted)
        if scores[index := scores.argmax()] > best.score:
            taken = np.arange(first[index], first[index] + 2 * half[index])
            best = Change(float(scores[index]), taken, columns[line[index], taken])
    return best


def _differences(frames: np.ndarray, lag: int) -> np.ndarray:
    """Damped differences of frames that lie `lag` apart: float32 [n, h, w] to [n - lag, h * w]."""
    changes = frames[lag:] - frames[:-lag]
    local = np.stack([cv2.blur(one, (5, 5)) for one in np.square(changes)])
    return (changes / np.sqrt(local + DAMPED_LEVELS**2)).reshape(len(changes), -1)
