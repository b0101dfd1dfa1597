"""Sheets: grids with labels between or around their tiles, such as an XY plot or a figure with subplots.

strips.py sets the labels aside. Along each axis, the tiles are then parted either by strips, or by the seams of grids.py.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise, product

import cv2
import numpy as np

from .grids import FLAT, LIKELY, SMALLEST, Layout, Spans, even_spans, grey_of, is_usual, layouts_of, seamed_columns
from .strips import BLOCK_PIXELS, SLACK_PIXELS, Foreground, at_steps, evenly_spaced, filled_columns, foregrounds

MAX_LABEL = 0.4
"""What lies outside the tiles is not compared. It is no label if it has this much of both the height and width of a tile."""
MIN_COVERED = 0.1
"""Least part of a sheet that its tiles cover. One row of subplots leaves most of a figure empty."""
MIN_STRAIGHT = 0.5
"""Least part of the edges of tiles at which the image jumps, where strips part them. Objects have round outlines."""
MAX_PADDING_INK = 0.25
"""Largest part of the foreground of two tiles that lies between them."""
SAME_AREA = 0.92
"""Tiles that keep this much of the area of others differ from them only by padding."""


def all_layouts(frames: Sequence[np.ndarray]) -> list[Layout]:
    """The layouts that frames uint8 [H, W, 3] may have as a grid or as a sheet, those with most tiles first."""
    grids = layouts_of(frames)
    sheets = [sheet for sheet in _sheet_layouts(grey_of(frames)) if is_usual(frames, sheet)]
    if any(sheet.is_sure and _has_equal_tiles(sheet) for sheet in sheets):  # a side strip looks like a narrow panel
        grids = list(filter(_has_equal_tiles, grids))
    sheets = [sheet for sheet in sheets if not any(grid.is_sure and _is_same(sheet, grid) for grid in grids)]
    sheets.sort(key=lambda sheet: sheet.area)
    return sorted([*sheets, *grids], key=lambda one: -one.n_tiles)


def stated_layout(frames: Sequence[np.ndarray], rows: int, columns: int) -> Layout:
    """Where so many rows and columns lie in frames uint8 [H, W, 3]: beside the labels, or else in equal parts."""
    height, width = frames[0].shape[:2]
    even = Layout(even_spans(height, rows), even_spans(width, columns), 1.0)
    found = [one for one in all_layouts(frames) if one.shape == even.shape]
    for foreground in () if found else foregrounds(grey_of(frames)):
        layout = Layout(_stated_columns(foreground.solid.T, rows), _stated_columns(foreground.solid, columns), 1.0)
        if _holds_the_images(layout, foreground) and _has_labels(layout, foreground):
            found.append(layout)
    if not found or _is_same(found[0], even):
        return even
    return found[0]._replace(strength=1.0, has_strips=True)


def _stated_columns(solid: np.ndarray, count: int) -> Spans:
    runs = filled_columns(solid)
    if len(runs) == count:
        return runs
    if len(runs) != 1 or runs[0][1] - runs[0][0] < count * SMALLEST:
        return even_spans(solid.shape[1], count)
    first, last = runs[0]
    return _shifted(even_spans(last - first, count), first)


def _are_equal(spans: Spans) -> bool:
    return bool(np.ptp(np.diff(spans)) <= SLACK_PIXELS)


def _has_equal_tiles(layout: Layout) -> bool:
    return _are_equal(layout.rows) and _are_equal(layout.columns)


def _is_same(inner: Layout, outer: Layout) -> bool:
    return inner.shape == outer.shape and inner.area >= SAME_AREA * outer.area


def _sheet_layouts(grey: np.ndarray) -> Iterator[Layout]:
    for foreground in foregrounds(grey):
        row_runs = filled_columns(foreground.solid.T)
        column_runs = filled_columns(foreground.solid)
        if not row_runs or not column_runs:
            continue
        down = _columns(grey.transpose(0, 2, 1)[:, _pixels(column_runs)], row_runs)
        across = _columns(grey[:, _pixels(row_runs)], column_runs)
        for (rows, one), (columns, other) in product(down, across):
            layout = Layout(rows, columns, min(one, other), has_strips=True)
            if layout.shape != (1, 1) and _holds_the_images(layout, foreground) and not _is_one_stroke(layout, foreground):
                if _has_labels(layout, foreground) or (layout.is_sure and layout.shape == (len(row_runs), len(column_runs))):
                    yield layout


def _columns(grey: np.ndarray, runs: Spans) -> Iterator[tuple[Spans, float]]:
    """The columns of tiles that frames uint8 [T, H, W] without horizontal strips may have, each with its strength."""
    width = grey.shape[2]
    runs = at_steps(grey, runs)
    if len(runs) > 1:
        spans = evenly_spaced(runs, width) or runs
        has_gaps = all(end < start for (_, end), (start, _) in pairwise(spans))
        if has_gaps and (straight := _straightness(grey, spans)) >= MIN_STRAIGHT:
            yield spans, straight
    filled = runs[0][0], runs[-1][1]
    if len(runs) == 1 and _straightness(grey, runs) >= LIKELY:
        yield runs, 1.0
    for first, last in dict.fromkeys([filled, (0, width)]):  # an outer tile may have the colour of the strips
        seamed = [(_shifted(spans, first), strength) for spans, strength in seamed_columns(grey[:, :, first:last]) if spans[1:]]
        if equal := [(spans, strength) for spans, strength in seamed if _are_equal(spans)]:
            yield from equal
            return


def _straightness(grey: np.ndarray, spans: Spans) -> float:
    """The part of the rows in which a typical edge of some columns is a step, in frames uint8 [T, H, W]."""
    parts = []
    for edge in np.ravel(spans):
        if SLACK_PIXELS <= edge <= grey.shape[2] - SLACK_PIXELS:
            near = grey[:, :, edge - SLACK_PIXELS : edge + SLACK_PIXELS].astype(np.int16)
            parts.append((abs(np.diff(near)) > FLAT).any(axis=0).mean(axis=0).max())
    return float(np.median(parts)) if parts else 1.0


def _holds_the_images(layout: Layout, foreground: Foreground) -> bool:
    if layout.area < MIN_COVERED * foreground.ink.size:
        return False
    _, _, boxes, _ = cv2.connectedComponentsWithStats(_outside(layout, foreground.ink).astype(np.uint8))
    sizes = boxes[1:, [cv2.CC_STAT_HEIGHT, cv2.CC_STAT_WIDTH]]
    tile = np.array([np.diff(layout.rows).max(), np.diff(layout.columns).max()])
    return not (sizes >= MAX_LABEL * tile).all(axis=1).any()


def _is_one_stroke(layout: Layout, foreground: Foreground) -> bool:
    """Whether the padding between two tiles holds much of their ink, as the stem of a single letter or digit does."""
    if layout.n_tiles > 2:
        return False
    inside = foreground.ink[np.ix_(_pixels(layout.rows), _pixels(layout.columns))]
    with_padding = foreground.ink[layout.rows[0][0] : layout.rows[-1][1], layout.columns[0][0] : layout.columns[-1][1]]
    return bool(inside.sum() < (1 - MAX_PADDING_INK) * with_padding.sum())


def _has_labels(layout: Layout, foreground: Foreground) -> bool:
    return bool(np.count_nonzero(_outside(layout, foreground.letters)) >= SMALLEST)


def _outside(layout: Layout, mask: np.ndarray) -> np.ndarray:
    """A mask bool [H, W] without the tiles and their edges."""
    rest = mask.copy()
    for (top, bottom), (left, right) in product(layout.rows, layout.columns):
        rest[max(0, top - BLOCK_PIXELS) : bottom + BLOCK_PIXELS, max(0, left - BLOCK_PIXELS) : right + BLOCK_PIXELS] = False
    return rest


def _pixels(spans: Spans) -> np.ndarray:
    return np.concatenate([np.arange(first, last) for first, last in spans])


def _shifted(spans: Spans, offset: int) -> Spans:
    return tuple((first + offset, last + offset) for first, last in spans)
