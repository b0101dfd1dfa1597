"""Charts at their printed size: panels above each other in one column, with words that fit it."""

from __future__ import annotations

from collections.abc import Sequence

import matplotlib.pyplot as plt
from matplotlib.axis import Axis
from matplotlib.layout_engine import ConstrainedLayoutEngine
from matplotlib.ticker import FuncFormatter, LogLocator, NullFormatter

from .column_figures import LINE, PAGE_HEIGHT, SPACE, TEXT_WIDTH, WIDTH, fitted_line, fitted_lines, text_width

REPEATS = "repeats in training"
MARGIN = 0.65
"""Inches left of a panel, for its ticks and its axis label."""
HANDLE = 0.26
"""Inches of a legend's entry before its words."""
SQUEEZED = 0.8
"""Fraction of its height to which a panel may shrink, so that its figure fits a page."""


def panel_grid(
    count: int, height: float, legend_lines: int = 0, most_columns: int = 2, squeezed: float = SQUEEZED
) -> tuple[plt.Figure, list[plt.Axes]]:
    """A figure with so many panels in one column. If a page is too short for that, they stand in rows across the text.

    Args:
        height: inches of a panel with its words.
        legend_lines: lines of a legend below the figure, in one column.
        most_columns: most panels beside each other. A figure that needs more is taller than a page.
        squeezed: fraction of its height to which a panel may shrink.
    """
    for columns in range(1, min(count, most_columns) + 1):
        rows, legend = -(-count // columns), 1.1 * LINE * (legend_lines if columns == 1 else -(-legend_lines // 2))
        least = rows * height * squeezed + legend
        if least <= PAGE_HEIGHT:
            break
    size = WIDTH if columns == 1 else TEXT_WIDTH, max(least, min(PAGE_HEIGHT, rows * height + legend))
    figure = plt.figure(figsize=size, layout=ConstrainedLayoutEngine(h_pad=SPACE))
    grid = figure.add_gridspec(rows, columns)
    return figure, [figure.add_subplot(grid[place]) for place in range(count)]


def panel_width(axis: plt.Axes) -> float:
    """About how many inches a panel of panel_grid will have."""
    return (WIDTH if _columns(axis) == 1 else TEXT_WIDTH / _columns(axis)) - MARGIN


def _columns(axis: plt.Axes) -> int:
    grid = axis.get_gridspec()
    return grid.ncols if grid else 1


def label_panel(axis: plt.Axes, name: str, *lines: str) -> None:
    """Write above a panel what tells it from the others: an untrusted name or '', and lines that may be wrapped."""
    shown = [fitted_line(name, panel_width(axis)), *(fitted_lines(line, panel_width(axis)) for line in lines)]
    axis.set_title("\n".join(filter(None, shown)), loc="left")


def share_x_labels(axes: Sequence[plt.Axes]) -> None:
    """Make room in a grid of several columns: a panel leaves the label of its x axis to the one below it."""
    columns = _columns(axes[0])
    for axis, below in zip(axes, axes[columns:] if columns > 1 else ()):
        if below.axison:
            axis.set_xlabel("")


def legend_above(axis: plt.Axes, label: str = "") -> None:
    """Put the legend of a panel above it, where it covers no data. An untrusted label tells the panel from the others."""
    handles, names = axis.get_legend_handles_labels()
    names = [fitted_lines(name, panel_width(axis) - HANDLE + 0.05) for name in names]
    title = fitted_line(label, panel_width(axis))
    axis.legend(handles, names, title=title, alignment="left", loc="lower left", bbox_to_anchor=(0, 1), borderaxespad=0.2)


def legend_below(figure: plt.Figure, *notes: str) -> None:
    """Put one legend for all panels below them, in as many columns as fit. Notes that are not empty come first."""
    named = {label: handle for axis in figure.axes for handle, label in zip(*axis.get_legend_handles_labels())}
    room = figure.get_figwidth() - LINE
    title = "\n".join(fitted_lines(note, room) for note in notes if note)
    widths = [text_width(name) + HANDLE + 0.1 for name in named]
    fitting = (count for count in range(len(named), 1, -1) if sum(sorted(widths)[-count:]) <= room + 0.15)
    if named or title:
        figure.legend(named.values(), named.keys(), title=title, loc="outside lower center", ncols=next(fitting, 1))


def legend_name(name: str, end: str = "") -> str:
    """An untrusted name for legend_below, cut so that it fits a column together with the words at its end."""
    room = WIDTH - 2 * LINE - HANDLE - text_width(end)
    return fitted_line(name.lstrip("_"), room) + end  # a legend skips names with an underscore


def name_ticks(axis: plt.Axes, names: Sequence[str], inches: float | None = None, first: float = 0) -> None:
    """Name places one apart on the x axis, which has so many inches. Names that have no room are turned."""
    room = (inches or panel_width(axis)) / len(names) - 0.05
    is_turned = any(text_width(word) > room for name in names for word in name.split())
    shown = [fitted_line(name, 0.9) if is_turned else fitted_lines(name, room, 3) for name in names]
    axis.set_xticks([first + place for place in range(len(names))], shown, rotation=90 if is_turned else 0)


def decimal_ticks(axis: Axis) -> None:
    """Give a logarithmic axis ticks in decimals, because exponents would be set in smaller type."""
    low, high = axis.get_view_interval()
    axis.set_major_locator(LogLocator(subs=(1, 3) if high < 300 * low else (1,), numticks=5))
    axis.set_major_formatter(FuncFormatter(lambda value, _: f"{value:g}"))
    axis.set_minor_formatter(NullFormatter())


def say_nothing(axis: plt.Axes, reason: str) -> None:
    """Put untrusted words in the place of a panel that has nothing to draw."""
    axis.set_axis_off()
    words = fitted_lines(reason, panel_width(axis), 8)
    axis.text(0.5, 0.5, words, ha="center", va="center", transform=axis.transAxes, color="0.35")
