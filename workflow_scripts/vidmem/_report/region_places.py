"""Where and when a matching region lies in both clips."""

from __future__ import annotations

from dataclasses import replace

import pandas as pd

from .._inputs.video.regions import box_of, place_words
from .._records.match import Match
from .match_rows import training_file


def with_region(match: Match, region: pd.Series, source: pd.Series, sample: pd.Series) -> Match:
    """A match by regions with the fields that say where and when its region lies.

    Args:
        region: row of the table that sharpen_regions writes.
        source, sample: their rows of the clip tables.
    """
    _, start = training_file(source["provenance"])
    sample_box, source_box = box_of(region["query_box"]), box_of(region["reference_box"])
    return replace(
        match,
        sample_box=list(sample_box),
        source_box=list(source_box),
        source_span_s=_seconds(region, "reference", source["fps"], start),
        sample_span_s=_seconds(region, "query", sample["fps"], 0.0),
        sample_region=place_words(sample_box),
        source_region=place_words(source_box),
        inliers=int(region["inliers"]),
    )


def _seconds(region: pd.Series, side: str, fps: float, start: float) -> list[float]:
    """When the first matching frame begins and the last one ends; [] for a picture, or where the clips do not match."""
    first, last = int(region[f"{side}_first"]), int(region[f"{side}_last"]) + 1
    return [round(start + frame / fps, 3) for frame in (first, last)] if fps and first >= 0 else []
