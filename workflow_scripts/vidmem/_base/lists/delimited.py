"""Tables as text, with a character between their cells: as pandas, spreadsheets and people write them.

The header need not be the first line, and any of SEPARATORS may part the cells. Standard library only.
"""

from __future__ import annotations

import csv
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from itertools import islice
from pathlib import Path
from typing import NamedTuple

from ...errors import VidmemError
from ..file_faults import file_fault
from ..formula_text import unguarded_text
from ..where import InFile
from .list_faults import Faults
from .text_encoding import unicode_codec

CELL = 2**24
"""Most characters of a cell. The csv module's own limit of 131,072 is too low for long captions."""
SEPARATORS = ",;\t|"
ABOVE = 20
"""Lines in which the header is looked for: spreadsheets write titles and export details above it."""
LONGEST_HEADER = 2**20
"""Most characters of a header. A longer line is a row with a long cell, which each separator would parse again."""
SUM = re.compile(r"(grand )?total|sum|subtotal|summe|gesamt|somme", re.I)
AMOUNT = re.compile(r"[\d.,\s%]*")
FENCE = "`" * 3
SAVE_AS_UTF8 = "save the list as UTF-8; Excel calls that `CSV UTF-8`"
UNDECODED = re.compile("[\udc80-\udcff]")
"""What bytes that are no UTF-8 become while a table is read. They are refused only in the columns that are used."""

Rows = Iterator[tuple[int, Mapping[str, object]]]
Fits = Callable[[Sequence[str]], int]
"""How many wanted columns a line names; 0 if it cannot be the header."""


class Header(NamedTuple):
    """The line of a table that names its columns: its number, the names, the separator, and the encoding of the file."""

    line: int
    names: list[str]
    separator: str
    encoding: str


def read_table(
    path: Path, fits: Fits | None = None, separators: str = "", own: bool = False
) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    """Open a table; see open_list, and find_header for the separators.

    In an `own` list of a user, blanks before a cell do not count, nor does the apostrophe of guard_text. Its columns that
    are not used may be in any encoding that extends ASCII, such as the Windows-1252 in which Excel saves a plain `CSV`.

    Raises:
        VidmemError: no such file, or another encoding.
    """
    header = _own_header(path, fits, separators) if own else find_header(path, fits, separators)
    return header.names, lambda columns: _rows(path, header, columns, own)


def find_header(path: Path, fits: Fits | None = None, separators: str = "") -> Header:
    """Find the line that names the columns: the one of ABOVE lines that fits best, else the first one with text.

    Args:
        path: the table.
        fits: how well names fit; None if nobody knows.
        separators: characters that may part the cells; '' for all SEPARATORS, tabs first in a .tsv file.
    """
    return _find_header(path, fits, separators, "strict")


def _own_header(path: Path, fits: Fits | None, separators: str) -> Header:
    """The header of a user's list. If no line fits, another encoding is the likely reason, and find_header says so."""
    header = _find_header(path, fits, separators, _on_errors(encoding_of(path)))
    return header if fits and fits(header.names) else find_header(path, fits, separators)


def _on_errors(encoding: str) -> str:
    """How to read a user's list. In UTF-16 or UTF-32, bytes that are no text mean damage, which may shift all that follows."""
    return "surrogateescape" if encoding.startswith("utf-8") else "strict"


def _find_header(path: Path, fits: Fits | None, separators: str, errors: str) -> Header:
    csv.field_size_limit(CELL)
    separators = separators or ("\t,;|" if path.suffix.lower() == ".tsv" else SEPARATORS)
    encoding = encoding_of(path)
    with named_errors(path, [1]), open(path, newline="", encoding=encoding, errors=errors) as file:
        lines = [(line, text) for line, text in enumerate(islice(file, ABOVE), 1) if not text.isspace()]
        lines = [(line, text) for line, text in lines if len(text) <= LONGEST_HEADER] or lines[:1]
        found = [Header(line, _cells(text, mark), mark, encoding) for line, text in lines for mark in separators]
    best = max(found, key=lambda header: fits(header.names), default=None) if fits else None
    if fits and best and fits(best.names):
        return best
    return max(found[: len(separators)], key=lambda header: len(header.names), default=Header(1, [], separators[0], encoding))


def _cells(text: str, separator: str) -> list[str]:
    return [name.strip() for name in next(csv.reader([text], delimiter=separator, skipinitialspace=True), [])]


def encoding_of(path: Path) -> str:
    """The codec of a list, from its first bytes. Excel writes its `Unicode Text` in UTF-16.

    Windows-1252 is not guessed, because a wrong guess would change prompts and paths without a word.
    """
    if fault := file_fault(path):
        raise VidmemError("a list", fault.reason, str(path))
    with open(path, "rb") as file:
        return unicode_codec(file.read(4))


def _rows(path: Path, header: Header, columns: Sequence[str], own: bool) -> Rows:
    """Yield the rows below a header, without empty ones and without a last row of totals."""
    places = [(name, header.names.index(name)) for name in columns]
    text_of = unguarded_text if own else str
    width, line, faults, total = len(header.names), [header.line], Faults(), None
    errors = _on_errors(header.encoding) if own else "strict"
    with named_errors(path, line), open(path, newline="", encoding=header.encoding, errors=errors) as file:
        next(islice(file, header.line - 1, None), None)
        reader = csv.reader(file, delimiter=header.separator, strict=True, skipinitialspace=own)
        for cells in reader:
            line[0] = header.line + reader.line_num
            if not any(cells) or not any(map(str.strip, cells)) or cells[0].startswith(FENCE):
                continue
            if len(cells) > width and any(map(str.strip, cells[width:])):
                got = f"more: {header.separator.join(cells[width:])[:80]!r}"
                faults.add(VidmemError(f"{width} cells", got, InFile(path, f"line {line[0]}"), "quote commas"))
                continue
            if own and (undecoded := [name for name, place in places if place < len(cells) and UNDECODED.search(cells[place])]):
                got = f"another encoding in the column {undecoded[0]!a}"
                raise VidmemError("text in UTF-8", got, InFile(path, f"line {line[0]}"), SAVE_AS_UTF8)
            row = line[0], {name: text_of(cells[place]) if place < len(cells) else "" for name, place in places}
            if total:
                yield total
            total = row if is_total(cells) else None
            if not total:
                yield row
    faults.check(path)


def is_total(cells: Sequence[str]) -> bool:
    """Whether a row says `Total` and has only numbers behind it. Only the last row of a table is left out for that."""
    if cells and cells[0][:1].isdecimal():
        return False  # a shortcut for rows that begin with an id: lists have millions
    told = [cell for cell in cells if cell.strip()]
    return len(told) > 1 and bool(SUM.fullmatch(told[0].strip())) and all(map(AMOUNT.fullmatch, told[1:]))


@contextmanager
def named_errors(path: Path, line: list[int]) -> Iterator[None]:
    """Turn errors of the CSV reader into a VidmemError with the file and the last line that was read whole.

    Args:
        line: one element, the number of that line; the caller keeps it up to date.
    """
    try:
        yield
    except UnicodeError as error:
        raise VidmemError("text in UTF-8", str(error), InFile(path, f"line {_undecodable(path)}"), SAVE_AS_UTF8) from error
    except csv.Error as error:
        where = InFile(path, f"after line {line[0]}")
        raise VidmemError("a CSV file", str(error), where, "a quote that is not closed, or text behind it?") from error


def _undecodable(path: Path) -> int:
    """Number of the first line that is not UTF-8, at least 1."""
    with open(path, "rb") as file:
        return next((line for line, text in enumerate(file, 1) if "\ufffd" in text.decode("utf-8", "replace")), 1)
