"""Check a figure as it is printed: its size, its type, and that all its words can be read."""

from itertools import combinations
from pathlib import Path
from unittest.mock import patch

import matplotlib.pyplot as plt
from matplotlib.text import Text

from latex_runs import page_width, parts_of, type_sizes
from vidmem._report.exhibits.figures import STYLE

COLUMN, TEXT, PAGE = 3.25, 6.75, 8.5
"""Inches of a column, of both, and of the height of a page without a caption."""


def assert_printable(pdf: Path, widths=(COLUMN,), sizes=(7, 8)) -> None:
    """A PDF has one of these widths, and type of these sizes in a font that publishers accept."""
    assert page_width(pdf) in widths, pdf.name
    assert type_sizes(pdf), pdf.name
    assert type_sizes(pdf) <= {*sizes}, pdf.name
    assert b"/FontFile2" in pdf.read_bytes(), pdf.name
    assert not any(b"/Type3" in part for part in parts_of(pdf)), pdf.name


def assert_legible(figure) -> None:
    """A figure has no title, and its words neither leave it, nor touch each other, nor cover another panel."""
    assert not any([figure.get_suptitle(), figure.get_supxlabel(), *(axis.get_title() for axis in figure.axes)])
    boxes = drawn_words(figure)
    assert boxes
    clipped = [text for text, box in boxes.items() if not all(figure.bbox.contains(*corner) for corner in box.corners())]
    assert not clipped, clipped
    touching = [(one, other) for one, other in combinations(boxes, 2) if boxes[one].overlaps(boxes[other])]
    assert not touching, touching
    panels = [axis for axis in figure.axes if axis.axison or axis.images]
    in_charts = {text for axis in figure.axes if not axis.images for text in axis.texts}
    covering = [text for text in boxes.keys() - in_charts for axis in panels if boxes[text].overlaps(axis.bbox)]
    assert not covering, covering


def drawn_words(figure) -> dict:
    """Text -> its box in pixels, without the blank rim of its letters. A figure also holds ticks that it does not draw."""
    boxes = {}
    with plt.rc_context(STYLE), patch.object(Text, "draw", autospec=True) as draw:
        figure.draw_without_rendering()
        for (text, *_), _ in draw.call_args_list:
            if text.get_visible() and text.get_text():
                boxes[text] = text.get_window_extent().padded(-figure.dpi / 100)
    return boxes
