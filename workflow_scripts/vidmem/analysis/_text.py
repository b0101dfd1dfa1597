"""Users' text and numbers as the answers of an audit state them."""

from __future__ import annotations

import unicodedata

import pandas as pd


def on_one_line(text: str, limit: int = 200) -> str:
    """Put untrusted text on one line and cut it with an ellipsis. Blanks, control and direction marks become one blank."""
    kept = "".join(" " if unicodedata.category(letter)[0] in "CZ" else letter for letter in text[: 4 * limit])
    kept = " ".join(kept.split())
    return kept if len(text) <= 4 * limit and len(kept) <= limit else f"{kept[:limit].rstrip()}…"


def short_name(name: str, width: int) -> str:
    """Put an untrusted file name on one line. A long name keeps more of its end, by which files of one folder differ.

    >>> short_name("a/very/long/folder" + chr(10) + "/clip-0007.mp4", 20)
    'a/very…clip-0007.mp4'
    """
    whole = on_one_line(name, max(1, len(name)))
    head = (width - 1) // 3
    return whole if len(whole) <= width else f"{whole[:head]}…{whole[head + 1 - width :]}"


def as_stated(table: pd.DataFrame) -> pd.DataFrame:
    """A table with the numbers of six digits that its CSV states. So the figures and the verdict agree with it."""
    rounded = table.select_dtypes("floating").map(lambda number: float(f"{number:.6g}"))
    return table.assign(**{str(name): column for name, column in rounded.items()})
