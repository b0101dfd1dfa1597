"""Which rows of a clip table stand for items. The others, such as files of labels or weights, enter no count of items."""

from __future__ import annotations

import pandas as pd

from ..._base.reasons import Code, is_mainly
from .items.roles import SIDE_FILES

NO_CLIPS = (Code.NO_FURTHER_WINDOW, Code.REPEATED_ROW, *SIDE_FILES)
"""The codes of rows that are no clips of their own."""


def is_clip(clips: pd.DataFrame) -> pd.Series:
    """Whether each row is a clip of its own; bool by row.

    Some skipped rows are none: windows that a short video lacks, repeated lines, previews, masks, and files that are no
    footage by their names.
    """
    return (clips["status"] != "skipped") | ~is_mainly(clips, *NO_CLIPS)
