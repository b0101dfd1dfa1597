"""Collect the problems of a list. It is read to its end, so that one message tells all that is wrong with it.

This module uses the standard library only.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ...errors import VidmemError
from ..where import InFile

TOLD = 10
"""Problems of a list that a message names; it counts the others."""


class Faults:
    """Problems of one list."""

    def __init__(self) -> None:
        self.first: list[VidmemError] = []
        self.count = 0

    def add(self, error: VidmemError) -> None:
        """Note a problem, or all problems of an error that check has raised."""
        earlier: Faults | None = getattr(error, "faults", None)
        self.first += earlier.first if earlier else [error]
        self.count += earlier.count if earlier else 1
        del self.first[TOLD:]

    def read(
        self, row: Mapping[str, str], column: str, where: str, expected: str, read: Callable[[str], Any], otherwise: Any
    ) -> Any:
        """Value of a cell; `otherwise` for an empty one. If `read` raises a ValueError, its text is the hint of a problem."""
        if not row[column]:
            return otherwise
        try:
            return read(row[column])
        except ValueError as error:
            self.add(VidmemError(f"{expected} in column {column}", repr(row[column][:40]), where, str(error)))
            return otherwise

    def check(self, path: Path | str) -> None:
        """Raise a VidmemError that names all problems, if there are any."""
        if self.count < 2:
            for error in self.first:
                raise error
            return
        told = [f"{_place(error.where, path)}: {error.got}, not {error.expected}" for error in self.first]
        more = [f"{self.count - len(told):,} more"] if self.count > len(told) else []
        hints = dict.fromkeys(error.hint for error in self.first if error.hint)
        error = VidmemError("a list without mistakes", f"{self.count:,}: {'; '.join([*told, *more])}", str(path),
                            "; ".join(hints) or "correct these lines")  # fmt: skip
        error.faults = self  # type: ignore[attr-defined]
        raise error


def _place(where: str, path: Path | str) -> str:
    return where.part if isinstance(where, InFile) and where.file == str(path) else where


def each_made[Row, Made](rows: Iterable[Row], make: Callable[[Row], Made], path: Path | str) -> Iterator[Made]:
    """Yield what `make` gives for each row of a list.

    Raises:
        VidmemError: at the end, with all rows that `make` or the reader refused.
    """
    faults = Faults()
    try:
        for row in rows:
            try:
                made = make(row)
            except VidmemError as error:
                faults.add(error)
                continue
            yield made
    except VidmemError as error:
        faults.add(error)
    faults.check(path)
