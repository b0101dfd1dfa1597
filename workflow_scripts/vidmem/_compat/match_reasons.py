"""The codes of the reasons in a tables/matches.csv that has none. Releases up to 0.7.0 wrote only the texts."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pandas as pd

_CODES = {
    "a person decided: ": "decided",
    "dismissed by a person": "dismissed",
    "a template shared by ": "template",
    "a regularization image": "regularization",
    "for review: its pixels agree": "contested",
    "a scene that few training files have": "rare_scene",
}
"""How such a release began a reason -> its code. These texts must not follow today's wording."""


def current_matches(table: pd.DataFrame) -> pd.DataFrame:
    """A table of matches with the column `reason_code`, whichever release wrote it."""
    if "reason_code" in table:
        return table
    codes = {reason: _code_of(reason) for reason in table["reason"].unique()}
    return table.assign(reason_code=table["reason"].map(codes).astype("str"))


def _code_of(reason: str) -> str:
    return next((code for start, code in _CODES.items() if reason.startswith(start)), "other" if reason else "")
