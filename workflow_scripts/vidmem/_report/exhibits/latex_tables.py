r"""Tables in LaTeX. They need only the package booktabs, are set in \footnotesize, and fit one column or two.

Special cases:
    * A table that is too wide for one of two columns is a table*, which is an ordinary table in a paper of one column.
    * A table that is too long for a page goes on in further floats.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from itertools import groupby
from typing import NamedTuple

import pandas as pd

from .latex_text import as_latex, as_paragraph, wrapped
from .latex_widths import COLUMN, PAGE, TIGHT_GAP, Fitted, breakable_cells, fits_column, fitted_parts, gap_of
from .table_cells import Column, columns_of

PAGE_LINES = 48
"""Lines in the size of footnotes that a page of the article class has room for, at 11 pt."""
RULE_LINES = 3
"""The room that the rules of a tabular take, or the space around a caption, in such lines."""
CAPTION_SCALE = 1.25
"""The size of a caption's type, as a multiple of the table's."""


class _Block(NamedTuple):
    """Some LaTeX that stays on one page, and the lines that it takes there."""

    text: str
    height: float


def to_latex(table: pd.DataFrame | Sequence[pd.DataFrame], caption: str = "", note: str = "", label: str = "") -> str:
    """Format a table as a float with its caption above and its note below. All text is escaped.

    Args:
        table: its cells; see columns_of. Several tables stand beside each other where there is room, and else below.
        label: the float gets the label tab:<label>.
    """
    given = [table] if isinstance(table, pd.DataFrame) else table
    tables = [[*map(_with_minus_signs, columns_of(one))] for one in given if len(one.columns)]
    is_narrow = len(tables) < 2 and all(map(fits_column, tables))
    room = COLUMN if is_narrow else PAGE
    gap = gap_of(tables, room)
    parts = [part for columns in tables for part in fitted_parts(columns, room, gap)]
    pages = _filled_pages(parts, caption, note, room)
    head = [rf"\caption{{{as_paragraph(caption)}}}", *([rf"\label{{tab:{label}}}"] if label else [])] if caption else []
    continued = [r"\tablename~\thetable, continued.\par"] if caption else []
    spacing = [r"\setlength{\tabcolsep}{3pt}"] if gap == TIGHT_GAP else []
    environment = "table" if is_narrow else "table*"
    return "".join(_float(environment, continued if number else head, spacing, page) for number, page in enumerate(pages))


def latex_comment(files: Iterable[str]) -> str:
    """The first line of a table's file, for its author: the package that it needs, and the files that say more."""
    return f"% Needs \\usepackage{{booktabs}}. See also: {', '.join(files)}\n"


def _with_minus_signs(column: Column) -> Column:
    if not column.is_numeric:
        return column
    return replace(column, cells=[re.sub(r"(?<!\w)-", "\N{MINUS SIGN}", cell) for cell in column.cells])


def _float(environment: str, head: list[str], spacing: list[str], blocks: list[_Block]) -> str:
    body = "\\qquad\n".join(block.text for block in blocks)
    between = [r"\setlength{\lineskip}{2ex}"] if len(blocks) > 1 else []
    lines = [r"\centering", *head, r"\smallskip\footnotesize", *spacing, *between, body]
    return "\n".join([rf"\begin{{{environment}}}[htbp]", *filter(None, lines), rf"\end{{{environment}}}", ""])


def _filled_pages(parts: Sequence[list[Fitted]], caption: str, note: str, room: float) -> list[list[_Block]]:
    """The tabulars and the note of each float. Only a very long note gets a float of its own."""
    free = PAGE_LINES - RULE_LINES - CAPTION_SCALE * len(wrapped(caption, room / CAPTION_SCALE))
    below = _Block(rf"\parbox{{\linewidth}}{{\raggedright {as_paragraph(note)}}}", len(wrapped(note, room)) + 1)
    is_below = bool(note) and free - below.height >= PAGE_LINES / 2
    height = max(PAGE_LINES / 2, free - below.height if is_below else free)
    pages = _pages((block for part in parts for block in _tabulars(part, height)), height)
    if is_below or (note and not parts):
        pages[-1].append(below)
    elif note:
        pages.append([below])
    return pages


def _pages(blocks: Iterable[_Block], height: float) -> list[list[_Block]]:
    pages: list[list[_Block]] = [[]]
    for block in blocks:
        if pages[-1] and sum(own.height for own in pages[-1]) + block.height > height:
            pages.append([])
        pages[-1].append(block)
    return pages


def _tabulars(part: list[Fitted], height: float) -> Iterator[_Block]:
    """A tabular for each page. They repeat the headings."""
    kinds = "".join(map(_column_kind, part))
    headings = _heading_rows(part)
    groups = _group_row(part)
    head = [rf"\begin{{tabular}}[t]{{@{{}}{kinds}@{{}}}}", r"\toprule", *groups, *headings, r"\midrule"]
    head_height = RULE_LINES + len(headings) + bool(groups)
    for rows in _pages(_rows(part), height - head_height):
        lines = [*head, *(row.text for row in rows), r"\bottomrule", r"\end{tabular}"]
        yield _Block("\n".join(lines), head_height + sum(row.height for row in rows))


def _column_kind(fitted: Fitted) -> str:
    if fitted.is_wrapped:
        return rf"p{{{fitted.width / PAGE:.3f}\linewidth}}"
    return "r" if fitted.column.is_numeric else "l"


def _group_row(part: list[Fitted]) -> list[str]:
    """The headings of the groups, and the rules below them; [] for a table without groups."""
    cells, rules, last = [], [], 0
    for group, own in groupby(fitted.column.group for fitted in part):
        count = len([*own])
        first, last = last + 1, last + count
        if not group:
            cells += [""] * count
            continue
        heading = f"${group}$" if re.fullmatch(r"[a-z] = \d+", group) else as_latex(group)
        kind, trimmed = ("c@{}", "l") if last == len(part) else ("c", "lr")
        cells.append(rf"\multicolumn{{{count}}}{{{kind}}}{{{heading}}}")
        rules.append(rf"\cmidrule({trimmed}){{{first}-{last}}}")
    return [" & ".join(cells) + r" \\", " ".join(rules)] if rules else []


def _heading_rows(part: list[Fitted]) -> list[str]:
    """A row for each line of the headings, which end on the same line."""
    headings = [wrapped(fitted.column.heading, fitted.width) for fitted in part]
    count = max(map(len, headings))
    padded = [[""] * (count - len(lines)) + lines for lines in headings]
    return [_row(part, texts) for texts in zip(*padded, strict=True)]


def _rows(part: list[Fitted]) -> Iterator[_Block]:
    """The rows of the body. If the first column names only the first of several rows, these stand apart."""
    columns = [breakable_cells(fitted.column) if fitted.is_wrapped else fitted.column.cells for fitted in part]
    for number, texts in enumerate(zip(*columns, strict=True)):
        height = max(len(wrapped(text, own.width)) if own.is_wrapped else 1 for own, text in zip(part, texts, strict=True))
        if number and texts[0] and not all(columns[0]):
            yield _Block("\\addlinespace\n" + _row(part, texts), height + 0.5)
        else:
            yield _Block(_row(part, texts), height)


def _row(part: list[Fitted], texts: Sequence[str]) -> str:
    # \raggedright and \raggedleft give \\ another meaning in their cell.
    end = r" \tabularnewline" if part[-1].is_wrapped else r" \\"
    return " & ".join(map(_cell, part, texts)) + end


def _cell(fitted: Fitted, text: str) -> str:
    if not fitted.is_wrapped or not text:
        return as_latex(text)
    return (r"\raggedleft " if fitted.column.is_numeric else r"\raggedright ") + as_paragraph(text)
