"""Clip ids of the segments and episodes of a file.

The first part has the id of the whole file, so that a target or a label that names the file finds it.
"""

from __future__ import annotations

import hashlib

DIGITS = 12


class PartIds:
    """Gives out the ids of parts, in the order of their list. A part that is listed twice gets one id."""

    def __init__(self) -> None:
        self._first: dict[str, tuple[object, ...]] = {}

    def of(self, whole: str, *part: object) -> str:
        """The id of a part, given that of the whole clip and what tells its parts apart."""
        if self._first.setdefault(whole, part) == part:
            return whole
        return f"{whole}-p{hashlib.sha256(repr(part).encode()).hexdigest()[:DIGITS]}"
