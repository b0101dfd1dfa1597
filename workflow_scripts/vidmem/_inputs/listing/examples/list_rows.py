"""The rows of a list in any format, and the same list with some of its rows. A list in text keeps its bytes.

_base/lists/list_files.py reads the values of known columns. This module knows where each row stands, which a filter needs.
"""

from __future__ import annotations

import csv
import io
import json
import re
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple, Protocol

from ...._base.formula_text import unguarded_text
from ...._base.lists.delimited import ABOVE, CELL, SEPARATORS
from ...._base.lists.list_cells import texts_of_cell
from ...._base.lists.list_columns import find_columns
from ...._base.lists.text_encoding import unicode_codec
from ...._base.lists.workbooks import WORKBOOKS, open_sheet
from ..folders.caption_lists import FILES
from .annotations import COLUMN, DIGEST, digest_of
from .set_files import is_footage

TEXT_ENDINGS = (".csv", ".tsv", ".json", ".jsonl", ".ndjson", ".txt", ".lst", ".list", ".flist")
ENDINGS = (*TEXT_ENDINGS, ".parquet", *WORKBOOKS)
REFERENCES = {"image_id": "images", "video_id": "videos"}
"""Key by which a record of COCO or YouTube-VIS points at another -> the array that has the other."""
BLANKS = re.compile(r"[ \t\r\n]*")
DECODER = json.JSONDecoder()

Row = list[tuple[str, str]]
"""Cells as column and text. A line of a text and the key of a JSON object have the column ''."""


class Rows(Protocol):
    """A list that can be filtered. `lines` has the number that _base/lists/list_files.py gives to each of its `rows`."""

    rows: list[Row]
    lines: list[int]

    def only(self, numbers: Container[int], renamed: Mapping[str, str]) -> bytes:
        """The list with the rows of some numbers, from 0. `renamed` replaces whole cells."""


def cells_of(value: object, column: str = "") -> Row:
    """The texts and numbers in a record at any depth, without arrays of numbers such as polygons. Annotations add a DIGEST.

    >>> cells_of({"image": {"path": "a.png"}, "controls": ["b.png"], "size": [1, 2], "id": 7})
    [('image', 'a.png'), ('controls', 'b.png'), ('id', '7')]
    """
    cells = _plain_cells(value, column)
    is_annotation = COLUMN.fullmatch(column) and not (isinstance(value, str) and is_footage(value))
    if is_annotation and (digest := digest_of(column, value)):
        cells.append((DIGEST, digest))
    return cells


def _plain_cells(value: object, column: str) -> Row:
    if isinstance(value, dict):
        return [cell for key, inner in value.items() for cell in cells_of(inner, column if column and key == "path" else key)]
    if isinstance(value, list):
        return [cell for inner in value if not isinstance(inner, int | float) for cell in _plain_cells(inner, column)]
    return [] if value is None or isinstance(value, bytes) else [(column, str(value).strip())]


class _Span(NamedTuple):
    """Where a row, or one cell of a row, stands in a text."""

    start: int
    end: int
    row: int


class _Entry(NamedTuple):
    """An element of a JSON array, or an entry of an object with its key."""

    key: str
    value: Any
    start: int
    value_start: int
    end: int


class TextRows:
    """A table, JSON, JSON lines, or a text with a file a line.

    Args:
        names_file: whether a text names a file of the set. That tells rows from what stands around them.

    Raises:
        ValueError, csv.Error, RecursionError: the content is not of the format that its ending states.
    """

    def __init__(self, content: bytes, ending: str, names_file: Callable[[str], bool]) -> None:
        self._encoding = unicode_codec(content)
        self._text = content.decode(self._encoding, "surrogateescape")
        self._names_file = names_file
        self._is_json = "json" in ending
        self._runs: list[list[_Span]] = []
        self.rows: list[Row] = []
        self.lines: list[int] = []
        if ending in (".csv", ".tsv"):
            self._read_table()
        elif ending == ".json" and self._is_one_value():
            self._read_json(self._skip(0), "", {})
        else:
            self._read_lines()
        self.lines = self.lines or list(range(1, len(self.rows) + 1))

    def only(self, numbers: Container[int], renamed: Mapping[str, str]) -> bytes:
        """See Rows."""
        pieces = []
        done = 0
        for run in filter(None, self._runs):
            separator = self._text[run[0].end : run[1].start] if len(run) > 1 else ""
            pieces.append(self._text[done : run[0].start])
            pieces.append(separator.join(self._written(span, renamed) for span in run if span.row in numbers))
            done = run[-1].end
        return "".join([*pieces, self._text[done:]]).encode(self._encoding, "surrogateescape")

    def _written(self, span: _Span, renamed: Mapping[str, str]) -> str:
        text = self._text[span.start : span.end]
        old = sorted({cell for _, cell in self.rows[span.row] if cell in renamed}, key=len, reverse=True)
        if not old:
            return text
        if not self._is_json:
            return re.sub("|".join(map(re.escape, old)), lambda found: renamed[found[0]], text)

        def replace(found: re.Match[str]) -> str:
            cell = json.loads(found[0])
            return json.dumps(renamed[cell]) if cell in renamed else found[0]

        return re.sub(r'"(?:[^"\\]|\\.)*"', replace, text)

    def _add(self, start: int, end: int, row: Row) -> None:
        self._runs[-1].append(_Span(start, end, len(self.rows)))
        self.rows.append(row)

    def _read_lines(self) -> None:
        self._runs.append([])
        for found in re.finditer(r"[^\n]*\n|[^\n]+", self._text):
            line = found[0].strip()
            if not line:
                row = []
            elif self._is_json:
                row = cells_of(json.loads(line))
            else:
                row = self._cells_of_line(line)
            self._add(found.start(), found.end(), row)

    def _cells_of_line(self, line: str) -> Row:
        """A line is a file, or begins with one: `cat 1.png 3`, `cat.png#0<tab>a cat`, `cat.png masks/cat.png`."""
        for end in re.finditer(r"\.\w{2,4}(?=[\s,;|#]|$)", line):
            if self._names_file(first := line[: end.end()]) or is_footage(first):
                rest = line[end.end() :].strip(" \t,;|")
                return [("", first), ("label" if rest.isdecimal() else "rest", rest)]
        if self._names_file(line):
            return [("", line)]
        return [("", re.sub(r"\t.*|( +-?\d+)+$", "", line))]

    def _read_table(self) -> None:
        csv.field_size_limit(CELL)
        start = self._text[:CELL].splitlines()[: 2 * ABOVE]

        def fit(separator: str) -> tuple[int, int]:
            lines = [next(csv.reader([line], delimiter=separator, skipinitialspace=True), []) for line in start]
            return sum(self._names_file(cell.strip()) for line in lines for cell in line), len(lines[0]) if lines else 0

        stream = io.StringIO(self._text, newline="")
        records = []
        ends = [0]
        lines = []
        separator = max(SEPARATORS, key=fit)
        reader = csv.reader(stream, delimiter=separator, skipinitialspace=True)
        for cells in reader:
            lines.append(reader.line_num)
            records.append([unguarded_text(cell.strip()) for cell in cells])
            ends.append(stream.tell())
        self._runs.append([])
        for number, row in _below_header(records):
            self._add(ends[number], ends[number + 1], row)
            self.lines.append(lines[number])

    def _skip(self, place: int) -> int:
        found = BLANKS.match(self._text, place)
        return found.end() if found else place

    def _is_one_value(self) -> bool:
        """JSON lines are often saved as .json."""
        value, end = DECODER.raw_decode(self._text, self._skip(0))
        return isinstance(value, dict | list) and self._skip(end) == len(self._text)

    def _entries(self, start: int) -> list[_Entry]:
        """The entries of the array or object at a place of the text, which is valid JSON."""
        entries = []
        place = self._skip(start + 1)
        while self._text[place] not in "]}":
            key = ""
            value_start = place
            if self._text[start] == "{":
                key, end = DECODER.raw_decode(self._text, place)
                value_start = self._skip(self._skip(end) + 1)
            value, end = DECODER.raw_decode(self._text, value_start)
            entries.append(_Entry(key, value, place, value_start, end))
            place = self._skip(end)
            if self._text[place] == ",":
                place = self._skip(place + 1)
        return entries

    def _read_json(self, start: int, column: str, referred: Mapping[tuple[str, str], Row]) -> None:
        entries = self._entries(start)
        if self._text[start] == "{" and _are_columns(entries):
            self._read_columns(entries)
        elif self._text[start] == "[" or self._are_records(entries):
            self._runs.append([])
            for entry in entries:
                row = [("", entry.key)] if entry.key else []
                row += cells_of(entry.value, column or ("value" if entry.key else ""))
                row += [cell for own in row for cell in referred.get(own, ())]
                self._add(entry.start, entry.end, row)
        else:
            referred = _files_by_id(entries)
            for entry in entries:
                if isinstance(entry.value, dict | list):
                    self._read_json(entry.value_start, entry.key, referred)

    def _are_records(self, entries: Sequence[_Entry]) -> bool:
        """Whether the entries of an object stand for files, and are no sections such as `images` and `categories`."""
        count = 0
        for entry in entries:
            values = entry.value.values() if isinstance(entry.value, dict) else ()
            holds_file = any(isinstance(value, str) and is_footage(value) for value in values)
            count += is_footage(entry.key) or self._names_file(entry.key) or holds_file
        has_sections = len(entries) <= ABOVE and any(isinstance(entry.value, dict | list) for entry in entries)
        return 2 * count > len(entries) if has_sections else count > 0

    def _read_columns(self, columns: Sequence[_Entry]) -> None:
        first = len(self.rows)
        self.rows += [[] for _ in columns[0].value]
        for column in columns:
            self._runs.append([])
            for number, entry in enumerate(self._entries(column.value_start), first):
                self._runs[-1].append(_Span(entry.start, entry.end, number))
                self.rows[number] += cells_of(entry.value, column.key)


def _are_columns(entries: Sequence[_Entry]) -> bool:
    """Whether an object is a table by columns, as pandas writes it."""
    if not all(isinstance(entry.value, dict | list) and len(entry.value) == len(entries[0].value) for entry in entries):
        return False
    columns = {entry.key: entry.value for entry in entries}
    for name in find_columns(list(columns), [f"{FILES}|images|videos|files|paths"]).values():
        cells = columns[name].values() if isinstance(columns[name], dict) else columns[name]
        return all(isinstance(cell, str) for cell in cells)
    return False


def _files_by_id(sections: Sequence[_Entry]) -> dict[tuple[str, str], Row]:
    """A cell such as (image_id, 7) -> the cells that name the files of that image."""
    arrays = {section.key: section.value for section in sections if isinstance(section.value, list)}
    found = {}
    for key, array in REFERENCES.items():
        for record in arrays.get(array, ()):
            if isinstance(record, dict) and "id" in record:
                found[key, str(record["id"])] = [cell for cell in cells_of(record) if is_footage(cell[1])]
    return found


def _below_header(records: Sequence[Sequence[str]]) -> Iterator[tuple[int, Row]]:
    """The rows of a table with their numbers. Titles may stand above its header, and it may have none."""
    top = records[:ABOVE]
    first = next((number for number, cells in enumerate(top) if any(map(is_footage, cells))), None)
    headers = (number for number, cells in enumerate(top[:first]) if find_columns(cells, [FILES]))
    header = next(headers, 0 if first is None else first - 1)
    names = records[header] if records and header >= 0 else []
    for number in range(header + 1, len(records)):
        row = []
        for place, cell in enumerate(records[number]):
            row += cells_of(texts_of_cell(cell), names[place] or "unnamed" if place < len(names) else "")
        yield number, row


class ParquetRows:
    """A Parquet file that names files. It keeps its schema, with the features that `datasets` stores there."""

    def __init__(self, content: bytes) -> None:
        import pyarrow.parquet

        self._table = pyarrow.parquet.ParquetFile(io.BytesIO(content)).read()
        self.rows = [cells_of(row) for batch in self._table.to_batches(2**10) for row in batch.to_pylist()]
        self.lines = list(range(1, len(self.rows) + 1))

    def only(self, numbers: Container[int], renamed: Mapping[str, str]) -> bytes:
        """See Rows."""
        import pyarrow.parquet

        table = self._table.filter(pyarrow.array([number in numbers for number in range(len(self.rows))], pyarrow.bool_()))
        for place, field in enumerate(table.schema) if renamed else ():
            if field.type in (pyarrow.string(), pyarrow.large_string()):
                cells = [renamed.get(cell, cell) for cell in table.column(place).to_pylist()]
                table = table.set_column(place, field, pyarrow.array(cells, field.type))
        buffer = io.BytesIO()
        pyarrow.parquet.write_table(table, buffer)
        return buffer.getvalue()


class WorkbookRows:
    """An Excel workbook. It keeps its sheets and values; formulas would point at other rows. Raises VidmemError if damaged."""

    def __init__(self, path: Path) -> None:
        with open_sheet(path) as book:
            self._sheets = {sheet.title: list(sheet.iter_rows(values_only=True)) for sheet in book.worksheets}
            self._states = {sheet.title: sheet.sheet_state for sheet in book.worksheets}
        self._numbers: dict[tuple[str, int], int] = {}
        self.rows: list[Row] = []
        for title, lines in self._sheets.items():
            texts = [["" if cell is None else str(cell).strip() for cell in line] for line in lines]
            for line, row in _below_header(texts):
                self._numbers[title, line] = len(self.rows)
                self.rows.append(row)
        self.lines = [line + 1 for _, line in self._numbers]

    def only(self, numbers: Container[int], renamed: Mapping[str, str]) -> bytes:
        """See Rows."""
        import openpyxl

        book = openpyxl.Workbook()
        book.remove(book.active)
        for title, lines in self._sheets.items():
            sheet = book.create_sheet(title)
            sheet.sheet_state = self._states[title]
            for line, cells in enumerate(lines):
                if (title, line) not in self._numbers or self._numbers[title, line] in numbers:
                    sheet.append([renamed.get(cell, cell) for cell in cells])
            for cell in (cell for cells in sheet.iter_rows() for cell in cells if cell.data_type == "f"):
                cell.data_type = "s"  # a caption that begins with = stays text
        buffer = io.BytesIO()
        book.save(buffer)
        return buffer.getvalue()
