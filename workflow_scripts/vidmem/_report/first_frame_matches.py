"""Notice samples that look as if the model was given the first frames of training videos, although no input is named."""

from __future__ import annotations

import pandas as pd

from .._audit.decide.table import counted_rows
from .._records.answer import SomeOf

MIN_FRACTION = 1 / 3
"""Fraction of the flagged samples from which it is told. Any match may be best at the first frame by chance."""


def first_frame_matches(findings: pd.DataFrame, samples: pd.DataFrame, training: pd.DataFrame) -> SomeOf | None:
    """The key `first_frame_matches` of a model's verdict, from its findings and two clip tables; None if there are few."""
    rows = counted_rows(findings, "content")
    rows = rows[rows["flagged"] & (rows["started_from"] == "")]
    are_videos = rows["sample"].isin(_videos(samples)) & rows["source"].isin(_videos(training))
    # A true copy also matches the first frame, but only with its own first frame, and as the start of a segment.
    stays_at_start = (rows["source_frame"] == 0) & ((rows["sample_frame"] > 0) | (rows["frames"] == 0))
    count = int((are_videos & stays_at_start).sum())
    if not count or count < MIN_FRACTION * len(rows):
        return None
    return {"n": count, "of": len(rows)}


def _videos(clips: pd.DataFrame) -> pd.Series:
    return clips.loc[clips["count"] > 1, "clip_id"]
