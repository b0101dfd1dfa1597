"""Lists that were saved as Excel workbooks. No formula is computed, and no macro runs.

pandas.read_excel cannot replace openpyxl here. It gives an empty cell for `#REF!` and for a formula without a saved value.
It also pads all rows to the widest one, so that a file of a few kilobytes can fill the memory.
"""

from __future__ import annotations

import warnings
import zipfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager
from itertools import islice
from pathlib import Path
from typing import Any

from ...errors import VidmemError
from ..machine.faults import raise_if_machine_fault
from ..unpacking import member_blocks
from ..where import InFile
from .delimited import ABOVE, Fits, Rows, is_total

WORKBOOKS = (".xlsx", ".xlsm")
MAX_SHEET_BYTES, MAX_OTHER_BYTES = 10**9, 2 * 10**8
"""Most unpacked bytes of the sheets of a workbook, which are read row by row, and of its other XML, which stays in memory."""


def _check_parts(path: Path) -> None:
    """Raise an error unless openpyxl can unpack the parts of a workbook within the limits. It trusts what they state."""
    with zipfile.ZipFile(path) as archive:
        parts = archive.infolist()
        sheets = sum(part.file_size for part in parts if "/worksheets/" in part.filename)
        # Embedded images are never read, and hardly grow.
        others = sum(max(0, part.file_size - part.compress_size) for part in parts if "/worksheets/" not in part.filename)
        if sheets > MAX_SHEET_BYTES or others > MAX_OTHER_BYTES:
            expected = (
                f"sheets that unpack to {MAX_SHEET_BYTES / 1e6:,.0f} MB at most, and texts to {MAX_OTHER_BYTES / 1e6:,.0f} MB"
            )
            raise VidmemError(expected, f"{sheets / 1e6:,.0f} MB and {others / 1e6:,.0f} MB", str(path), "convert it to CSV")
        for part in parts:
            for _ in member_blocks(archive, part):
                pass


@contextmanager
def open_sheet(path: Path, values: bool = True) -> Iterator[Any]:
    import openpyxl

    try:
        _check_parts(path)
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # on styles and extensions that it does not keep
            with closing(openpyxl.load_workbook(path, read_only=True, data_only=values)) as book:
                for sheet in book.worksheets:
                    sheet.reset_dimensions()  # some programs state too few rows
                yield book
    except VidmemError:
        raise
    except Exception as error:  # the library raises whatever its parsers do
        raise_if_machine_fault(error)
        hint = "save it again, without a password, or convert it to CSV"
        raise VidmemError("a whole workbook", f"{type(error).__name__}: {error}"[:200], str(path), hint) from error


def _texts(cells: Sequence[object]) -> list[str]:
    return ["" if cell is None else str(cell).strip() for cell in cells]


def read_workbook(path: Path, fits: Fits | None = None) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    """Open the sheet that has the wanted columns; see open_list. Without `fits` it is the first that has any cells.

    Raises:
        VidmemError: a damaged file, several such sheets, or a formula whose value was never saved.
    """
    headers = {}
    with open_sheet(path) as book:
        for sheet in (sheet for sheet in book.worksheets if sheet.sheet_state == "visible"):
            lines = enumerate(map(_texts, islice(sheet.iter_rows(values_only=True), ABOVE)), 1)
            if found := [(fits(names) if fits else 0, -line, names) for line, names in lines if any(names)]:
                headers[sheet.title] = max(found, key=lambda header: header[:2])
    fitting = [title for title, header in headers.items() if header[0]]
    if fitting[1:]:
        raise VidmemError("one sheet with these columns", ", ".join(fitting), str(path), "save each sheet as a list of its own")
    if not headers:
        return [], lambda _: iter(())
    title = (fitting or [*headers])[0]
    _, above, names = headers[title]
    return names, lambda columns: _rows(path, title, 1 - above, {name: names.index(name) for name in columns})


def _rows(path: Path, title: str, first: int, places: dict[str, int]) -> Rows:
    """The rows from a line on, without empty ones and without a last row of totals."""
    found, total = [], False
    with open_sheet(path) as book, open_sheet(path, values=False) as written:
        rows = zip(book[title].iter_rows(min_row=first), written[title].iter_rows(min_row=first))
        for line, (cells, formulas) in enumerate(rows, first):
            values = [cell.value for cell in cells]
            for name, place in places.items():
                # The value of a formula that gives an empty text is saved as an empty text.
                unsaved = place < len(values) and formulas[place].data_type == "f" and values[place] is None
                if unsaved and cells[place].data_type == "n":
                    hint = "open the workbook in a spreadsheet and save it"
                    raise VidmemError(f"a value of {name}", "a formula without one", InFile(path, f"line {line}"), hint)
            if any(_texts(values)):
                total = is_total(_texts(values))
                found.append((line, {name: values[place] if place < len(values) else None for name, place in places.items()}))
    yield from found[:-1] if total else found
