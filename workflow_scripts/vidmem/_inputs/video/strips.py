"""Tell the images on a sheet from the strips around them, which have one colour and may bear labels."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

import cv2
import numpy as np

from .grids import FLAT, SMALLEST, Spans

BACKGROUND_LEVELS = 6
"""Grey levels by which compression changes the colour of a strip, away from its letters."""
LETTER_LEVELS = 64
"""Least contrast of a label with its strip."""
MAX_BACKGROUNDS = 2
"""The strips and the padding may differ in colour."""
STROKES_PER_SIDE = 40
"""A stroke of a letter is thinner than the shorter side of the sheet divided by this."""
MIN_FILL = 0.15
"""A line of pixels belongs to images if they fill this much of it, relative to the fullest line."""
SLACK_PIXELS = 3
"""Rounding and compression move the edge of a tile by at most so much."""
BLOCK_PIXELS = 8
"""Side of a block of JPEG."""


class Foreground(NamedTuple):
    """What differs from a background, bool [H, W]: all of it, what is too thick for letters, and what stands out as they do."""

    ink: np.ndarray
    solid: np.ndarray
    letters: np.ndarray


def foregrounds(grey: np.ndarray) -> Iterator[Foreground]:
    """The foreground of frames uint8 [T, H, W] for each colour that fills whole rows or columns. Most images have none."""
    clearest = int(grey[:, ::4, ::4].std(axis=(1, 2)).argmax())
    levels = np.concatenate([_plain_levels(grey[clearest]), _plain_levels(grey[clearest].T)])
    stroke = max(7, min(grey.shape[1:]) // STROKES_PER_SIDE) | 1
    for _ in range(MAX_BACKGROUNDS):
        if len(levels) < 2:
            return
        level = int(np.bincount(levels).argmax())
        levels = levels[abs(levels - level) > FLAT]
        contrasts = abs(grey.astype(np.int16) - level)
        plain = (contrasts[:, ::2, ::2] <= BACKGROUND_LEVELS).mean(axis=(1, 2))
        contrast = contrasts[plain >= plain[clearest] / 2].max(axis=0)  # a fade changes the colour of the strips
        ink = contrast > BACKGROUND_LEVELS
        solid = cv2.morphologyEx(ink.astype(np.uint8), cv2.MORPH_OPEN, np.ones((stroke, stroke), np.uint8))
        yield Foreground(ink, solid.astype(bool), contrast > LETTER_LEVELS)


def _plain_levels(grey: np.ndarray) -> np.ndarray:
    """The grey level of each row of a frame uint8 [H, W] that has nine tenths of its pixels in one colour."""
    rows = np.sort(grey[:, :: 1 + grey.shape[1] // 128], kind="stable").astype(np.int16)
    medians = rows[:, rows.shape[1] // 2]
    return medians[(abs(rows - medians[:, None]) <= BACKGROUND_LEVELS).mean(axis=1) >= 0.9]


def runs_of(chosen: np.ndarray) -> Spans:
    """The stretches in which an array bool [N] is true.

    >>> runs_of(np.array([True, True, False, True]))
    ((0, 2), (3, 4))
    """
    ends = np.flatnonzero(np.diff(np.pad(chosen, 1))).reshape(-1, 2).tolist()
    return tuple((first, last) for first, last in ends)


def filled_columns(solid: np.ndarray) -> Spans:
    """The stretches of columns that hold images, in a foreground bool [H, W]. Colour bars and the like are too narrow."""
    fill = solid.mean(axis=0)
    runs = runs_of(fill > MIN_FILL * fill.max())
    widest = max((last - first for first, last in runs), default=0)
    return tuple((first, last) for first, last in runs if last - first >= max(SMALLEST, widest / 4))


def at_steps(grey: np.ndarray, runs: Spans) -> Spans:
    """Runs of columns with their ends moved inwards to the clearest step, in frames uint8 [T, H, W]. JPEG smears edges."""

    def moved(edge: int, direction: int) -> int:
        if edge in (0, grey.shape[2]):
            return edge
        near = edge + direction * np.arange(BLOCK_PIXELS)
        steps = np.median(abs(grey[:, :, near].astype(np.int16) - grey[:, :, near - 1]).max(axis=0), axis=0)
        return int(near[steps.argmax()]) if steps.max() > 2 * steps[0] else edge

    return tuple((moved(first, 1), moved(last, -1)) for first, last in runs)


def evenly_spaced(runs: Spans, length: int) -> Spans:
    """Tiles of one size and distance that hold all runs along an axis; () unless two runs are whole tiles.

    A tile gives a shorter run, several or none where it has the colour of the background.

    >>> evenly_spaced(((0, 50), (70, 100), (120, 170)), 180)
    ((0, 50), (60, 110), (120, 170))
    """
    side = max(last - first for first, last in runs)
    starts = [first for first, last in runs if last - first >= side - SLACK_PIXELS]
    reach = starts[-1] - starts[0]
    for steps in range(1, reach // (side - SLACK_PIXELS) + 1):
        period = reach / steps
        firsts = np.arange((starts[0] + SLACK_PIXELS) % period - SLACK_PIXELS, length - side + SLACK_PIXELS + 1, period)
        holds = np.array([(firsts - SLACK_PIXELS <= first) & (last <= firsts + side + SLACK_PIXELS) for first, last in runs])
        if holds.any(axis=1).all():
            return tuple((max(0, round(first)), min(length, round(first) + side)) for first in firsts)
    return ()


def is_strip(grey: np.ndarray) -> bool:
    """Whether most of some pixels uint8 [H, W] have one colour, as around a label."""
    return bool(grey.size and (abs(grey - np.median(grey)) <= FLAT).mean() >= 0.6)
