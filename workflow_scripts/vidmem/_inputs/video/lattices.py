"""Lattices: equal tiles that fill an image to the pixel, as torchvision's make_grid and TensorBoard arrange a batch.

Within one sample, details continue from each column of pixels to the next. They do not continue into another sample.
This holds alike for a seam, for padding and for a shared plain background, so the border itself need not be visible.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache
from itertools import product
from typing import NamedTuple

import numpy as np

from .grids import ASPECT, Layout, Spans, even_spans
from .strips import BACKGROUND_LEVELS, BLOCK_PIXELS, LETTER_LEVELS

MIN_SIDE_PIXELS = 8
MAX_TILES_IN_ROW = 128
MAX_PADDING_PIXELS = 16
MAX_LINES = 384
"""Rows of a frame that are measured. Skipping the others also keeps grain from counting as detail."""
DETAIL_LEVELS = 48
"""A stronger detail counts only so many grey levels, so that a single edge does not decide."""
NOISE_LEVELS = 2
MIN_CONTINUITY = 0.1
"""Grey levels per pixel that continue within the tiles. With fewer, they are too plain to tell."""
MIN_SIGNIFICANCE = 5
"""Standard errors by which details must continue along one axis. In noise they seem to continue in some tiles by chance."""
MIN_STRENGTH = 0.6
"""Least part of the continuity within the tiles that is lost at their borders."""
MIN_CONTRAST = 0.2
"""Least part of the continuity by which the borders differ from the lines that would cut the tiles into smaller ones."""


class Padding(NamedTuple):
    """Pixels between two tiles, and before the first."""

    gap: int
    margin: int


def lattices_of(grey: np.ndarray) -> list[Layout]:
    """The lattices that frames uint8 [T, H, W] may have. More than half of the cells of each show something.

    The strength of a lattice, MIN_STRENGTH to 1, is the part of the continuity that is lost at the borders of its tiles.
    Objects on a plain background may fit several paddings.
    """
    if min(grey.shape[1:]) < MIN_SIDE_PIXELS:
        return []
    down = _Continuity(grey.transpose(0, 2, 1))
    across = _Continuity(grey)
    if max(down.significance, across.significance) < MIN_SIGNIFICANCE:
        return []
    found = []
    for rows, columns in _candidates(down, across):
        layout = Layout(rows, columns, min(down.strength(rows, columns), across.strength(columns, rows)))
        if layout.strength >= MIN_STRENGTH and 2 * sum(filled_cells(grey, layout)) > layout.n_tiles:
            found.append(layout)
    return found


def filled_cells(grey: np.ndarray, lattice: Layout) -> list[bool]:
    """For each cell, row by row, whether it shows anything in one of the frames uint8 [T, H, W]."""

    def contrast(cell: np.ndarray, rim: int) -> int:
        return int(np.ptp(cell[:, rim:-rim, rim:-rim], axis=(1, 2)).max())

    def is_filled(cell: np.ndarray) -> bool:
        rim = min(BLOCK_PIXELS, min(cell.shape[1:]) // 4)  # JPEG smears its neighbours so far into a blank cell
        return contrast(cell, rim) > BACKGROUND_LEVELS or contrast(cell, rim // 2) > LETTER_LEVELS

    return [
        is_filled(grey[:, top:bottom, left:right]) for (top, bottom), (left, right) in product(lattice.rows, lattice.columns)
    ]


def _candidates(down: _Continuity, across: _Continuity) -> Iterator[tuple[Spans, Spans]]:
    """Rows and columns with the same padding, whose tiles have a usual shape."""
    for padding, divisions in _divisions(across.length).items():
        vertical = filter(down.may_end_at, _divisions(down.length).get(padding, ()))
        for rows, columns in product(vertical, filter(across.may_end_at, divisions)):
            sides = [end - start for start, end in (rows[0], columns[0])]
            if len(rows) * len(columns) > 1 and max(sides) <= ASPECT * min(sides):
                yield rows, columns


@lru_cache(maxsize=64)
def _divisions(length: int) -> dict[Padding, list[Spans]]:
    """All ways to fill an axis with equal tiles. Padding lies around all of them, only between them, or around each."""
    found: dict[Padding, list[Spans]] = {}
    for gap, count in product(range(MAX_PADDING_PIXELS + 1), range(1, MAX_TILES_IN_ROW + 1)):
        for margin in dict.fromkeys((gap, 0, 0 if gap % 2 else gap // 2)):
            side, rest = divmod(length - 2 * margin - (count - 1) * gap, count)
            if not rest and side >= max(MIN_SIDE_PIXELS, 3 * gap):
                found.setdefault(Padding(gap, margin), []).append(even_spans(length, count, gap, margin))
    return found


class _Continuity:
    """How many grey levels of vertical detail each column shares with the next, in frames uint8 [T, H, W]."""

    def __init__(self, grey: np.ndarray) -> None:
        self.length = grey.shape[2]
        self._lines = np.arange(0, grey.shape[1], 1 + grey.shape[1] // MAX_LINES)
        pixels = grey[:, self._lines].astype(np.int16, order="C")
        details = np.diff(pixels, axis=1)
        sizes = (abs(details) - NOISE_LEVELS).clip(0, DETAIL_LEVELS)
        signs = np.sign(details)
        shared = np.minimum(sizes[..., :-1], sizes[..., 1:]) * signs[..., :-1] * signs[..., 1:]
        # In standard errors of details that agree by chance. The next step would bias it.
        self.significance = float(shared.sum() / max(np.linalg.norm(shared), 1.0))
        # Where the grey level jumps, details agree only by chance.
        steps = np.pad(abs(np.diff(pixels[:, 1:])), ((0, 0), (0, 0), (1, 1)))
        shared *= steps[..., 1:-1] <= 2 * np.maximum(steps[..., :-2], steps[..., 2:]) + 8
        self._shared = shared.mean(axis=0, dtype=np.float32)
        self._profile = self._shared.mean(axis=0).tolist()
        self._mean = float(np.mean(self._profile))

    def may_end_at(self, columns: Spans) -> bool:
        """A quick test that rules out most divisions."""
        return sum(self._profile[start - 1] for start, _ in columns[1:]) <= (len(columns) - 1) * self._mean / 2

    def strength(self, columns: Spans, rows: Spans) -> float:
        """The part of the continuity that is lost at the borders of some columns of tiles; 0 if they have inner borders."""
        band = np.searchsorted(np.ravel(rows), self._lines, side="right")
        is_inside = (band[1:] == band[:-1]) & (band[1:] % 2 == 1)  # the edge of a row runs through all columns
        if not is_inside.any():
            return 0.0
        profile = self._shared[is_inside].mean(axis=0)
        within = np.mean([profile[start : end - 1] for start, end in columns], axis=0)
        if within.mean() < MIN_CONTINUITY:
            return 0.0
        margin = columns[0][0]
        between = [profile[end - 1 : start] for (_, end), (start, _) in zip(columns, columns[1:])]
        crossing = np.mean(between, axis=0).max() if between else 0.0
        around = (profile[:margin].mean() + profile[-margin:].mean()) / 2 if margin else 0.0
        period = columns[1][0] - margin if between else len(within) + 1 + margin
        if _inner_crossing(within, period) < max(crossing, 0.0) + MIN_CONTRAST * within.mean():
            return 0.0
        return float(1 - max(crossing, around) / within.mean())


def _inner_crossing(within: np.ndarray, period: int) -> float:
    """The least continuity across lines that cut a mean tile into equal parts. Enlarged pixels and blocks of JPEG lower it."""
    steps = (step for step in range(2, period // 2 + 1) if period % step == 0)
    return min((float(within[step - 1 :: step].mean()) for step in steps), default=np.inf)
