"""Which rows of a clip table are clips that should be compared."""

from __future__ import annotations

import pandas as pd

from ..base.clip_table import is_usable
from ..corpus._folders import SIDE_FILES
from ..corpus.decode import FEWER, FIRST_ONLY
from ..corpus.listing import REPEATS

NO_CLIPS = (FEWER, FIRST_ONLY, REPEATS, *SIDE_FILES)
"""How the reasons of rows begin that are no clips of their own."""


def is_clip(clips: pd.DataFrame) -> pd.Series:
    """Whether each row is a clip of its own; bool by row.

    Some skipped rows are none: windows that a short video lacks, repeated lines, previews, masks, and files that are no
    footage by their names.
    """
    return (clips["status"] != "skipped") | ~clips["reason"].str.startswith(NO_CLIPS)


def clips_to_compare(clips: pd.DataFrame) -> dict[str, int]:
    """Number of clips of one corpus by status, of those that should be compared; a clip that can be used counts as 'ok'."""
    counts = clips["status"].mask(is_usable(clips), "ok")[is_clip(clips)].value_counts().sort_index()
    return {str(status): int(count) for status, count in counts.items()}
