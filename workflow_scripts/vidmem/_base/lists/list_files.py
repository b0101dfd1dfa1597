"""One reader for every list of a user or a publisher: clips, prompts and labels, in any of READERS.

No cell is shifted, swallowed or lost. What is clear is read, however it is written; all that is not is told in one message.
Pickles are refused, because reading a pickle runs its code. Standard library only, except for Parquet and workbooks.

Special cases:
    * JSON Lines end in `.jsonl` or `.ndjson`. The cells of a text table may be separated by commas, semicolons, tabs or `|`.
    * A list is in UTF-8, UTF-16 or UTF-32. Columns that are not used may have another encoding, such as Windows-1252.
    * The header is the first of 20 lines that has the columns. Case, spaces and `_` in their names are ignored.
    * If a list lacks the usual names of the file and the text, those of trainers and papers work, such as `video_path`,
      `media_path`, `cap`, `sentence` or `prompt_en`.
    * Empty rows and a final row of totals are skipped. A cell with `NA`, `NaN`, `null` or `None` counts as empty.
    * A whole number may be written as `64.0`, a fraction as `0,5`, and a path with backslashes.
    * If a clip has several captions, the first is used, and the clip's reason gives their number. Published lists keep their
      captions verbatim, including surrounding spaces.
    * An apostrophe before a leading `=` is the escape of a spreadsheet. vidmem's own CSV tables put it before `=`, `+`, `-`
      and `@`.
    * In a workbook, one visible sheet must have the columns. A formula is read by its saved value.
    * A list is refused if a cell or a line has over 16 million characters, or if it is a JSON array of over 128 MiB. JSON
      Lines may be larger.
    * A caption in a file of its own is ignored if that file is larger than 1 MiB.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from ...errors import VidmemError
from ..file_faults import file_fault
from ..machine.faults import raise_if_machine_fault
from ..where import InFile
from .delimited import CELL, Fits, Rows, encoding_of, find_header, named_errors, read_table
from .list_cells import caption_text, cell_text, own_text
from .list_columns import absent_columns, count_columns, find_columns, header_hint, misspelt_columns, widened_columns
from .list_faults import each_made
from .workbooks import WORKBOOKS, read_workbook

__all__ = ["CELL", "cell_text", "each_made", "own_text"]

BOOKS = (".xls", ".xlsx", ".xlsm", ".ods", ".numbers")
PICKLES = (".pkl", ".pickle", ".pt", ".pth", ".ckpt", ".bin", ".joblib", ".dill", ".npy", ".npz")
ARRAY = 2**27
"""Most bytes of a JSON array, which lies in memory as a whole."""
CAPTIONS = ("caption", "prompt")
"""Columns of own lists of which a cell may hold several texts."""
OBJECTS = (".jsonl", ".ndjson", ".json", ".parquet")
"""Lists whose cells have types. Any other own list is a table in text."""
Reader = Callable[[Path, Fits | None], tuple[list[str], Callable[[Sequence[str]], Rows]]]


def read_header(path: Path | str, delimiter: str = "") -> list[str]:
    """Names of the columns of a table in text; [] for an empty file.

    Raises:
        VidmemError: no such file, or another encoding.
    """
    return find_header(Path(path), separators=delimiter).names


def read_list(
    path: Path | str, required: Sequence[str], optional: Sequence[str] = (), delimiter: str = ""
) -> Iterator[tuple[int, dict[str, str]]]:
    """Rows of a user's own list with their line numbers, as text.

    Args:
        path: a list of any format of READERS; another ending stands for CSV.
        required, optional: columns as in choose_columns. Further columns are left alone.
        delimiter: character between the cells; '' to find it.

    Returns:
        For each row every known column; an absent one is ''. If a caption is the first of several, `noticed` says so.

    Raises:
        VidmemError: no such file, another encoding, or absent or misspelt columns. At the end: all rows that cannot be read.
    """
    path, known = Path(path), [*required, *optional]
    names, rows = open_list(path, lambda names: count_columns(names, required, optional), own_reader(path, delimiter))
    usual, known = known, widened_columns(names, known)
    columns = find_columns(names, known)
    twice = len(columns) < sum(map(names.count, columns.values()))
    if twice or absent_columns(names, known[: len(required)]) or misspelt_columns(names, columns, usual):
        told = [column.split("|")[0] for column in known]
        expected = f"columns {', '.join(told[: len(required)])}"
        expected += f" and some of {', '.join(told[len(required) :])}" if optional else ""
        raise VidmemError(expected, names or "an empty file", str(path), header_hint(names, told))
    empty = dict.fromkeys((column.split("|")[0] for column in known), "")
    spelt = {name: [other for other in names if find_columns([other], [choice])] for choice in known
             for name in [choice.split("|")[0]] if name in columns}  # fmt: skip
    wanted = list(dict.fromkeys(other for others in spelt.values() for other in others))
    made = each_made(rows(wanted), lambda row: _own_row(row, spelt, path), path)
    yield from ((line, empty | row) for line, row in made if any(row.values()))


def own_reader(path: Path, delimiter: str = "") -> Reader | None:
    """Reader of a user's own list, for open_list: None for a list whose cells have types."""
    if path.suffix.lower() in WORKBOOKS:
        return read_workbook
    return None if path.suffix.lower() in OBJECTS and not delimiter else partial(read_table, separators=delimiter, own=True)


def _own_row(
    row: tuple[int, Mapping[str, object]], columns: Mapping[str, Sequence[str]], path: Path
) -> tuple[int, dict[str, str]]:
    """Cells of a row by the first name of their columns. Objects may each spell a column in another way."""
    line, cells = row
    where, noticed, found = InFile(path, f"line {line}"), "", {}
    for name, spellings in columns.items():
        value = next((cells[one] for one in spellings if cells.get(one) not in (None, "")), None)
        if name in CAPTIONS:
            value, noticed = caption_text(value, where)
        found[name] = own_text(cell_text(value, where), composed=name != "path")
    return line, found | ({"noticed": noticed} if noticed else {})


def open_list(
    path: Path | str, fits: Fits | None = None, reader: Reader | None = None
) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    """Open a list of any supported format.

    Args:
        path: .csv, .tsv, .jsonl, .ndjson, .json, .parquet, .xlsx or .txt. A .txt file has one column, prompt, with one a line.
        fits: whether names can be those of the columns. A table in text may have other lines above its header.
        reader: what reads the list; None for the reader of its ending.

    Returns:
        Names of the columns, and a function that reads the rows one by one. It takes the wanted columns and gives an iterator
        over (line number, row). A row may hold further columns.

    Raises:
        VidmemError: a pickle, another format, no such file, or a line that cannot be read.
    """
    path = Path(path)
    suffix = path.suffix.lower()
    if suffix in PICKLES:
        hint = "reading it would run code of its author; write it as CSV, JSONL or Parquet where you trust it"
        raise VidmemError("a list that is no pickle", path.name, str(path), hint)
    if (suffix not in READERS and not reader) or (suffix in BOOKS and suffix not in WORKBOOKS):
        hint = "convert it: a spreadsheet saves as .xlsx or `CSV UTF-8`" if suffix in BOOKS else "unpack or convert it"
        raise VidmemError(f"a list in {', '.join(READERS)}", path.name, str(path), hint)
    if fault := file_fault(path):
        raise VidmemError("a list", fault.reason, str(path))
    return (reader or READERS[suffix])(path, fits)


def _lines(path: Path) -> Iterator[tuple[int, str]]:
    """Lines of a text file with their numbers, without the line breaks."""
    with named_errors(path, line := [0]), open(path, encoding=encoding_of(path)) as file:
        while text := file.readline(CELL + 1):
            line[0] += 1
            if len(text) > CELL:
                raise VidmemError(f"lines of at most {CELL:,} characters", "a longer one", InFile(path, f"line {line[0]}"))
            yield line[0], text.removesuffix("\n")


def _read_text(path: Path, fits: Fits | None = None) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    return ["prompt"], lambda _: ((line, {"prompt": text}) for line, text in _lines(path))


def _once(pairs: list[tuple[str, object]]) -> dict[str, object]:
    if len(dict(pairs)) < len(pairs):
        raise ValueError(f"a key twice: {[key for key, _ in pairs]}")
    return dict(pairs)


def _object(path: Path, line: int, text: str) -> dict[str, object]:
    try:
        value = json.loads(text, object_pairs_hook=_once)
    except (ValueError, RecursionError) as error:
        raise VidmemError("a JSON object a line", str(error)[:200], InFile(path, f"line {line}")) from error
    if not isinstance(value, dict):
        raise VidmemError("a JSON object a line", type(value).__name__, InFile(path, f"line {line}"))
    return value


def _objects(path: Path) -> Rows:
    written = ((line, text) for line, text in _lines(path) if text.strip())
    return each_made(written, lambda row: (row[0], _object(path, *row)), path)


def _read_jsonl(path: Path, fits: Fits | None = None) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    """Read the file twice, first for its keys and then for its rows, so that a long list never lies in memory as a whole."""
    names = dict.fromkeys(key for _, row in _objects(path) for key in row)
    return list(names), lambda _: _objects(path)


def _read_json(path: Path, fits: Fits | None = None) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    """Read an array of objects, whose number stands for the line; or an object a line."""
    with named_errors(path, [0]), open(path, encoding=encoding_of(path)) as file:
        if not file.read(2**10).lstrip().startswith("["):
            return _read_jsonl(path)
        if path.stat().st_size > ARRAY:
            raise VidmemError(f"an array of at most {ARRAY:,} bytes", "a larger file", str(path), "write it as JSON lines")
        file.seek(0)
        try:
            rows = json.load(file, object_pairs_hook=_once)
        except (ValueError, RecursionError) as error:
            raise VidmemError("an array of JSON objects", str(error)[:200], str(path)) from error
    if strange := [type(row).__name__ for row in rows if not isinstance(row, dict)]:
        raise VidmemError("an array of JSON objects", strange[0], str(path))
    return list(dict.fromkeys(key for row in rows for key in row)), lambda _: enumerate(rows, 1)


def _read_parquet(path: Path, fits: Fits | None = None) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    import pyarrow
    import pyarrow.parquet

    @contextmanager
    def named() -> Iterator[None]:
        try:
            yield
        except (pyarrow.ArrowException, OSError, UnicodeDecodeError) as error:
            raise_if_machine_fault(error)
            raise VidmemError("a whole Parquet file", str(error)[:200], str(path), "fetch or copy it again") from error

    with named():
        file = pyarrow.parquet.ParquetFile(path)

    def rows(columns: Sequence[str]) -> Rows:
        with named():
            batches = file.iter_batches(columns=list(columns))
            yield from enumerate((row for batch in batches for row in batch.to_pylist()), 1)

    return file.schema_arrow.names, rows


READERS: dict[str, Reader] = {
    ".csv": read_table,
    ".tsv": read_table,
    ".jsonl": _read_jsonl,
    ".ndjson": _read_jsonl,
    ".parquet": _read_parquet,
    ".json": _read_json,
    ".txt": _read_text,
    **dict.fromkeys(WORKBOOKS, read_workbook),
}
