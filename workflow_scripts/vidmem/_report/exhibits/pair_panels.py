"""The pictures and the words of a training item and its sample, for the figures that show such pairs."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

from ..._base.text import short_name
from .column_figures import PICTURES_WIDTH, packed
from .figures import strip

SIDE = 64
"""Height and width of a tile, pixels. One size lets models and corpora of different sizes stand side by side."""
GAP = 3
"""White pixels between two tiles."""
FRAME_HEIGHT = 0.47
"""Inches of a frame of a video."""
PAIR_HEIGHT = 2.3 * FRAME_HEIGHT
"""Most inches of two rows of frames."""
IMAGE_HEIGHT = 0.8
SIDES = ("training", "generated")
SIDE_WORDS = ("train", "sample")
"""The words left of two rows of frames. The word `training` is as long as a frame is high, and would touch the other."""
BELOW_IMAGES = ((0.25, "training"), (0.75, "sample"))
"""The headings of two images beside each other."""
LETTERS_PER_INCH = 15
LONG_WINDOW = 3
"""Fewest flows that have room for a heading of several words."""

Tiles = tuple[np.ndarray, ...]
"""Pictures, uint8 [SIDE, SIDE, 3]: frame, next frame, flow, and the flow without its background if the metric removes it."""


def frame_strips(row: dict) -> np.ndarray:
    """Frames of a training video above its sample's. They fill the column, so every shape of video takes the same height."""
    height, width = row["training"].shape[1:3]
    count = max(1, round(PICTURES_WIDTH / FRAME_HEIGHT * height / width - 0.25))
    border, gap = max(1, height // 24), max(1, GAP * height // SIDE)
    return _stacked([strip(row[side], count, row[f"{side}_frame"], border, gap) for side in SIDES])


def window_strips(row: dict) -> np.ndarray:
    """The window of a training video above that of its sample, for a row of motion_row."""
    return _stacked([in_a_row([in_a_row(part) for part in _window_parts(row[side])], gaps=3) for side in SIDES])


def window_headings(row: dict) -> list[tuple[float, str]]:
    """The headings of window_strips, each at a fraction of its width."""
    counts = np.array([len(part) for part in _window_parts(row["training"])])
    middles = (counts.cumsum() - counts / 2) / counts.sum()
    if counts[1] < LONG_WINDOW:
        return [*zip(middles, ("frames", "flow", "residual"))]
    return [*zip(middles, ("frames", "optical flow", f"without {row.get('removed') or 'common motion'}"))]


def _window_parts(tiles: Sequence[Tiles]) -> list[Sequence[np.ndarray]]:
    """The frames of a window, its flows, and its residual flows if it has any."""
    frames, following, *flows = zip(*tiles)
    return [[*frames, following[-1]], *flows]


def in_a_row(pictures: Sequence[np.ndarray], gaps: int = 1) -> np.ndarray:
    """Pictures of one height beside each other, with so many thin white gaps between two."""
    gap = np.full((len(pictures[0]), gaps * max(1, len(pictures[0]) // 32), 3), 255, np.uint8)
    return np.hstack([part for picture in pictures for part in (gap, picture)][1:])


def _stacked(pictures: Sequence[np.ndarray]) -> np.ndarray:
    upper, lower = pictures
    return np.vstack([upper, np.full((max(1, len(upper) // 12), upper.shape[1], 3), 255, np.uint8), lower])


def has_one_label(rows: Sequence[dict]) -> bool:
    """Whether all rows are of one model, so that its label would not tell them apart."""
    return len({row["label"] for row in rows}) == 1


def times_in_training(row: dict) -> str:
    """How often training saw the item of a pair; '' if that is not known."""
    return f"{'at least ' if row.get('has_more') else ''}{row['copies']}x in training" if row.get("copies") else ""


def match_lines(row: dict, rows: Sequence[dict], inches: float, more: Sequence[str] = ()) -> list[str]:
    """The words above one of some matches: its model, its score, its repeats in training, `more` facts, and its texts."""
    facts = packed([score_words(row), times_in_training(row), *more], inches)
    return [
        *packed(["" if has_one_label(rows) else row["label"], *facts], inches),
        *pair_words(row, round(LETTERS_PER_INCH * inches)),
    ]


def score_words(row: dict) -> str:
    """The score of a match against its threshold."""
    score, threshold = row["score"], row["threshold"]
    decimals = 3 if abs(score - threshold) < 0.005 else 2  # so that 0.50 is not called below 0.5
    limit = "" if np.isnan(threshold) else f" {'≥' if score >= threshold else '<'} {threshold:.3g}"
    return f"{row['metric']} {score:.{decimals}f}{limit}"


def pair_words(row: dict, width: int) -> list[str]:
    """Untrusted lines with the caption of a match's training clip. The prompt of the sample comes first if it differs.

    The file of a sample that was generated elsewhere comes last, in at most `width` letters.
    """
    caption, prompt, file = row["caption"], row["prompt"], row.get("file", "")
    # Without a prompt, a bare caption would be read as one.
    lines = [caption] if prompt == caption else [prompt and f"prompt: {prompt}", caption and f"match: {caption}"]
    return [*filter(None, [*lines, file and f"file: {short_name(file, width - 6)}"])]
