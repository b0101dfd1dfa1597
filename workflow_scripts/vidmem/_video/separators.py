"""Find the vertical lines of a known width and colour that a program has drawn between panels."""

from __future__ import annotations

import numpy as np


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
    lines = np.flatnonzero(np.diff(np.pad(is_line, 1))).reshape(-1, 2).tolist()
    spans = []
    left = 0
    for start, end in lines:
        if abs(end - start - line_pixels) <= 2 and min(start - left, width - end) >= min_pixels:
            spans.append((left, start))
            left = end
    return [*spans, (left, width)]
