"""Tables for readers: what a paper prints of each, and its files in CSV, Markdown and LaTeX."""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.store import save_csv, save_text
from ..._compat.latex import usable_inside

ROWS = 20
"""Largest number of rows of a table in Markdown and LaTeX."""
NOTHING = "n/a"
_CONTROL = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028\u2029]")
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
    return NOTHING if pd.isna(value) else f"{value:.3f} ({low:.3f} to {high:.3f})"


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


def cut_exhibit(exhibit: Exhibit, what: str) -> Exhibit:
    """At most ROWS rows, the first of each model or corpus; the note says how many are left out."""
    table, key = exhibit.table, next(iter(exhibit.table.columns), "")
    if len(table) <= ROWS:
        return exhibit
    each = max(1, ROWS // table[key].nunique())
    kept = table.groupby(key, sort=False).head(each).head(ROWS)
    left = f" {len(table) - len(kept)} more {what} are in the CSV: of each {key.lower()} the first {each} are shown."
    return Exhibit(exhibit.caption, exhibit.note + left, kept)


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
        for letter in "\\|[`":
            text = text.replace(letter, f"\\{letter}")
        return text.replace("<", "&lt;").replace("\n", " ")

    lines = ["| " + " | ".join(table.columns) + " |", "|" + " --- |" * len(table.columns)]
    lines += ["| " + " | ".join(escape(cell) for cell in row) + " |" for row in _cells(table)]
    head, foot = [f"**{escape(caption)}**", ""] if caption else [], ["", escape(note)] if note else []
    return "\n".join([*head, *lines, *foot]) + "\n"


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
        return " & ".join(map(escape, cells)) + r" \\"

    kinds = "".join("r" if pd.api.types.is_numeric_dtype(kind) else "l" for kind in table.dtypes)
    if caption:  # columns of one width, so that the table fits the page
        kinds = rf"p{{\dimexpr{1 / max(1, len(table.columns)):.3f}\linewidth-2\tabcolsep}}" * len(table.columns)
    body = [line(row) for row in _cells(table)]
    head = [rf"\begin{{tabular}}{{{kinds}}}", r"\hline", line(list(table.columns)), r"\hline"]
    lines = [*head, *body, r"\hline", r"\end{tabular}"]
    below = [r"\\[1ex]", rf"\parbox{{\linewidth}}{{\footnotesize {escape(note)}}}"] if note else []
    if caption:
        named = [rf"\caption{{{escape(caption)}}}", rf"\label{{tab:{label}}}"]
        layout = r"\centering\scriptsize\setlength{\tabcolsep}{3pt}"
        lines = usable_inside([r"\begin{table}", layout, *named, *lines, *below, r"\end{table}"])
    else:
        lines += below
    return "\n".join(lines) + "\n"
