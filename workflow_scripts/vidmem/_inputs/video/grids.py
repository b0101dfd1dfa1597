"""Grids of samples and panels side by side, told from single images by the straight seams between their tiles."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import product
from typing import NamedTuple

import cv2
import numpy as np

Spans = tuple[tuple[int, int], ...]
"""First pixel of each tile along one axis, and the pixel behind its last."""

SMALLEST, MOST, WIDEST_GAP = 24, 32, 32
"""Fewest pixels of the side of a tile, most tiles along an axis, and most pixels of padding."""
SURE, SURE_OF_TWO, LIKELY = 0.45, 0.6, 0.25
"""Shares of a seam at which the image jumps. The first is enough on its own, and the second for a single seam.
The third is enough among files that have this layout."""
CROSSED = 0.35
"""Largest correlation of the details on both sides of a seam. In one scene, edges run across a line."""
ASPECT, ASPECT_OF_TWO = 2.45, 1.9
"""Most elongated tile. A horizon or a wall may halve an image, so two tiles must have more usual shapes."""
FLAT, DARK = 12, 24
"""Grey levels by which padding, or a blank tile, varies at most; and the level up to which a pixel is nearly black."""


class Layout(NamedTuple):
    """Rows and columns of a grid, and the share of its seams at which the image jumps, 0 to 1."""

    rows: Spans
    columns: Spans
    strength: float
    has_strips: bool = False
    """Whether the tiles were located by leaving out strips; see sheets.py."""

    @property
    def shape(self) -> tuple[int, int]:
        """Numbers of rows and columns."""
        return len(self.rows), len(self.columns)

    @property
    def n_tiles(self) -> int:
        """Number of tiles, with the blank ones."""
        return len(self.rows) * len(self.columns)

    @property
    def area(self) -> int:
        """Pixels of all tiles."""
        return int(np.diff(self.rows).sum() * np.diff(self.columns).sum())

    @property
    def is_sure(self) -> bool:
        """Whether the file alone shows that it has this layout."""
        return self.strength >= (SURE if self.n_tiles > 2 else SURE_OF_TWO)


def even_spans(length: int, count: int, gap: int = 0, margin: int = 0) -> Spans:
    """So many tiles of one size along an axis.

    >>> even_spans(70, 2, 2, 2)
    ((2, 34), (36, 68))
    """
    period = (length - 2 * margin + gap) / count
    return tuple((margin + round(step * period), margin + round((step + 1) * period) - gap) for step in range(count))


class _Axis:
    """The columns of some grey frames, uint8 [T, H, W]."""

    def __init__(self, grey: np.ndarray) -> None:
        self.length = grey.shape[2]
        lines = grey[:, :: 1 + grey.shape[1] // 384].reshape(-1, self.length).astype(np.int16)
        telling = np.ptp(lines, axis=1) > FLAT  # padding, bars and black frames say nothing of a seam
        self.lines, self.corner = lines[telling] if telling.any() else lines, lines[0, 0]
        steps = np.pad(abs(np.diff(self.lines, axis=1)), ((0, 0), (2, 2)))
        # Column x of `here` is the step into pixel x. It rises at the first pixel of a tile, and falls behind the last.
        before, here, after = steps[:, :-2], steps[:, 1:-1], steps[:, 2:]
        self.rises, self.falls = here > 2 * after + 4, here > 2 * before + 4
        self.jumps = (self.rises & self.falls).mean(axis=0)
        # Two images share a colour exactly only if it is black or white.
        self.equal = ((here[:, :-1] == 0) & (self.lines > FLAT) & (self.lines < 255 - FLAT)).mean(axis=0)
        # A stable sort of bytes is a radix sort, which is several times faster than np.median.
        ordered = np.sort(self.lines.T.astype(np.uint8, order="C"), kind="stable")
        self.colour = ordered[:, [(len(self.lines) - 1) // 2, len(self.lines) // 2]].mean(axis=1)
        self.plain = (abs(2 * self.lines - (2 * self.colour).astype(np.int16)) <= 2 * FLAT).mean(axis=0)

    def candidates(self) -> Iterator[Spans]:
        """Tiles of one size with or without padding, tiles on a background with titles, and panels of any widths."""
        edges = np.maximum(self.rises.mean(axis=0), self.falls.mean(axis=0)) >= LIKELY
        for count, gap in product(range(2, min(MOST, self.length // SMALLEST) + 1), range(WIDEST_GAP + 1)):
            for margin in {0, gap, gap // 2}:
                side, rest = divmod(self.length - 2 * margin - (count - 1) * gap, count)
                if side >= max(SMALLEST, 4 * gap) and not rest and (edges[margin + side] or edges[margin + side + gap]):
                    if not margin or self._is_padded([(0, margin), (self.length - margin, self.length)]):
                        yield even_spans(self.length, count, gap, margin)
        filled = (abs(self.lines - self.corner) > FLAT).mean(axis=0)
        ends = np.flatnonzero(np.diff(np.pad(filled > filled.max() / 2, 1).astype(int))).reshape(-1, 2).tolist()
        runs = tuple((first, last) for first, last in ends if last - first >= SMALLEST)
        if runs and all(edges[end] or end in (0, self.length) for end in np.ravel(runs)):
            if np.ptp([last - first for first, last in runs]) <= 2:
                yield runs
            sides = ((first, last - first) for first, last in runs if not runs[1:])  # tiles without padding, beside titles
            for (first, side), count in product(sides, range(2, MOST + 1)):
                if not side % count and side >= count * SMALLEST:
                    yield tuple((first + one, first + other) for one, other in even_spans(side, count))

    def panels(self) -> Spans:
        """Spans between all clear seams."""
        cuts = [0, *np.flatnonzero(self.jumps >= SURE).tolist(), self.length]
        return tuple(zip(cuts, cuts[1:]))

    def strength(self, spans: Spans) -> float:
        """Mean share of the seams at which the image jumps; 0 if one is missing, and at most LIKELY if there is a doubt."""
        seams = [(end, start) for (_, end), (start, _) in zip(spans, spans[1:])]
        if not seams:
            return 1.0
        has_gaps = any(end < start for end, start in seams)
        if has_gaps and not self._is_padded(seams):
            return 0.0
        crossed = np.mean([self._crossing(end - 1, start) for end, start in seams]) >= CROSSED
        # Enlarged pixels, a chessboard and a table have as many seams within the tiles as between them.
        inner = sum(int((self.jumps[first + 2 : last - 1] >= SURE).sum()) for first, last in spans)
        if has_gaps:
            shares = [np.mean(self.falls[:, end] | self.rises[:, start]) for end, start in seams]
            found, doubted = np.mean(shares) ** 2, inner >= 4 * len(spans) or (crossed and not seams[1:])
        else:
            # A pose on black has no seam with a dark result. Its seam with the reference tells where that one lies.
            lit = [start for _, start in seams if (self.lines[:, start - 1 : start + 1].max(axis=1) > DARK).mean() > 1 / 3]
            shares = [self.jumps[start] for start in (lit if 2 * len(lit) >= len(seams) else [start for _, start in seams])]
            found = np.mean(shares) - 2 * np.mean([self.equal[start] for _, start in seams])
            doubted = crossed or inner >= len(spans)
        return 0.0 if min(shares) < 0.8 * LIKELY else float(np.clip(found, LIKELY, LIKELY if doubted else 1.0))

    def sharpness(self, spans: Spans) -> float:
        """Sum of the shares at which the image jumps, over both edges of all tiles."""
        return float(sum(self.rises[:, first].mean() + self.falls[:, last].mean() for first, last in spans))

    def _is_padded(self, seams: Sequence[tuple[int, int]]) -> bool:
        """Whether all gaps have one colour. Wide ones must be black or white: a wall or the sky is plain, too."""
        columns = np.concatenate([np.arange(end, start) for end, start in seams])
        colour, narrow = np.median(self.colour[columns]), len(columns) <= 4 * len(seams)
        plain = self.plain[columns].mean() >= 0.85 and abs(self.colour[columns] - colour).max() <= FLAT
        return bool(plain and (narrow or abs(colour - 127.5) > 127.5 - FLAT))

    def _crossing(self, left: int, right: int) -> float:
        one, other = (np.diff(self.lines[:, column]).clip(-16, 16).astype(float) for column in (left, right))
        return float(one @ other / (np.linalg.norm(one) * np.linalg.norm(other) + 256))


def layouts_of(frames: Sequence[np.ndarray]) -> list[Layout]:
    """The layouts of at least the strength LIKELY that frames uint8 [H, W, 3] may have, those with most tiles first."""
    height, width = frames[0].shape[:2]
    if min(height, width) < SMALLEST or max(height, width) < 2 * SMALLEST:
        return []
    grey = grey_of(frames)
    found = product(seamed_columns(grey.transpose(0, 2, 1)), seamed_columns(grey))
    layouts = [Layout(rows, columns, min(one, other)) for (rows, one), (columns, other) in found]
    fitting = [layout for layout in layouts if is_usual(frames, layout)]
    return sorted(fitting, key=lambda one: -one.n_tiles)


def grey_of(frames: Sequence[np.ndarray]) -> np.ndarray:
    """Those frames uint8 [H, W, 3] that have the size of the first, as uint8 [T, H, W]."""
    return np.stack([cv2.cvtColor(frame, cv2.COLOR_RGB2GRAY) for frame in frames if frame.shape == frames[0].shape])


def seamed_columns(grey: np.ndarray) -> list[tuple[Spans, float]]:
    """The columns of tiles that frames uint8 [T, H, W] may have, each with its strength. The whole width is among them."""
    axis = _Axis(grey)
    spans = {((0, axis.length),), *axis.candidates(), *([axis.panels()] if axis.length > ASPECT * grey.shape[1] else [])}
    # With black tiles on black padding, several widths of the padding fit.
    ordered = sorted(sorted(spans), key=axis.sharpness, reverse=True)
    return [(own, strength) for own in ordered if (strength := axis.strength(own)) >= LIKELY]


def is_usual(frames: Sequence[np.ndarray], layout: Layout) -> bool:
    """Whether the tiles of a layout have the shapes of samples, and several show something."""
    return _has_usual_tiles(layout) and sum(shown(frames, layout)) > 1


def _has_usual_tiles(layout: Layout) -> bool:
    sides = [(bottom - top, right - left) for (top, bottom), (left, right) in product(layout.rows, layout.columns)]
    most = ASPECT if len(sides) > 2 else ASPECT_OF_TWO
    return len(sides) > 1 and all(SMALLEST <= min(own) and max(own) <= most * min(own) for own in sides)


def shown(frames: Sequence[np.ndarray], layout: Layout) -> list[bool]:
    """For each tile, row by row, whether it shows anything in some frame."""
    tiles = product(layout.rows, layout.columns)
    inner = [[frame[top + 4 : bottom - 4, left + 4 : right - 4] for frame in frames] for (top, bottom), (left, right) in tiles]
    return [any(part.size and np.ptp(part[::2, ::2], axis=(0, 1)).max() > FLAT for part in parts) for parts in inner]
