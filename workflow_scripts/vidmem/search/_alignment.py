"""Which frames of a sample show which frames of a training video, by thumbnails of every frame.

Thumbnails only propose pairs of frames and the ends of a segment. The score of a pair is always that of SSCD.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import cv2
import numpy as np

from ..features._keyframes import aspect_of, centred, without_bars
from ..features.regions import FRAME, Box, cut_region

SIDE, WORK = 24, 80
"""Pixels along a side of a thumbnail, and about as many along the shorter side of the grey picture that it is cut from."""
USUAL_SPEEDS = (1.0, 0.5, 2.0, 2 / 3, 1.5, 0.8, 1.25, 1 / 3, 3.0)
SPEEDS = (*USUAL_SPEEDS, 0.4, 2.5, 0.25, 4.0)
"""Seconds of the training video that pass in a second of the sample. A path starts from one of these. Only an aligned path may
leave the usual speeds: each further one is another chance for a different take of the scene."""
ALIGNED = 0.7
"""Upper quartile of the correlations of a path from which it gives seconds. Weaker paths also run through other moments of a
scene. The mean would be too strict: in fast motion most frames fall between two frames of the other video."""
SPEED_STEPS = (1.08, 1.04, 1.02)
"""Factors by which the speed of a path is then adjusted. Together they reach halfway to the next of SPEEDS."""
OTHER_SPEED = 0.9
"""Weight of a path at another speed than 1, and again of an adjusted one. Where little moves, every speed fits."""
ALIKE, SURE = 0.5, 0.85
"""Correlation of two thumbnails from which they may show one frame, and from which no other pair needs to be tried."""
MARGIN = 0.6
"""A frame belongs to a segment while its distance, 1 - correlation, is within this logarithm of its smallest distance."""
NOISE = 0.002
"""Distance that compression leaves between thumbnails of one frame."""
BARRED = -1e6
"""Gain of a pair of frames that no path may take."""
SHORTEST = 3
"""Frames of a segment, unless the sample has fewer."""


class Geometry(NamedTuple):
    """How a sample may have been made of a training frame: the parts of both that show the same."""

    name: str
    sample: Box
    training: Box
    mirrored: bool = False

    def parts(self, wanted: Box) -> tuple[Box, Box]:
        """The part of the sample within `wanted` that the training frame has, too, and that part of the training frame."""
        own, theirs = self.sample, self.training
        left, top = max(own.left, wanted.left), max(own.top, wanted.top)
        width = min(own.left + own.width, wanted.left + wanted.width) - left
        height = min(own.top + own.height, wanted.top + wanted.height) - top
        if min(width, height) <= 0:
            return own, theirs
        across = (own.left + own.width - left - width if self.mirrored else left - own.left) / own.width
        mapped = Box(
            theirs.left + across * theirs.width, theirs.top + (top - own.top) / own.height * theirs.height,
            width / own.width * theirs.width, height / own.height * theirs.height,
        )  # fmt: skip
        return wanted if width * height > 0.97 * wanted.area else Box(left, top, width, height), mapped


class Run(NamedTuple):
    """Consecutive frames of a sample, and the frames of a training video that they show.

    Attributes:
        own, theirs: places in the two lists of pictures, int [n].
        correlations: of their thumbnails, float [n], -1..1.
    """

    own: np.ndarray
    theirs: np.ndarray
    correlations: np.ndarray
    speed: float

    def fit(self, frames: int = SHORTEST) -> float:
        """Upper quartile of its correlations; 0 if that is below ALIGNED, or if it shows fewer training frames than `frames`.

        A path that stays on one or two training frames may only cross the true one, such as that of a copy in reverse.
        """
        quartile = float(np.quantile(self.correlations, 0.75))
        return quartile if quartile >= ALIGNED and len(np.unique(self.theirs)) >= frames else 0.0


def grey(picture: np.ndarray) -> np.ndarray:
    """A picture uint8 [h, w, 3] in grey levels, halved until it is about WORK pixels along its shorter side."""
    levels = cv2.cvtColor(np.ascontiguousarray(picture), cv2.COLOR_RGB2GRAY)
    while min(levels.shape) > 1.5 * WORK:
        levels = cv2.resize(levels, None, fx=0.5, fy=0.5, interpolation=cv2.INTER_AREA)
    return levels


def geometries(sample: np.ndarray, training: np.ndarray) -> list[Geometry]:
    """The ways in which trainers bring footage to their frame, for two similar pictures uint8 [h, w, 3]. Cropping is first."""
    found: dict[tuple, Geometry] = {}
    for own, theirs in ((without_bars(sample), without_bars(training)), (FRAME, FRAME)):
        cropped = centred(training, theirs, aspect_of(sample, own))
        ways = [
            Geometry("padded" if own != FRAME else "cropped" if cropped.area < 0.97 * theirs.area else "", own, cropped),
            Geometry("squashed", own, theirs),
            Geometry("padded", centred(sample, own, aspect_of(training, theirs)), theirs),
            Geometry("cropped", own, _shifted(cut_region(grey(sample), own), grey(training), cropped)),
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


def _thumbnails(pictures: Sequence[np.ndarray], box: Box) -> np.ndarray:
    """Unit vectors float32 [n, SIDE, SIDE] without the broad light and dark, which unrelated pictures share."""
    small = [
        cv2.resize(cut_region(one, box), (SIDE, SIDE), interpolation=cv2.INTER_AREA).astype(np.float32) for one in pictures
    ]
    detail = np.stack([one - cv2.blur(one, (9, 9)) for one in small])
    return detail / np.maximum(np.linalg.norm(detail, axis=(1, 2), keepdims=True), SIDE / 4)


def correlations(
    sample: Sequence[np.ndarray], training: Sequence[np.ndarray], ways: Sequence[Geometry]
) -> tuple[Geometry, np.ndarray]:
    """The geometry that fits best, and its correlations of all pairs of grey pictures, float [len(sample), len(training)]."""
    own = {box: _thumbnails(sample, box) for box in {way.sample for way in ways}}
    theirs = {box: _thumbnails(training, box).reshape(len(training), -1) for box in {way.training for way in ways}}

    def tried() -> Iterator[tuple[Geometry, np.ndarray]]:
        for way in ways:
            for mirrored in (False, True):
                mine = own[way.sample][:, :, :: -1 if mirrored else 1].reshape(len(sample), -1)
                yield way._replace(mirrored=mirrored), mine @ theirs[way.training].T

    return max(tried(), key=lambda pair: float(np.sort(pair[1].max(axis=1))[-SHORTEST:].mean()))


def runs_of(similar: np.ndarray, step: float = 1.0) -> list[Run]:
    """Straight paths through a matrix of correlations, the strongest first. No frame of the sample is in two of them.

    Args:
        similar: float [frames of the sample, frames of the training video].
        step: frames of the training video that last as long as a frame of the sample.
    """
    close = closeness(similar)
    gains = close - np.maximum(close.max(axis=1, keepdims=True) - MARGIN, -np.log(1 - ALIKE))
    found = list[Run]()
    while True:
        paths = [_best_path(gains, speed, step) for speed in SPEEDS]
        if (path := max(paths[: len(USUAL_SPEEDS)], key=_gain)).gain <= 0:
            return found
        best = max(paths, key=_gain)
        if len(best.own) >= SHORTEST and _run(best := _adjusted(best, gains, step), similar).fit():
            path = best
        if len(path.own) >= min(SHORTEST, len(similar)):
            found.append(_run(path, similar))
        gains[path.own] = BARRED


def closeness(correlations: np.ndarray) -> np.ndarray:
    """Negative logarithm of the distance of thumbnails, which tells frames of one shot apart; see MARGIN."""
    return -np.log(1 - np.minimum(correlations, 1) + NOISE)


class _Path(NamedTuple):
    gain: float
    speed: float
    own: np.ndarray
    theirs: np.ndarray


def _run(path: _Path, similar: np.ndarray) -> Run:
    return Run(path.own, path.theirs, similar[path.own, path.theirs], path.speed)


def _gain(path: _Path) -> float:
    return path.gain * (1.0 if path.speed == 1 else OTHER_SPEED)


def _adjusted(path: _Path, gains: np.ndarray, step: float) -> _Path:
    """A path at a speed between those of SPEEDS, if that fits clearly better."""
    best = path
    for factor in SPEED_STEPS if step else ():
        best = max(best, *(_best_path(gains, best.speed * one, step) for one in (factor, 1 / factor)), key=lambda one: one.gain)
    return best if OTHER_SPEED * best.gain > path.gain and len(best.own) >= SHORTEST else path


def _best_path(gains: np.ndarray, speed: float, step: float) -> _Path:
    """The stretch of a diagonal with the largest sum. A point between two frames takes the better one."""
    rows, columns = gains.shape
    own = np.arange(rows)
    exact = np.arange(-np.ceil(rows * speed * step), columns, 0.5)[:, None] + own * speed * step
    padded = np.pad(gains.astype(float), ((0, 0), (1, 1)), constant_values=BARRED)
    low, high = (np.clip(end(exact), -1, columns).astype(int) for end in (np.floor, np.ceil))
    theirs = np.where(padded[own, high + 1] > padded[own, low + 1], high, low)
    sums = np.pad(np.cumsum(padded[own, theirs + 1], axis=1), ((0, 0), (1, 0)))
    rises = sums - np.minimum.accumulate(sums, axis=1)
    path, last = np.unravel_index(int(rises.argmax()), rises.shape)
    first = int(sums[path, : last + 1].argmin())
    return _Path(float(rises[path, last]), speed, own[first:last], theirs[path, first:last])
