"""The files of a table or a figure in the folder `paper`, which an author can take into a paper unchanged.

What the published table lacks lies beside it: <name>_baselines and <name>_notes, in Markdown and LaTeX.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple

import matplotlib.pyplot as plt
import pandas as pd

from ..._base.store import save_csv, save_text
from ..._run import paths
from .column_figures import words_figure
from .latex_tables import latex_comment, to_latex
from .latex_text import as_latex, as_paragraph
from .run import Run
from .table_cells import DASH
from .table_files import markdown_text, to_markdown

Heading = tuple[str, str]
"""The heading of a column's group or '', and its own."""
LABEL = ("", "")
"""The heading of the column that names the rows, which the papers leave empty."""


@dataclass(frozen=True)
class PaperTable:
    """A table of a paper, and what we add to it.

    Attributes:
        caption: in the voice of a paper.
        parts: its cells, from printed_table; none if there is nothing to show.
        notes: sentences on its method and its limits, or on why it is empty. Empty ones are left out.
        baselines_caption, baselines: the same for the counts, intervals, baselines and published values.
    """

    caption: str
    parts: Sequence[pd.DataFrame]
    notes: Sequence[str]
    baselines_caption: str = ""
    baselines: Sequence[pd.DataFrame] = ()


class PaperFigure(NamedTuple):
    """A figure at its printed size, with its caption. If there is nothing to show, it is None and the caption says why."""

    figure: plt.Figure | None
    caption: str


def printed_table(rows: Iterable[Mapping[Heading, str]]) -> pd.DataFrame:
    """A table with grouped headings. A cell that a row lacks is a dash."""
    return pd.DataFrame([*rows]).fillna(DASH)


def without_empty_columns(table: pd.DataFrame) -> pd.DataFrame:
    """A printed table without the columns that have only dashes."""
    return table.loc[:, table.ne(DASH).any().to_numpy()]


def without_repeats(table: pd.DataFrame) -> pd.DataFrame:
    """A printed table whose first column names only the first of several equal rows."""
    shown = table.copy()
    first = table.iloc[:, 0]
    shown.iloc[:, 0] = first.mask(first == first.shift(), "")
    return shown


def decimals(value: float, digits: int = 3, low: float | None = None, high: float | None = None) -> str:
    """A number, with its interval if it has one; a dash if it is missing.

    >>> decimals(0.93717), decimals(37.5, 1, 28.47, 47.49), decimals(-0.001, 2)
    ('0.937', '37.5 (28.5 to 47.5)', '0.00')
    """
    if pd.isna(value):
        return DASH
    return f"{value:z.{digits}f}" + ("" if pd.isna(low) else f" ({low:z.{digits}f} to {high:z.{digits}f})")


def save_paper_table(path: str, values: pd.DataFrame, table: PaperTable) -> None:
    """Save the values at a path that ends with .csv, and beside it the table, its baselines and its notes."""
    stem = Path(path).with_suffix("")
    notes = [*filter(None, table.notes)]
    save_csv(path, values)
    _save_notes(stem, notes)
    baselines = _beside(stem, "baselines")
    if table.baselines:
        _save_table(baselines, table.baselines_caption, table.baselines, [f"{stem.name}_notes"])
    else:
        _remove(baselines)
    if table.parts:
        _save_table(stem, table.caption, table.parts, [baselines.name] * bool(table.baselines) + [f"{stem.name}_notes"])
    else:
        save_text(f"{stem}.md", to_markdown(pd.DataFrame(), table.caption, " ".join(notes)))
        save_text(f"{stem}.tex", f"% This run has no such table. {as_latex(' '.join(notes))}\n")


def draw_paper_figure(run: Run, name: str, make: Callable[[], PaperFigure]) -> None:
    """Draw a figure of the folder `paper`, and save its float with the caption as <name>.tex.

    If a table has that name, the float is <name>_figure.tex.
    """
    stem = Path(run.made(paths.PAPER_FILE(name=f"{name}.png"))).with_suffix("")
    if run.makes(paths.PAPER_FILE(name=f"{name}.csv")):
        stem = _beside(stem, "figure")

    def figure() -> plt.Figure:
        drawn, caption = make()
        if drawn is None:
            save_text(f"{stem}.tex", f"% This run has no such figure. {as_latex(caption)}\n")
            _save_notes(stem, [f"This run has no such figure. {caption}"])
            return words_figure(caption)
        save_text(f"{stem}.tex", _figure_float(name, stem.name, drawn.get_figheight(), caption))
        return drawn

    for earlier in (stem, _beside(stem, "notes")):  # a figure that fails must not keep the words of an earlier run
        _remove(earlier)
    run.draw(name, figure, paths.PAPER)


def _figure_float(name: str, label: str, height: float, caption: str) -> str:
    """With its own height as a limit, a figure is not enlarged in a paper of one column."""
    lines = [
        r"\begin{figure}[htbp]",
        r"\centering",
        rf"\includegraphics[width=\linewidth,height={height:.3f}in,keepaspectratio]{{{name}.pdf}}",
        rf"\caption{{{as_paragraph(caption)}}}",
        rf"\label{{fig:{label}}}",
        r"\end{figure}",
    ]
    return "\n".join(lines) + "\n"


def _save_table(stem: Path, caption: str, parts: Sequence[pd.DataFrame], beside: Sequence[str]) -> None:
    tables = [to_markdown(part, "" if place else caption) for place, part in enumerate(parts)]
    links = ", ".join(f"[{name}.md]({name}.md)" for name in beside)
    save_text(f"{stem}.md", "\n".join([*tables, f"See also: {links}\n"]))
    comment = latex_comment(f"{name}.tex" for name in beside)
    save_text(f"{stem}.tex", comment + to_latex(parts, caption, label=stem.name))


def _save_notes(stem: Path, notes: Sequence[str]) -> None:
    save_text(f"{_beside(stem, 'notes')}.md", "".join(f"* {markdown_text(note)}\n" for note in notes))
    save_text(f"{_beside(stem, 'notes')}.tex", "".join(f"{as_paragraph(note)}\n" for note in notes))


def _beside(stem: Path, what: str) -> Path:
    return stem.with_name(f"{stem.name}_{what}")


def _remove(stem: Path) -> None:
    for ending in ("md", "tex"):
        Path(f"{stem}.{ending}").unlink(missing_ok=True)
