"""Tables for readers: what a paper prints of each, and its files in CSV, Markdown and LaTeX."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from textwrap import wrap

import numpy as np
import pandas as pd

from ...._base.store import save_csv, save_text
from ...._base.text import DIRECTION_MARKS, as_markdown

ROWS = 20
"""Largest number of rows of a table in Markdown and LaTeX."""
NOTHING = "n/a"
CONTEXT = ("Model", "Corpus", "SSCD preset", "Seed", "Extra cost")
"""Columns that move to the note if all rows have the same value."""
FONTS = {"scriptsize": (85, 50), "tiny": (99, 70)}
"""Size of a table's font -> the letters of a line and the lines of a page in LaTeX's article class, beside a long note."""
_CONTROL = re.compile(rf"[\x00-\x1f\x7f-\x9f\u2028\u2029{DIRECTION_MARKS}]")
"""Control characters. Markdown and LaTeX end a row at some of them, and refuse others."""


@dataclass(frozen=True)
class Exhibit:
    """A table for readers.

    Attributes:
        caption: what it shows; note: n, thresholds, and what a reader must know.
        table: its cells as text or numbers, at most ROWS rows.
    """

    caption: str
    note: str
    table: pd.DataFrame


def first_rows(table: pd.DataFrame, name: str) -> Exhibit:
    """Any other table: its first ROWS rows, and a note on how many more its CSV has."""
    more = len(table) - ROWS
    return Exhibit("", f"{more} more rows: {name}.csv." if more > 0 else "", table.head(ROWS))


def percent(value: float, low: float | None = None, high: float | None = None) -> str:
    """A share in percent, with its interval if one is given.

    >>> percent(0.375, 0.2847, 0.4749), percent(0.05), percent(float("nan"))
    ('37.5 % (28.5 to 47.5)', '5.0 %', 'n/a')
    """
    if pd.isna(value):
        return NOTHING
    return f"{100 * value:.1f} %" + ("" if low is None or high is None else f" ({100 * low:.1f} to {100 * high:.1f})")


def area(value: float, low: float, high: float) -> str:
    """An area under a ROC curve with its interval.

    >>> area(0.93717, 0.8762, 0.9692), area(float("nan"), 0.1, 0.2)
    ('0.937 (0.876 to 0.969)', 'n/a')
    """
    return number(value) if pd.isna(value) or pd.isna(low) else f"{value:.3f} ({low:.3f} to {high:.3f})"


def counted(found: float, total: float) -> str:
    """A count with its denominator, such as '4 of 60'."""
    return f"{found:,.0f} of {total:,.0f}" if total else NOTHING


def number(value: float) -> str:
    """A number with three decimals.

    >>> number(0.12345), number(float("nan"))
    ('0.123', 'n/a')
    """
    return NOTHING if pd.isna(value) else f"{value:.3f}"


def level_words(level: float) -> str:
    """What the parentheses of a table hold.

    >>> level_words(0.95)
    '95 % intervals'
    """
    return f"{100 * level:g} % intervals"


def without_gaps(exhibit: Exhibit, why: str, context: Sequence[str] = CONTEXT) -> Exhibit:
    """Move the columns without any value, and those of `context` with only one, from the table to its note.

    Args:
        why: when a value is missing, as a clause. It is printed only if one is.
    """
    table = exhibit.table.where(exhibit.table.notna(), NOTHING)
    shared = [name for name in context if name in table and table[name].nunique() == 1]
    empty = [name for name in table if table[name].isin([NOTHING, ""]).all()]
    kept = table.drop(columns=[*shared, *empty])
    unmeasured = ", ".join(f"“{name}”" for name in empty if table[name].eq(NOTHING).any())
    notes = [*(f"{name}: {table[name].iloc[0]}." for name in shared), exhibit.note]
    notes += [f"No row has a value for {unmeasured}."] if unmeasured else []
    notes += [f"A value is missing if {why}."] if why and table.eq(NOTHING).any(axis=None) else []
    return Exhibit(exhibit.caption, " ".join(filter(None, notes)), kept)


def cut_exhibit(exhibit: Exhibit, what: str) -> Exhibit:
    """At most ROWS rows, the first of each model, corpus or inversion; the note says how many there are."""
    table, key = exhibit.table, next(iter(exhibit.table.columns), "")
    if len(table) <= ROWS:
        return exhibit
    is_grouped = key in ("Model", "Corpus", "Inversion") and table[key].nunique() > 1
    turns = table.groupby(key).cumcount() if is_grouped else pd.Series(0, table.index)
    kept = table[turns.rank(method="first") <= ROWS]
    which = f", the first of each {key.lower()}" if is_grouped else ""
    left = f"Shown are {ROWS} of {len(table):,} {what}{which}; the CSV has all."
    return Exhibit(exhibit.caption, f"{exhibit.note} {left}".strip(), kept)


def save_exhibit(stem: str, table: pd.DataFrame, exhibit: Exhibit | None = None) -> None:
    """Save a table as CSV, and what readers see of it as Markdown and LaTeX, in one folder.

    Args:
        stem: path without suffix, or with .csv.
        exhibit: what readers see; None for the first rows of the table.
    """
    stem = str(stem).removesuffix(".csv")
    shown = exhibit or first_rows(table, Path(stem).name)
    save_csv(f"{stem}.csv", table)
    save_text(f"{stem}.md", to_markdown(shown.table, shown.caption, shown.note))
    save_text(f"{stem}.tex", to_latex(shown.table, shown.caption, shown.note, Path(stem).name))


def _cells(table: pd.DataFrame) -> list[list[str]]:
    def cell(value: object) -> str:
        if value is pd.NA:
            return "n/a"
        if isinstance(value, (float, np.floating)):
            return "n/a" if np.isnan(value) else f"{value:.3f}"
        return _CONTROL.sub(" ", str(value))

    return [[cell(value) for value in row] for row in table.itertuples(index=False)]


def to_markdown(table: pd.DataFrame, caption: str = "", note: str = "") -> str:
    """Format a table as GitHub Markdown, its caption above and its note below. Pipes, links and markup are escaped."""

    def escape(text: str) -> str:
        return as_markdown(_CONTROL.sub(" ", text)).replace("\\<", "&lt;")  # some renderers ignore a backslash before a tag

    lines = ["| " + " | ".join(map(escape, table.columns)) + " |", "|" + " --- |" * len(table.columns)]
    lines += ["| " + " | ".join(escape(cell) for cell in row) + " |" for row in _cells(table)]
    head, foot = [f"**{escape(caption)}**", ""] if caption else [], ["", escape(note)] if note else []
    return "\n".join([*head, *lines, *foot] if len(table.columns) else [*head, escape(note)]) + "\n"


def _pieces(text: str) -> list[str]:
    """Split the long words of a text, such as paths and hashes, where a line may end. LaTeX would not break them."""
    return re.sub(r"[^\s-]{14,}", lambda word: "\0".join(re.findall(r"[^/]{1,8}/?|/", word[0])), text).split("\0")


def _fitted(table: pd.DataFrame) -> tuple[str, np.ndarray]:
    """The largest of FONTS in which a table fits the page, and each column's fraction of the line.

    A column has room for its longest word. The rest of the line goes to the columns with long cells.
    """
    rows = [list(table.columns), *_cells(table)]
    words = [re.findall(r"[^\s-]*-?\d?", " ".join(_pieces(" ".join(column)))) for column in zip(*rows)]
    longest = np.array([max(len(word) + 0.45 * sum(map(str.isupper, word)) for word in own) for own in words])
    wanted = np.maximum([max(map(len, column[1:]), default=0) for column in zip(*rows)] - longest, 0.5)
    gap = 2  # letters between two columns
    for font in FONTS:
        letters, lines = FONTS[font]
        spare = letters - (longest + gap).sum()
        widths = longest + wanted / wanted.sum() * max(0, spare)
        height = sum(max((len(wrap(cell, int(width) + 1)) for cell, width in zip(row, widths)), default=0) for row in rows)
        if spare >= 0 and height <= lines:
            break
    return font, np.floor(1000 * (widths + gap) / (widths + gap).sum()) / 1000


def to_latex(table: pd.DataFrame, caption: str = "", note: str = "", label: str = "") -> str:
    """Format a table as a LaTeX tabular, in a table environment if it has a caption. Special characters are escaped."""
    special = {
        "&": r"\&", "%": r"\%", "$": r"\$", "#": r"\#", "_": r"\_\allowbreak{}", "{": r"\{", "}": r"\}",
        "~": r"\textasciitilde{}", "^": r"\textasciicircum{}", "\\": r"\textbackslash{}",
        "<": r"\textless{}", ">": r"\textgreater{}", "|": r"\textbar{}", "[": "{[}", "*": "{*}",
    }  # fmt: skip
    # A row that begins with [ or * would be read as an argument of the line end before it.

    def escape(text: str) -> str:
        return "".join(special.get(letter, letter) for letter in text)

    def line(cells: list[str]) -> str:
        broken = (r"\allowbreak{}".join(map(escape, _pieces(cell))) for cell in cells)
        return " & ".join(broken) + r" \\"

    kinds = "".join("r" if pd.api.types.is_numeric_dtype(kind) else "l" for kind in table.dtypes)
    if caption:
        font, widths = _fitted(table)
        kinds = "".join(rf"p{{\dimexpr{width:.3f}\linewidth-2\tabcolsep}}" for width in widths)
    body = [line(row) for row in _cells(table)]
    head = [rf"\begin{{tabular}}{{{kinds}}}", r"\hline", line(list(table.columns)), r"\hline"]
    lines = [*head, *body, r"\hline", r"\end{tabular}"] if kinds else [r"\mbox{}"]
    below = [r"\\[1ex]", rf"\parbox{{\linewidth}}{{\footnotesize {escape(note)}}}"] if note else []
    if caption:
        named = [rf"\caption{{{escape(caption)}}}", rf"\label{{tab:{label}}}\smallskip"]
        # LaTeX calls \sloppy in each cell, so this sets them ragged right without the package array.
        layout = rf"\centering\{font}" + r"\setlength{\tabcolsep}{3pt}\def\sloppy{\rightskip 0pt plus 1fil\relax}"
        lines = [r"\begin{table}", layout, *named, *lines, *below, r"\end{table}"]
    else:
        lines += below
    return "\n".join(lines) + "\n"
