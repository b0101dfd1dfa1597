"""Signs that an image is a sheet, which hold even where its tiles cannot be located to the pixel."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise

import numpy as np

from .grids import DARK, SMALLEST, Layout, Spans, grey_of, is_usual, shown
from .strips import LETTER_LEVELS, SLACK_PIXELS, filled_columns, foregrounds, runs_of

MIN_CUT = 0.45
"""Least part of a line at which the image changes far more than on one side of it."""
MIN_LABELLED_SEAM = 0.35
"""Least strength of a layout with labels."""
BLUR_PIXELS = 3
"""Width of a seam after a sheet was scaled."""
MIN_TILES = 3
"""One straight line is no sign: a wall or a horizon gives it."""
SIZE_TOLERANCE = 0.06
"""Relative difference of the sizes, or of the distances, that count as equal."""
MAX_GAP_FILL = 0.03
"""Part of an empty line that labels and compression may fill."""
MIN_OBJECT_SIZE = 1 / 3
"""Least size of objects in rows, relative to their distance. The corners of one picture are smaller."""
MIN_EXTENT = 0.6
"""Least part of an axis that equal tiles cover."""
MIN_THIN_OBJECTS = 8
"""Fewer strokes in even rows may be a word or a pattern."""


def seems_sheet(frames: Sequence[np.ndarray], found: Sequence[Layout]) -> bool:
    """Whether straight lines cut frames uint8 [H, W, 3] into equal parts, or objects stand in even rows and columns.

    Args:
        found: the layouts that the frames may have. With labels, weaker seams are a sign.
    """
    for layout in found:
        if (layout.is_sure and layout.n_tiles >= MIN_TILES) or (layout.has_strips and layout.strength >= MIN_LABELLED_SEAM):
            return True
    grey = grey_of(frames)
    if min(grey.shape[1:]) < SMALLEST:
        return False
    # Models hardly generate such a shape, but a row of square samples has it, even if blank ones hide its seams.
    n_squares, rest = divmod(grey.shape[2], grey.shape[1])
    if n_squares >= MIN_TILES and not rest:
        return True
    layouts = [Layout(_equal_columns(grey.transpose(0, 2, 1)), _equal_columns(grey), 0.0)]
    for foreground in foregrounds(grey):
        rows = filled_columns(foreground.solid.T)
        columns = filled_columns(foreground.solid)
        if _are_in_step(rows) and _are_in_step(columns) and _stand_apart(foreground.ink, rows, columns):
            layouts.append(Layout(rows, columns, 0.0))
    return any(is_usual(frames, layout) and sum(shown(frames, layout)) >= MIN_TILES for layout in layouts)


def has_rows_of_objects(grey: np.ndarray) -> bool:
    """Whether thin objects such as digits stand in square cells on black or white, in a frame uint8 [H, W].

    The cells may have been scaled, and framed by a figure.
    """
    for contrast in (grey, ~grey):
        is_background = contrast <= DARK
        ink = contrast[_extent(is_background.mean(axis=1)), _extent(is_background.mean(axis=0))] > LETTER_LEVELS
        if min(ink.shape) < SMALLEST:
            continue
        rows, columns = (_inked(ink.mean(axis=axis)) for axis in (1, 0))
        if len(rows) * len(columns) < MIN_THIN_OBJECTS:
            continue
        cell = ink.shape[1] / len(columns)
        distances = np.concatenate([np.diff(np.mean(runs, axis=1)) for runs in (rows, columns)])
        if cell >= SMALLEST / 2 and np.allclose([*distances, ink.shape[0] / len(rows)], cell, rtol=0.25):
            return True
    return False


def _extent(fill: np.ndarray) -> slice:
    """The lines from the first to the last that a background mostly fills, without their blurred ends."""
    filled = np.flatnonzero(fill >= 0.8 * fill.max())
    return slice(filled[0] + 1, filled[-1])


def _inked(fill: np.ndarray) -> Spans:
    return tuple((first, last) for first, last in runs_of(fill > MAX_GAP_FILL) if last - first > SLACK_PIXELS)


def _equal_columns(grey: np.ndarray) -> Spans:
    """The equal spans between straight vertical lines in frames uint8 [T, H, W]; without any, the whole width."""
    width = grey.shape[2]
    lines = grey[:, :: 1 + grey.shape[1] // 192].reshape(-1, width).astype(np.int16)
    steps = abs(lines[:, BLUR_PIXELS:] - lines[:, :-BLUR_PIXELS])
    beside = np.minimum(steps[:, : -2 * BLUR_PIXELS], steps[:, 2 * BLUR_PIXELS :])
    is_cut = (steps[:, BLUR_PIXELS:-BLUR_PIXELS] > 4 * beside + 12).mean(axis=0) >= MIN_CUT
    unmeasured = width - len(is_cut)
    runs = runs_of(~np.pad(is_cut, (unmeasured // 2, unmeasured - unmeasured // 2)))
    widest = max(last - first for first, last in runs)
    spans = tuple((first, last) for first, last in runs if last - first >= (1 - SIZE_TOLERANCE) * widest)
    return spans if len(spans) * widest >= MIN_EXTENT * width else ((0, width),)


def _stand_apart(ink: np.ndarray, rows: Spans, columns: Spans) -> bool:
    """Whether an empty line runs through every gap between rows and columns, in a foreground bool [H, W]."""
    body = ink[rows[0][0] : rows[-1][1]]
    axes = ((ink.mean(axis=1), rows), (body.mean(axis=0), columns))
    return all(fill[end:start].min() <= MAX_GAP_FILL for fill, runs in axes for (_, end), (start, _) in pairwise(runs))


def _are_in_step(runs: Spans) -> bool:
    """Whether there are several runs, of similar sizes and with equal distances between their centres."""
    if len(runs) < 2:
        return False
    sizes = np.diff(runs)
    distances = np.diff(np.mean(runs, axis=1))
    if sizes.max() < MIN_OBJECT_SIZE * distances.min():
        return False
    return bool(2 * sizes.min() >= sizes.max() and np.ptp(distances) <= 2 * SIZE_TOLERANCE * distances.max())
