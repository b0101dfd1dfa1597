"""How wide the columns of a table must be, so that it fits a paper in the size of its footnotes. Widths are in em."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import groupby
from typing import NamedTuple

import numpy as np

from .latex_text import LONGEST_WORD, NO_BREAK, width_of, words_in_pieces
from .table_cells import Column

COLUMN = 26.0
"""A column of a paper in two columns. LaTeX's article class has 26.3 at 11 pt, and conferences have about 29."""
PAGE = 41.0
"""The text of a paper in one column. The article class has 41.4 at 11 pt and 12 pt, and 43 at 10 pt."""
USUAL_GAP = 1.5
TIGHT_GAP = 0.75
"""The space between two columns in LaTeX, and with a \\tabcolsep of 3 pt."""
LONG_CELL = 14.0
"""Cells that are wider are rather broken into lines than the columns are moved together."""
CELL_LINES = 5
"""A cell gets more lines than this only in a column that is at least as wide as LONGEST_WORD."""


class Fitted(NamedTuple):
    """A column with its width, and whether its cells are broken into lines."""

    column: Column
    width: float
    is_wrapped: bool


def fits_column(columns: Sequence[Column]) -> bool:
    """Whether a table fits into one of two columns without breaking any cell."""
    return _total_width(columns, [*map(_unbroken_width, columns)], TIGHT_GAP) <= COLUMN


def gap_of(tables: Sequence[Sequence[Column]], room: float) -> float:
    """The space between the columns of some tables: the usual one, unless one of them needs the room."""
    longest = LONG_CELL if room == PAGE else np.inf
    for columns in tables:
        widths = [max(_narrowest_width(column), min(_unbroken_width(column), longest)) for column in columns]
        if _total_width(columns, widths, USUAL_GAP) > room:
            return TIGHT_GAP
    return USUAL_GAP


def _total_width(columns: Sequence[Column], widths: Sequence[float] | np.ndarray, gap: float) -> float:
    """The width of a table. A group is at least as wide as its heading."""
    groups = groupby(zip(columns, widths, strict=True), lambda pair: pair[0].group)
    return sum(max(width_of(group) + gap, sum(width + gap for _, width in own)) for group, own in groups) - gap


def fitted_parts(columns: Sequence[Column], room: float, gap: float) -> list[list[Fitted]]:
    """Fit a table into a width. If it has too many columns for that, it is divided into parts that number their rows."""
    if whole := _fitted(columns, room, gap):
        return [whole]
    numbers = Column("", "Row", [str(row + 1) for row in range(len(columns[0].cells))])
    for count in range(2, len(columns) + 1):
        shares = np.array_split(np.arange(len(columns)), count)
        parts = [_fitted([numbers, *(columns[place] for place in share.tolist())], room, gap) for share in shares]
        if all(parts):
            return parts
    raise ValueError(f"Expected each group of columns to have a heading that fits {room:g} em")


def breakable_cells(column: Column) -> list[str]:
    """The cells of a column that is broken into lines. A number breaks only before its interval."""
    if not column.is_numeric:
        return column.cells
    return [cell.replace(" ", NO_BREAK).replace(f"{NO_BREAK}(", " (") for cell in column.cells]


def _fitted(columns: Sequence[Column], room: float, gap: float) -> list[Fitted]:
    """Headings are broken before cells are, and wide columns before narrow ones. [] if even that is too wide."""
    narrowest, unbroken = (np.array([*map(width, columns)]) for width in (_narrowest_width, _unbroken_width))
    one_line = np.maximum(unbroken, [width_of(column.heading) for column in columns])
    for low, high in ((unbroken, one_line), (narrowest, unbroken)):
        if _total_width(columns, low, gap) <= room:
            capped = (np.clip(cap, low, high) for cap in np.linspace(room, 0, 200))
            widths = next(own for own in capped if _total_width(columns, own, gap) <= room)
            return [Fitted(*values) for values in zip(columns, widths, widths < unbroken, strict=True)]
    return []


def _unbroken_width(column: Column) -> float:
    return max([_longest_piece(column.heading), *map(width_of, column.cells)])


def _narrowest_width(column: Column) -> float:
    pieces = map(_longest_piece, [column.heading, *breakable_cells(column)])
    return max(*pieces, min(_unbroken_width(column) / CELL_LINES, LONGEST_WORD))


def _longest_piece(text: str) -> float:
    return max((width_of(piece) for pieces in words_in_pieces(text) for piece in pieces), default=0)
