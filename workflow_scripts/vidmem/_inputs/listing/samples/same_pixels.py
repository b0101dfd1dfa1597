"""Whether one sample has the very pixels of another, at any size and frame rate. second_forms.py chooses the pairs."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

import cv2
import numpy as np
from scipy.spatial import KDTree

from ...datasets.contents import frames_at
from ...datasets.items.guesses import spread
from ...datasets.items.item import Place
from ...video.files import state_of
from ...video.frames import crop_fraction

Crop = tuple[float, float, float, float] | None

WHOLE, PART = "whole", "part"
"""How one sample lies in another: from its first frame to its last, or in fewer."""
COLOUR_SIDE = 3
"""Cells along a side of a frame. Their mean colours propose which samples to compare."""
MAX_COLOUR_DIFFERENCE = 10
"""Grey levels by which the mean colours of two forms of a sample may differ."""
SIDE = 32
"""Pixels along a side at which frames are compared."""
IMAGE_DIFFERENCE = 3.0
"""Grey levels by which two forms of an image may differ on average."""
CHANGE_SHARE = 1 / 3
"""Two forms of a frame may differ by this fraction of what their video changes. Draws of a calm scene differ little."""
VIDEO_DIFFERENCES = (1.5, 5.0)
"""Lower and upper bound, in grey levels, on the mean difference that two forms of a frame may have."""
LOCAL_FACTOR = 8
"""All but a hundredth of the pixels differ by at most so many times that."""
PROBED_FRAMES = 9
MAX_MOMENTS = 4096
"""Frames of the shorter video that are looked for, and most moments of the other at which they are."""


class Footage(NamedTuple):
    """A file with about so many frames, the crops of all its tiles, and the one that is meant."""

    place: Place
    frames: int
    crops: tuple[Crop, ...]
    crop: Crop


def end_colours(place: Place, crops: Sequence[Crop]) -> list[list[list[int]]]:
    """For each crop of a file, the colours of its first frame and of its last; [] if it cannot be read."""
    frames = _thumbnails(place, crops, [0.0, 1.0], COLOUR_SIDE)
    return [own.reshape(len(own), -1).tolist() for own in frames.swapaxes(0, 1)] if len(frames) else []


class Neighbours:
    """Finds the samples of later forms that begin or end with the colours of another.

    Args:
        ends: what end_colours gives for each sample.
        forms: the number of each sample's form, ascending.
    """

    def __init__(self, ends: Sequence[Sequence[Sequence[int]]], forms: Sequence[int]) -> None:
        self._ends = [np.array([own[end] for own in ends], np.float32).reshape(-1, 3 * COLOUR_SIDE**2) for end in (0, -1)]
        self._starts = np.searchsorted(forms, forms, side="right")
        self._trees_from = lru_cache(1)(lambda start: [KDTree(colours[start:]) for colours in self._ends])

    def of(self, number: int) -> Iterator[int]:
        """The numbers of the neighbours of a sample, the closest first."""
        start = int(self._starts[number])
        if start == len(self._starts):
            return iter(())
        sides = zip(self._trees_from(start), self._ends)
        found = (tree.query_ball_point(own[number], MAX_COLOUR_DIFFERENCE, p=np.inf) for tree, own in sides)
        near = start + np.union1d(*found).astype(int)
        first, last = (np.abs(own[near] - own[number]).mean(axis=1) for own in self._ends)
        # Videos of one input image all begin alike, so the other end breaks a tie.
        return iter(near[np.argsort(np.minimum(first, last) + 0.1 * np.maximum(first, last), kind="stable")].tolist())


def find_in(one: Footage, other: Footage) -> str:
    """WHOLE or PART if the frames of one sample are among those of another; else ''.

    Both ends must be found, because separate draws from one input image part as they go on. Half of the other frames
    will do, because interpolation to an uneven multiple of the rate keeps only some.
    """
    own, theirs = (_strip(side) for side in (one, other))
    if not len(own) or not len(theirs):
        return ""
    probed = spread(list(own), PROBED_FRAMES)
    change = max(np.abs(frame - probed[0]).mean() for frame in probed)
    allowed = np.clip(CHANGE_SHARE * change, *VIDEO_DIFFERENCES) if one.frames > 1 else IMAGE_DIFFERENCE
    places = []
    for frame in probed:
        differences = np.abs(theirs - frame).reshape(len(theirs), -1)
        best = int(differences.mean(axis=1).argmin())
        is_same = differences[best].mean() <= allowed and np.percentile(differences[best], 99) <= LOCAL_FACTOR * allowed
        places.append(best if is_same else -1)
    if -1 in (places[0], places[-1]) or 2 * places.count(-1) > len(places):
        return ""
    slack = max(2, len(theirs) / one.frames)  # interpolation may add frames behind the last one
    return WHOLE if places[0] <= slack and places[-1] >= len(theirs) - 1 - slack else PART


def _strip(footage: Footage) -> np.ndarray:
    """Thumbnails of all frames, int16 [n, SIDE, SIDE, 3]. Each frame is there about twice, because times are rounded."""
    count = min(2 * footage.frames, MAX_MOMENTS)
    frames = _strips(footage.place, footage.crops, count, state_of(Path(footage.place.file)))
    return frames[:, footage.crops.index(footage.crop)].astype(np.int16) if len(frames) else frames


@lru_cache(maxsize=4)
def _strips(place: Place, crops: tuple[Crop, ...], count: int, state: tuple[int, ...]) -> np.ndarray:
    """A grid is decoded once for all its tiles."""
    return _thumbnails(place, crops, ((np.arange(count) + 0.5) / count).tolist(), SIDE)


def _thumbnails(place: Place, crops: Sequence[Crop], moments: Sequence[float], side: int) -> np.ndarray:
    """Some crops of a file at fractions of its length, uint8 [moments, crops, side, side, 3]. An image has one moment."""

    def shrunk(frame: np.ndarray) -> np.ndarray:
        parts = (crop_fraction(frame[None], crop)[0] if crop else frame for crop in crops)
        return np.stack([cv2.resize(part, (side, side), interpolation=cv2.INTER_AREA) for part in parts])

    return np.array(frames_at(place, moments, shrunk), np.uint8)
