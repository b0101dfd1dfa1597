"""Which rows of a clip table stand for items. The others, such as files of labels or weights, enter no count of items."""

from __future__ import annotations

import pandas as pd

from .._video.decode import FEWER, FIRST_ONLY
from .items.roles import REPEATS, SIDE_FILES

NO_CLIPS = (FEWER, FIRST_ONLY, REPEATS, *SIDE_FILES)
"""How the reasons of rows begin that are no clips of their own."""


def is_clip(clips: pd.DataFrame) -> pd.Series:
    """Whether each row is a clip of its own; bool by row.

    Some skipped rows are none: windows that a short video lacks, repeated lines, previews, masks, and files that are no
    footage by their names.
    """
    return (clips["status"] != "skipped") | ~clips["reason"].str.startswith(NO_CLIPS)
