"""Find the vertical lines of a known width and colour that a program has drawn between panels."""

from __future__ import annotations

import numpy as np

from .strips import is_strip, runs_of

MIN_LINE_HEIGHT = 0.3
"""Least part of the height that a line has. A long prompt may take the rest."""


def rows_of_lines(grey: np.ndarray, level: int, tolerance: float) -> tuple[int, int]:
    """The first row that the lines cross, and the row behind their last. They end at a header or a footer.

    The arguments are those of spans_between_lines.

    >>> rows_of_lines(np.uint8([[0, 200, 90]] * 40 + [[0, 0, 0]] * 10), 200, 8)
    (0, 40)
    """
    height = len(grey)
    distance = np.abs(grey.astype(np.int16) - level)
    is_line = (distance <= tolerance).mean(axis=0) >= MIN_LINE_HEIGHT
    crossed = runs_of(distance[:, is_line].min(axis=1, initial=255) <= 2 * tolerance)
    top, bottom = max(crossed, key=lambda run: run[1] - run[0], default=(0, height))
    return top if is_strip(grey[:top]) else 0, bottom if is_strip(grey[bottom:]) else height


def spans_between_lines(
    grey: np.ndarray, line_pixels: int, level: int, tolerance: float, min_pixels: int
) -> list[tuple[int, int]]:
    """The first column of each panel, and the column behind its last. An image without lines is one panel.

    Args:
        grey: uint8 [H, W].
        line_pixels, level: width and grey level of a line. Scaling may have blurred one column at each of its sides.
        tolerance: largest mean difference of a line's columns from that level.
        min_pixels: smallest width of a panel.

    >>> spans_between_lines(np.uint8([[0] * 40 + [200] * 5 + [90] * 40]), 5, 200, 8, 32)
    [(0, 40), (45, 85)]
    """
    width = grey.shape[1]
    is_line = np.abs(grey.astype(np.int16) - level).mean(axis=0) <= tolerance
    spans = []
    left = 0
    for start, end in runs_of(is_line):
        if abs(end - start - line_pixels) <= 2 and min(start - left, width - end) >= min_pixels:
            spans.append((left, start))
            left = end
    return [*spans, (left, width)]
