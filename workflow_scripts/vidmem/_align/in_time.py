"""The path search: which frames of a sample show which frames of a training video, by thumbnails of every frame.

Thumbnails only propose pairs of frames and the ends of a segment. The score of a pair is always that of SSCD.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import cache
from typing import NamedTuple

import cv2
import numpy as np

from .._video.keyframes import aspect_of, centred, without_bars
from .._video.regions import FRAME, Box, cut_region

THUMBNAIL_SIDE = 80
"""Pixels along the shorter side of a thumbnail, to within a half."""
COMPARED_SIDE = 24
"""Pixels along a side of the part of a thumbnail that is correlated."""
USUAL_SPEEDS = (1.0, 0.5, 2.0, 2 / 3, 1.5, 0.8, 1.25, 1 / 3, 3.0)
SPEEDS = (*USUAL_SPEEDS, 0.4, 2.5, 0.25, 4.0)
"""Seconds of the training video that pass in a second of the sample. A path starts from one of these. Only an aligned path may
leave the usual speeds: each further one is another chance for a different take of the scene."""
MIN_FIT = 0.7
"""Upper quartile of the correlations of a path from which it gives seconds. Weaker paths also run through other moments of a
scene. The mean would be too strict: in fast motion most frames fall between two frames of the other video."""
SPEED_STEPS = (1.08, 1.04, 1.02)
"""Factors by which the speed of a path is then adjusted. Together they reach halfway to the next of SPEEDS."""
OTHER_SPEED_WEIGHT = 0.9
"""Weight of a path at another speed than 1, and again of an adjusted one. Where little moves, every speed fits."""
BACKWARDS_WEIGHT = 0.5
"""Weight of a path that runs backwards. In another take of a scene, a hand that sinks resembles one that rises."""
MIN_CORRELATION = 0.5
"""Correlation of two thumbnails from which they may show one frame."""
SURE_CORRELATION = 0.85
"""Correlation from which no other pair of frames needs to be tried."""
LOG_MARGIN = 0.6
"""A frame belongs to a segment while its distance, 1 - correlation, is within this logarithm of its smallest distance."""
NOISE_DISTANCE = 0.002
"""Distance that compression leaves between thumbnails of one frame."""
BARRED_GAIN = -1e6
"""Gain of a pair of frames that no path may take."""
MIN_SEGMENT_FRAMES = 3
"""Frames of a segment, unless the sample has fewer."""
SEGMENT_S, LAG_S = 2.0, 0.25
"""Seconds of both videos over which their changes are compared, and between the two frames of a change."""
DAMPED_LEVELS = 8.0
"""Grey levels from which a change counts alike however strong it is. Else one limb of high contrast would decide."""
IDLE_SHARE = 0.02
"""Share of a segment's sums that is added to each half. A half in which nothing happens then scores as the whole does."""
OTHER_SPEED_COST, MISSING_COST = 0.15, 1.5
"""What changes lose at another speed or backwards, and for the share of a segment outside a video. Both add tries."""
CLEAR_CHANGE = 0.6
"""Score of changes from which no further speed is tried."""


class Geometry(NamedTuple):
    """How a sample may have been made of a training frame: the parts of both that show the same."""

    name: str
    sample: Box
    training: Box
    mirrored: bool = False

    def parts(self, wanted: Box) -> tuple[Box, Box]:
        """The part of the sample within `wanted` that the training frame has, too, and that part of the training frame."""
        sample, source = self.sample, self.training
        left, top = max(sample.left, wanted.left), max(sample.top, wanted.top)
        width = min(sample.left + sample.width, wanted.left + wanted.width) - left
        height = min(sample.top + sample.height, wanted.top + wanted.height) - top
        if min(width, height) <= 0:
            return sample, source
        across = (sample.left + sample.width - left - width if self.mirrored else left - sample.left) / sample.width
        mapped = Box(
            source.left + across * source.width, source.top + (top - sample.top) / sample.height * source.height,
            width / sample.width * source.width, height / sample.height * source.height,
        )  # fmt: skip
        return wanted if width * height > 0.97 * wanted.area else Box(left, top, width, height), mapped


class Thumbnail(NamedTuple):
    """What alignment needs of a frame.

    Attributes:
        grey: its grey levels, halved down to about THUMBNAIL_SIDE; uint8 [h, w].
        shape: height and width of the frame itself.
        content: the part of it without bars.
    """

    grey: np.ndarray
    shape: tuple[int, int]
    content: Box

    @classmethod
    def of(cls, frame: np.ndarray) -> Thumbnail:
        """The thumbnail of a frame uint8 [h, w, 3]."""
        return cls(cls.grey_of(frame), frame.shape[:2], without_bars(frame))

    @staticmethod
    def grey_of(frame: np.ndarray) -> np.ndarray:
        """Its `grey` alone."""
        grey = cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2GRAY)
        while min(grey.shape) > 1.5 * THUMBNAIL_SIDE:
            grey = cv2.resize(grey, None, fx=0.5, fy=0.5, interpolation=cv2.INTER_AREA)
        return grey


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


def geometries(sample: Thumbnail, source: Thumbnail) -> list[Geometry]:
    """The ways in which trainers bring footage to their frame size, for two similar frames. Cropping is first."""
    found: dict[tuple, Geometry] = {}
    for inner, outer in ((sample.content, source.content), (FRAME, FRAME)):
        cropped = centred(source.shape, outer, aspect_of(sample.shape, inner))
        ways = [
            Geometry("padded" if inner != FRAME else "cropped" if cropped.area < 0.97 * outer.area else "", inner, cropped),
            Geometry("squashed", inner, outer),
            Geometry("padded", centred(sample.shape, inner, aspect_of(source.shape, outer)), outer),
            Geometry("cropped", inner, _shifted(cut_region(sample.grey, inner), source.grey, cropped)),
        ]
        for way in ways:
            found.setdefault(tuple(np.round([*way.sample, *way.training], 2)), way)
    return [*found.values()]


def _shifted(sample: np.ndarray, training: np.ndarray, box: Box) -> Box:
    """A box of the training frame, moved to where the sample fits best."""
    height, width = cut_region(training, box).shape
    fits = cv2.matchTemplate(training, cv2.resize(sample, (width, height), interpolation=cv2.INTER_AREA), cv2.TM_CCOEFF_NORMED)
    left, top = cv2.minMaxLoc(fits)[3]
    return box._replace(left=left / training.shape[1], top=top / training.shape[0])


def _details(thumbnails: Sequence[Thumbnail], box: Box) -> np.ndarray:
    """Unit vectors float32 [n, COMPARED_SIDE, COMPARED_SIDE] without the broad light and dark that unrelated frames share."""
    size = COMPARED_SIDE, COMPARED_SIDE
    small = [cv2.resize(cut_region(one.grey, box), size, interpolation=cv2.INTER_AREA).astype(np.float32) for one in thumbnails]
    detail = np.stack([one - cv2.blur(one, (9, 9)) for one in small])
    return detail / np.maximum(np.linalg.norm(detail, axis=(1, 2), keepdims=True), COMPARED_SIDE / 4)


def correlate(
    sample: Sequence[Thumbnail], source: Sequence[Thumbnail], ways: Sequence[Geometry]
) -> tuple[Geometry, np.ndarray]:
    """The geometry that fits best, and its correlations of all pairs of frames, float [len(sample), len(source)]."""
    rows = {box: _details(sample, box) for box in {way.sample for way in ways}}
    columns = {box: _details(source, box).reshape(len(source), -1) for box in {way.training for way in ways}}

    def tried() -> Iterator[tuple[Geometry, np.ndarray]]:
        for way in ways:
            for mirrored in (False, True):
                seen = rows[way.sample][:, :, :: -1 if mirrored else 1].reshape(len(sample), -1)
                yield way._replace(mirrored=mirrored), seen @ columns[way.training].T

    return max(tried(), key=lambda pair: float(np.sort(pair[1].max(axis=1))[-MIN_SEGMENT_FRAMES:].mean()))


def best_paths(correlations: np.ndarray, step: float = 1.0) -> list[Path]:
    """Straight paths through a matrix of correlations, the strongest first. No frame of the sample is in two of them.

    A sample that plays forwards and then backwards has a path for each part.

    Args:
        correlations: float [frames of the sample, frames of the training video].
        step: frames of the training video that last as long as a frame of the sample.
    """
    closeness = -np.log(1 - np.minimum(correlations, 1) + NOISE_DISTANCE)  # this tells the frames of one shot apart
    gains = closeness - np.maximum(closeness.max(axis=1, keepdims=True) - LOG_MARGIN, -np.log(1 - MIN_CORRELATION))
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

    for speed in SPEEDS:
        wanted = SEGMENT_S * fps / min(speed, 1)
        if best.score >= CLEAR_CHANGE or (other_lag := max(1, round(lag * speed * step))) >= len(source):
            continue
        products, others = products_at(other_lag)
        columns = np.floor(_lines(-np.ceil(len(own) * speed * step), len(others), rows, speed, step) + 0.25).astype(int)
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


def _lines(first: float, last: float, rows: np.ndarray, speed: float, step: float) -> np.ndarray:
    """Columns of the lines at one speed that cross row 0 at every half column of a range, float [lines, rows]."""
    return np.arange(first, last, 0.5)[:, None] + rows * speed * step


def _best_path(gains: np.ndarray, correlations: np.ndarray, step: float, direction: int) -> Path:
    """The best path at the usual speeds, or an aligned one at any speed; `direction` is 1, or -1 for backwards."""

    def weighted(path: Path) -> float:
        return path.gain * (1.0 if abs(path.speed) == 1 else OTHER_SPEED_WEIGHT)

    paths = [_best_stretch(gains, direction * speed, step) for speed in SPEEDS]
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
    lines = _lines(-rise * (speed > 0), width + rise * (speed < 0), rows, speed, step).clip(-1, width)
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
