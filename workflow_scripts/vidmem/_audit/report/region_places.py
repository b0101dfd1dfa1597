"""Where and when a matching region lies in both clips."""

from __future__ import annotations

from typing import Any

import pandas as pd

from ..._video.regions import box_of, place_words
from .match_rows import training_file


def region_place(region: pd.Series, training: pd.Series, made: pd.Series) -> dict[str, Any]:
    """The place of a matching region, with the keys that verdict.schema.yaml describes.

    Args:
        region: row of the table that sharpen_regions writes.
        training, made: rows of the clip tables of the training clip and of the generated clip.
    """
    _, start = training_file(training["provenance"])
    boxes = {name: box_of(region[f"{side}_box"]) for name, side in (("generated_box", "query"), ("training_box", "reference"))}
    return {
        **{name: list(box) for name, box in boxes.items()},
        "training_seconds": _seconds(region, "reference", training["fps"], start),
        "generated_seconds": _seconds(region, "query", made["fps"], 0.0),
        "place": place_words(boxes["generated_box"]),
        "part": place_words(boxes["training_box"]),
        "inliers": int(region["inliers"]),
    }


def _seconds(region: pd.Series, side: str, fps: float, start: float) -> list[float]:
    """When the first matching frame begins and the last one ends; [] for a picture, or where the clips do not match."""
    first, last = int(region[f"{side}_first"]), int(region[f"{side}_last"]) + 1
    return [round(start + frame / fps, 3) for frame in (first, last)] if fps and first >= 0 else []
