"""The numbers of the formats of stored files, which docs/reference/formats.md explains. Standard library only."""

from __future__ import annotations

from pathlib import Path
from typing import Final

from .._run import paths
from ..errors import VidmemError

VERDICT_FORMAT: Final = 3
FORMATS = {"run": 2, "verdict": VERDICT_FORMAT, "detectors": 3, "thresholds": 2, "matches": 2, "scores": 2}
"""Kind of stored file or folder -> the number of the format in which it is written."""
NUMBERED_TABLES = {paths.MATCHES: "matches", paths.SCORES: "scores"}
"""Path of a table -> its kind."""
NUMBER = b"vidmem_format"
"""Key in the metadata of a Parquet table under which the number of its format stands."""


def check_format(kind: str, number: object, where: str, hint: str = "") -> None:
    """Check that a format can be read.

    Args:
        kind: a key of FORMATS.
        number: what the file states as its number; None if it states none.
        where: the file.
        hint: what the user can do if that is no number of a format.

    Raises:
        VidmemError: no format has this number, or only a later version knows it.
    """
    known, stated = FORMATS[kind], number if isinstance(number, int) and number is not True else 0
    if not 1 <= stated <= known:
        got = "no format" if number is None else f"format {number!r:.40}"
        hint = "a later version wrote it: update vidmem" if stated > known else hint
        raise VidmemError(f"{kind} of format 1 to {known}", got, where, hint)


def kind_of_table(path: Path | str) -> str:
    """The key of FORMATS for a Parquet table; '' if its format has no number."""
    return next((kind for table, kind in NUMBERED_TABLES.items() if table.fits(path)), "")
