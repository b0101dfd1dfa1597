"""How the paper's figures are laid out in one column, and their captions."""

from __future__ import annotations

import math
from collections.abc import Sequence

from ..._report.exhibits.column_figures import LINE, SPACE, Panel, panel_figure
from ..._report.exhibits.pair_panels import (
    BELOW_IMAGES,
    IMAGE_HEIGHT,
    PAIR_HEIGHT,
    SIDE_WORDS,
    frame_strips,
    has_one_label,
    in_a_row,
    times_in_training,
    window_headings,
    window_strips,
)
from ..._report.exhibits.paper_files import PaperFigure
from .protocol import DEFINITION, NO_THRESHOLD, THRESHOLDS

TALLEST = 6.9
"""Inches of a figure that fits the page of the article class with its caption."""


def gallery(rows: Sequence[dict], subject: str) -> PaperFigure:
    """Frames of each training video above those of its sample. `rows` are those of run_row."""
    panels = [Panel(_lines(row, rows, "content"), frame_strips(row)) for row in rows]
    figure = panel_figure(panels, 1, _pair_height(rows), SIDE_WORDS)
    return PaperFigure(figure, f"{subject}{_of_model(rows)}. The most similar frames are outlined. {_meaning(rows, 'content')}")


def image_pairs(rows: Sequence[dict]) -> PaperFigure:
    """Each training image beside the most similar generated frame. `rows` are those of run_row."""
    panels = [Panel(_lines(row, rows, "content", is_narrow=True), in_a_row([row["image"], row["frame"]])) for row in rows]
    figure = panel_figure(panels, 2, IMAGE_HEIGHT, headings=BELOW_IMAGES)
    subject = "Training images (left) and the most similar generated frames (right)"
    return PaperFigure(figure, f"{subject}{_of_model(rows)}. {_meaning(rows, 'content')}")


def motion_pairs(rows: Sequence[dict], subject: str, are_pans: bool = False) -> PaperFigure:
    """The frames of the two most similar windows, and to their right the flow between them. `rows` are those of motion_row."""
    panels = [Panel(_lines(row, rows, "motion"), window_strips(row)) for row in rows]
    figure = panel_figure(panels, 1, _pair_height(rows), rows[0].get("sides", SIDE_WORDS), window_headings(rows[0]))
    colours = "Consecutive frames are on the left, and their optical flow on the right, with its direction as hue."
    meaning = "The filter rejects these pans, so they do not count as memorized." if are_pans else _meaning(rows, "motion")
    return PaperFigure(figure, f"{subject}{_of_model(rows)}. {colours} {meaning}")


def _pair_height(rows: Sequence[dict]) -> float:
    """Most inches of two rows of frames, below three lines of text."""
    return min(PAIR_HEIGHT, TALLEST / len(rows) - 3 * LINE - SPACE)


def _lines(row: dict, rows: Sequence[dict], kind: str, is_narrow: bool = False) -> list[str]:
    """The words above a pair: its model unless the caption names it, its score, and its prompt or file."""
    threshold = THRESHOLDS[kind]
    digits = 3 if abs(row["score"] - threshold) < 0.005 else 2  # so that 0.40 is not called above 0.4
    score = f"{row['metric']} {row['score']:.{digits}f}"
    if not math.isnan(row["threshold"]):
        score += f" {'>' if row['score'] > threshold else '≤'} {threshold}"
    copies = times_in_training(row)
    numbers = [score, copies] if is_narrow else [", ".join(filter(None, (score, copies)))]
    match = row["caption"] and (row["caption"] if "sides" in row else f"match: {row['caption']}")
    about = row["prompt"] or (row["file"] and f"file: {row['file']}") or match
    return [*filter(None, ["" if has_one_label(rows) else row["label"], about, *numbers])]


def _of_model(rows: Sequence[dict]) -> str:
    if "sides" in rows[0]:  # controlled pairs have no model
        return ""
    return f", for {rows[0]['label'] if has_one_label(rows) else 'each model'}"


def _meaning(rows: Sequence[dict], kind: str) -> str:
    if math.isnan(rows[0]["threshold"]):
        return NO_THRESHOLD
    limit = f"{rows[0]['metric']} above {THRESHOLDS[kind]} counts as memorized by {DEFINITION}"
    return f"{limit}." if any(row["score"] > THRESHOLDS[kind] for row in rows) else f"{limit}, and none of these pairs does."
