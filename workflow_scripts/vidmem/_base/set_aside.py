"""Files among the samples that a guess from their names has left out. They are *set aside*, and searched all the same.

They have rows in the tables of the samples, under ids that begin with SET_ASIDE. Whatever reads a whole set skips these rows,
so no rate or table counts them. Only `decide` asks whether they would change the answer.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pandas as pd

SET_ASIDE = "~"
"""No other clip id has this character."""


def is_set_aside(clip_ids: pd.Series) -> pd.Series:
    """Whether each clip is set aside; bool by row."""
    return clip_ids.astype("str").str.startswith(SET_ASIDE)


def without_set_aside(table: pd.DataFrame, column: str) -> pd.DataFrame:
    """A table without the rows whose clip id in a column is set aside. A table without that column stays as it is."""
    if column not in table or not (is_aside := is_set_aside(table[column])).any():
        return table
    return table[~is_aside].reset_index(drop=True)
