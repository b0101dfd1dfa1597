"""Tables for readers: what a paper prints of each, and its files in Markdown and LaTeX."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

import pandas as pd

from ..._base.store import save_text
from ..._base.text import as_markdown
from .latex_tables import latex_comment, to_latex
from .table_cells import NOTHING, columns_of, without_controls

ROWS = 20
"""Largest number of rows of a table in Markdown and LaTeX."""
CONTEXT = ("Model", "Corpus", "Descriptor", "Seed", "Extra cost")
"""Columns that move to the note if all rows have the same value."""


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

    def to_json(self) -> dict[str, Any]:
        """Its texts, with each cell as it is printed."""
        return {"caption": self.caption, "note": self.note, "columns": [*map(asdict, columns_of(self.table))]}

    @classmethod
    def from_json(cls, stored: Mapping[str, Any]) -> Exhibit:
        """A table that prints as the one of `to_json` does."""
        columns = stored["columns"]
        table = pd.DataFrame({number: column["cells"] for number, column in enumerate(columns)}, dtype=object)
        table.columns = pd.Index([(column["group"], column["heading"]) for column in columns], tupleize_cols=False)
        return cls(stored["caption"], stored["note"], table)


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
    left = f"Shown are {ROWS} of {len(table):,} {what}{which}."
    return Exhibit(exhibit.caption, f"{exhibit.note} {left}".strip(), kept)


def save_printed(csv: Path, exhibit: Exhibit) -> None:
    """Save what readers see of a table as Markdown and LaTeX, beside its CSV file."""
    save_text(csv.with_suffix(".md"), to_markdown(exhibit.table, exhibit.caption, exhibit.note))
    latex = to_latex(exhibit.table, exhibit.caption, exhibit.note, csv.stem)
    save_text(csv.with_suffix(".tex"), latex_comment([csv.name]) + latex)


def to_markdown(table: pd.DataFrame, caption: str = "", note: str = "") -> str:
    """Format a table as GitHub Markdown, its caption above and its note below. Pipes, links and markup are escaped.

    Markdown has no groups of columns, so each heading begins with that of its group.
    """
    columns = columns_of(table)
    rows = [
        [markdown_text(": ".join(filter(None, (column.group, column.heading)))) for column in columns],
        ["---:" if column.is_numeric else "---" for column in columns],
        *zip(*(map(markdown_text, column.cells) for column in columns), strict=True),
    ]
    lines = "\n".join("| " + " | ".join(row) + " |" for row in rows) if columns else ""
    return "\n\n".join(filter(None, [caption and f"**{markdown_text(caption)}**", lines, markdown_text(note)])) + "\n"


def markdown_text(text: str) -> str:
    """Untrusted text on one line of Markdown."""
    return as_markdown(without_controls(text)).replace("\\<", "&lt;")  # some renderers ignore a backslash before a tag
