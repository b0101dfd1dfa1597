"""The page of `vidmem invert`: the answer, the items beside their baseline, and what each inversion has generated."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

import cv2
import numpy as np
import pandas as pd

from ..._base.text import on_one_line
from ..._report.pages.rendering import data_address, render_page
from ..._report.pages.thumbnails import JPEG_OPTIONS
from ..check_words import REASONS
from ..summary import HELD_OUT, MEMBER, SKIPPED, InvertedItem, answer_lines, copies_text, item_name, score_text, verified_text

PICTURED = 200
"""Most items of which the page shows frames."""
LOSSLESS_HEIGHT = 64
"""The page enlarges frames up to this height, which would show the blocks of a JPEG."""
AXES = {"score": (130, 470), "similarity": (540, 780)}
"""Left and right end of the two axes of the plot, in the units of its SVG."""
LANES = {MEMBER: 38, HELD_OUT: 78}
"""Height of the dots of each split in the SVG."""


def inversion_page(summary: Mapping[str, Any], table: pd.DataFrame, items: Sequence[InvertedItem]) -> str:
    """The page as HTML. The index of `table` is each row's place in `items`."""
    rows = [
        row
        | {
            "name": item_name(row),
            "told": score_text(row),
            "doubt": REASONS.get(row["doubt"], ""),
            "ordinary": copies_text(row),
            "verifies": verified_text(row),
            "images": [*map(_address, items[place].shown)] if number < PICTURED else [],
        }
        for number, (place, row) in enumerate(zip(table.index, table.to_dict("records"), strict=True))
    ]
    parts = {"model": on_one_line(summary["settings"]["model"], 120), "lines": answer_lines(summary), "rows": rows}
    return render_page(parts | {"summary": summary, "plot": _plot(table, summary["settings"])}, "inversion.html.j2")


def _address(frames: np.ndarray) -> str:
    ending = ".png" if len(frames) <= LOSSLESS_HEIGHT else ".jpg"
    content = cv2.imencode(ending, frames[..., ::-1], JPEG_OPTIONS if ending == ".jpg" else ())[1]
    return data_address(f"frames{ending}", content.tobytes())


def _plot(table: pd.DataFrame, settings: Mapping[str, Any]) -> dict[str, Any]:
    """Dots and ticks. Replicated items lie on an axis of scores, and the others on one of falling similarity."""
    inverted = table[table["status"] != SKIPPED]
    is_replicated = inverted["status"] == "replicated"
    highest = float(max(inverted.loc[is_replicated, "score"], default=0)) or 1.0
    closest = float(max([settings["threshold"], *inverted.loc[~is_replicated, "best_similarity"]])) or 1.0

    def place(axis: str, fraction: float) -> float:
        left, right = AXES[axis]
        return round(left + (right - left) * float(np.clip(fraction, 0, 1)), 1)

    dots = [
        {
            "x": place("score", row["score"] / highest)
            if replicated
            else place("similarity", 1 - row["best_similarity"] / closest),
            "y": LANES[row["split"]] + 6 * (number % 3 - 1),  # so that equal scores do not hide each other
            "split": row["split"],
            "title": f"{item_name(row)}: {score_text(row)}",
        }
        for number, (row, replicated) in enumerate(zip(inverted.to_dict("records"), is_replicated, strict=True))
    ]
    ticks = [(place("score", part), f"{part * highest:.2g}") for part in (0, 0.5, 1)]
    ticks += [(place("similarity", part), f"{(1 - part) * closest:.2g}") for part in (0, 0.5, 1)]
    return {"dots": dots, "ticks": ticks, "axes": AXES, "lanes": LANES}
