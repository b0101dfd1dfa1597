"""Figures at the size at which a paper prints them: as wide as one of two columns, in the size of its footnotes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Any, NamedTuple

import matplotlib.pyplot as plt
import numpy as np
from matplotlib.font_manager import FontProperties
from matplotlib.textpath import text_to_path

from .figures import PICTURE, POINTS, PRINT_DPI, STYLE, at_most, plain_text
from .fonts import drawable, installed_families

WIDTH = 3.25
"""Inches of a column at ICML. Those of CVPR and of IEEE's journals are a little wider."""
TEXT_WIDTH = 6.75
"""Inches of both columns, for a figure that would else be taller than a page."""
PAGE_HEIGHT = 8.5
"""Inches of a figure that leaves room for a caption on such a page."""
LINE = 0.135
"""Inches from one line of text to the next."""
SPACE = 0.07
"""Inches between two panels."""
PICTURES_WIDTH = WIDTH - LINE - 0.01
"""Inches of pictures that have words on their left."""
SIDE_HEIGHT = 0.42
"""Fewest inches from one word on the left of a picture to the next."""
_BESIDE_A_PICTURE: dict[str, Any] = {"xycoords": "axes fraction", "textcoords": "offset points"}


class Panel(NamedTuple):
    """A picture, uint8 [H, W, 3], with lines of untrusted text above it."""

    lines: Sequence[str]
    picture: np.ndarray


def panel_figure(
    panels: Sequence[Panel],
    columns: int,
    height: float,
    sides: Sequence[str] = (),
    headings: Sequence[tuple[float, str]] = (),
    whole_width: float = WIDTH,
) -> plt.Figure:
    """A figure of panels in rows.

    Args:
        height: most inches of a picture. It is smaller if it would be too wide.
        sides: short words left of the upper and of the lower half of each picture.
        headings: words below the last picture of each column, each at a fraction of its width.
        whole_width: inches of the figure.
    """
    margin = WIDTH - PICTURES_WIDTH if sides else 0
    step = (whole_width + SPACE) / columns
    width, least = step - SPACE - margin, len(sides) * SIDE_HEIGHT
    rows = _in_rows(panels, columns)
    heights = [_words_height(row) + max(_tallest(row, width, height), least) + SPACE for row in rows]
    with plt.rc_context(STYLE):
        figure = plt.figure(figsize=(whole_width, sum(heights) + (LINE if headings else 0) - SPACE / 2))
        top = figure.get_figheight()
        for row, row_height in zip(rows, heights, strict=True):
            below_words = top - _words_height(row)
            for place, panel in enumerate(row):
                left, size = place * step + margin, _size(panel.picture, width, height)
                _write_lines(figure, panel.lines, left, below_words + LINE * len(panel.lines), width)
                corner = left, below_words - SPACE / 3 - max(0, least - size[1]) / 2
                axis = _show(figure, panel.picture, corner, size)
                _name_sides(axis, sides, max(size[1], least))
            top -= row_height
        for axis in figure.axes[-columns:]:
            _name_parts(axis, headings)
        return figure


def page_figure(
    panels: Sequence[Panel], columns: int, height: float, sides: Sequence[str] = (), headings: Sequence[tuple[float, str]] = ()
) -> plt.Figure:
    """A panel_figure in one column, or with twice the panels in a row if that would be taller than a page."""
    figure = panel_figure(panels, columns, height, sides, headings)
    if figure.get_figheight() <= PAGE_HEIGHT:
        return figure
    plt.close(figure)
    return wide_figure(panels, 2 * columns, height, sides, headings)


def wide_figure(
    panels: Sequence[Panel], columns: int, height: float, sides: Sequence[str] = (), headings: Sequence[tuple[float, str]] = ()
) -> plt.Figure:
    """A panel_figure as wide as the text. Its pictures shrink to fit a page, unless that would make them too small."""
    rows = _in_rows(panels, columns)
    room = PAGE_HEIGHT - LINE - sum(_words_height(row) + SPACE for row in rows)
    fitting = min(height, max(room / len(rows), 2 * SIDE_HEIGHT))
    return panel_figure(panels, columns, fitting, sides, headings, TEXT_WIDTH)


def words_figure(*paragraphs: str) -> plt.Figure:
    """A figure that only says something, such as why there is nothing to show."""
    text = "\n".join(fitted_lines(paragraph, WIDTH - 2 * LINE, 8) for paragraph in paragraphs)
    with plt.rc_context(STYLE):
        figure = plt.figure(figsize=(WIDTH, (text.count("\n") + 4) * LINE))
        figure.text(0.5, 0.5, text, ha="center", va="center")
        return figure


def text_width(line: str) -> float:
    """Inches that a line takes in a figure."""
    font = FontProperties(family=list(installed_families()), size=POINTS)
    return text_to_path.get_text_width_height_descent(drawable(line), font, ismath=False)[0] / 72 / 0.98


def fitted_lines(text: str, inches: float, most: int = 2) -> str:
    """Untrusted text, broken after blanks and hyphens into at most so many lines. The last is cut as by fitted_line."""
    words = re.split("(?<=[ -])", " ".join(text.split()))
    lines: list[str] = []
    while len(lines) < most - 1 and len(words) > 1:
        count = 1
        while count < len(words) and text_width("".join(words[: count + 1]).rstrip()) <= inches:
            count += 1
        lines.append("".join(words[:count]))
        words = words[count:]
    return "\n".join(fitted_line(line, inches) for line in [*lines, "".join(words)] if line)


def packed(parts: Iterable[str], inches: float) -> list[str]:
    """Parts of a sentence with commas between them, on as few lines as keep each part whole. Empty ones are left out."""
    lines: list[str] = []
    for part in filter(None, parts):
        if lines and text_width(f"{lines[-1]}, {part}") <= inches:
            lines[-1] += f", {part}"
        else:
            lines.append(part)
    return lines


def fitted_line(text: str, inches: float) -> str:
    """Untrusted text on one line of a figure.

    A long one is cut. It keeps an end with a number or a parenthesis, which tells checkpoints or equal labels apart.
    """
    line = plain_text(text, 10 * len(text) + 1000, 1).replace(r"\$", "$")
    kept = min(len(line), round(inches * 72 / 2))  # no letter is narrower than 2 pt
    while True:
        end = line[len(line) - kept // 3 :]
        end = end if re.search(r"\d|\)$", end) else ""
        shown = line if kept == len(line) else f"{line[: kept - len(end)].rstrip()}…{end.lstrip()}"
        excess = 72 * (text_width(shown) - inches)
        if excess <= 0 or kept <= 1:
            return shown.replace("$", r"\$")
        kept = max(1, kept - 1 - int(excess / POINTS))


def _in_rows(panels: Sequence[Panel], columns: int) -> list[Sequence[Panel]]:
    return [panels[first : first + columns] for first in range(0, len(panels), columns)]


def _words_height(row: Sequence[Panel]) -> float:
    return LINE * max(len(panel.lines) for panel in row)


def _size(picture: np.ndarray, width: float, height: float) -> tuple[float, float]:
    scale = min(width / picture.shape[1], height / len(picture))
    return scale * picture.shape[1], scale * len(picture)


def _tallest(row: Sequence[Panel], width: float, height: float) -> float:
    return max(_size(panel.picture, width, height)[1] for panel in row)


def _write_lines(figure: plt.Figure, lines: Sequence[str], left: float, top: float, width: float) -> None:
    for number, line in enumerate(lines):
        figure.text(left, top - LINE * (number + 0.85), fitted_line(line, width), transform=figure.dpi_scale_trans)


def _show(figure: plt.Figure, picture: np.ndarray, corner: tuple[float, float], size: tuple[float, float]) -> plt.Axes:
    """Put a picture at its upper left corner. All lengths are in inches."""
    box = np.array([corner[0], corner[1] - size[1], *size]) / np.tile(figure.get_size_inches(), 2)
    axis = figure.add_axes(tuple(box), xticks=[], yticks=[])
    axis.set_axis_off()
    axis.imshow(at_most(picture, round(PRINT_DPI * size[0])), interpolation="none", aspect="auto", gid=PICTURE)
    return axis


def _name_sides(axis: plt.Axes, sides: Sequence[str], height: float) -> None:
    """Spread words over so many inches, left of the middle of a picture."""
    for number, side in enumerate(sides):
        above = 72 * height * (0.5 - (number + 0.5) / len(sides))
        axis.annotate(side, (0, 0.5), (-3, above), rotation=90, rotation_mode="anchor", ha="center", **_BESIDE_A_PICTURE)


def _name_parts(axis: plt.Axes, headings: Sequence[tuple[float, str]]) -> None:
    for fraction, heading in headings:
        axis.annotate(heading, (fraction, 0), (0, -POINTS), ha="center", **_BESIDE_A_PICTURE)
