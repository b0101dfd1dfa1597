"""Save and load the files of the workflow: arrays, tables, JSON and text.

Every writer writes a temporary file in the same folder, calls fsync and renames the file. So a killed job never leaves a
partial file under the final name. Arrays and tables carry checksums, and their readers check them.
"""

from __future__ import annotations

import errno
import gc
import hashlib
import io
import json
import os
import time
from collections.abc import Callable, Iterable, Iterator, Sequence, Set
from contextlib import contextmanager, suppress
from functools import lru_cache
from itertools import chain
from pathlib import Path
from types import TracebackType
from typing import TYPE_CHECKING, Any, BinaryIO

import numpy as np

from ..errors import VidmemError
from .checksums import (
    TABLE_KEYS,
    CheckedFile,
    append_checksums,
    check_table,
    damaged,
    sign_table,
    sign_table_file,
)
from .formats import FORMATS, NUMBER, check_format, kind_of_table
from .formula_text import guard_text, unguarded_text
from .machine.faults import raise_if_machine_fault
from .machine.file_locks import lock_file, released_path
from .machine.system import WINDOWS

if TYPE_CHECKING:  # pandas takes longer to import than some jobs to run
    import pandas as pd


NO_ROOM = {errno.ENOSPC, errno.EDQUOT, errno.EFBIG}
NOT_ALLOWED = {errno.EROFS, errno.EACCES, errno.EPERM}
MAX_NAME_BYTES = 250
"""A longer name leaves no room for the five characters that its temporary file adds."""
SMALL_TABLE_BYTES = 32_000
"""A process remembers the last tables up to this size by their content. A report loads the same clip tables many times."""
CSV_PART_ROWS = 50_000
"""Rows of a CSV file that are in memory together while it is filtered."""
_JOB = {"recipe": ""}


def write_as(recipe: str) -> None:
    """Set the recipe (digest of the job's parameters) that all arrays and tables of this process will state."""
    _JOB["recipe"] = recipe


@contextmanager
def writing(path: Path | str) -> Iterator[BinaryIO]:
    """Open a file for reading and writing that gets its final name only if the block ends without an error.

    Args:
        path: final name. Missing parent folders are made.

    Raises:
        VidmemError: there is no room, no permission to write there, or another process writes this file.
    """
    path = Path(path)
    name = os.fsencode(path.name)
    temporary = path.with_name(f".{path.name if len(name) <= MAX_NAME_BYTES else hashlib.sha256(name).hexdigest()}.tmp")
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        with _claim(temporary) as file:
            try:
                yield file
                file.flush()
                os.fsync(file.fileno())
                _replace(released_path(file, temporary), path)
            except BaseException:
                released_path(file, temporary).unlink(missing_ok=True)
                raise
    except OSError as error:
        if error.filename is None or Path(error.filename) in (temporary, *path.parents):
            raise named_error(error, path) from error
        raise


def _replace(temporary: Path, path: Path) -> None:
    """Rename a file. Windows refuses while a virus scanner reads it, or while an array that nobody needs maps the old one."""
    for _ in range(20 * WINDOWS):
        with suppress(PermissionError):
            return os.replace(temporary, path)
        gc.collect()
        time.sleep(0.25)
    os.replace(temporary, path)


def _claim(temporary: Path) -> BinaryIO:
    """Open a temporary file, lock it, and empty it: a killed writer may have left something in it."""
    try:
        file, _ = lock_file(temporary)
    except BlockingIOError as error:
        hint = "two runs in one folder? wait for the other, or end it"
        raise VidmemError("to be the only writer of a file", "another process", str(temporary), hint) from error
    file.truncate(0)
    return file


def named_error(error: OSError, path: Path) -> Exception:
    """Error of the operating system as a VidmemError that names the file, if the user can act on it."""
    again = "then run again: it goes on from the files that are whole"
    if error.errno in NO_ROOM:
        return VidmemError("room for a file", error.strerror, str(path), f"make room, {again}")
    if error.errno in NOT_ALLOWED:
        return VidmemError("a folder that can be written", error.strerror, str(path), f"make it writable, {again}")
    return error


def write_atomic(path: Path | str, write: Callable[[BinaryIO], Any]) -> None:
    """Write a file whole or not at all.

    Args:
        path: final name. Missing parent folders are made.
        write: function that writes the content into a binary file, open for reading and writing.
    """
    with writing(path) as file:
        write(file)


def save_checked(path: Path | str, write: Callable[[BinaryIO], Any]) -> None:
    """Write a file whole or not at all, with a footer of checksums. Readers of its format must ignore bytes behind the end."""
    with writing(path) as file:
        write(file)
        append_checksums(file, _JOB["recipe"])


def vouch_for(path: Path | str) -> None:
    """Append a footer of checksums to a file that another library has written and that no other job reads yet."""
    with open(path, "r+b") as file:
        append_checksums(file, _JOB["recipe"])
        file.flush()
        os.fsync(file.fileno())


def save_array(path: Path | str, array: np.ndarray) -> None:
    """Save one array as .npy (memory-mappable, no pickle) with checksums."""
    save_checked(path, lambda file: np.save(file, np.ascontiguousarray(array), allow_pickle=False))


class CheckedArray:
    """A .npy array, mapped read-only. Rows are checked against their checksums when they are first read.

    Args:
        path: file that save_array or ArrayWriter wrote.

    Attributes:
        array: the mapped array, unchecked.
        shape, dtype: shape and type of the array.

    Raises:
        VidmemError: the file is truncated or damaged, holds objects, is no .npy file or carries no checksums.
    """

    def __init__(self, path: Path | str):
        self._file = CheckedFile(path)
        self._file.check(0, 1)  # the header decides how the rest is read
        try:
            self.array = np.load(path, mmap_mode="r", allow_pickle=False)
        except (ValueError, EOFError, OSError) as error:
            raise_if_machine_fault(error)
            raise damaged(path, "a whole .npy array", error) from error
        self.shape, self.dtype = self.array.shape, self.array.dtype
        self._start = self._file.footer.length - self.array.nbytes
        if self.array.size and self.array.flags.c_contiguous:  # two maps of one file would count twice as the job's memory
            self.array = self._file.content[self._start :].view(self.dtype).reshape(self.shape)

    def __len__(self) -> int:
        return len(self.array)

    def __getitem__(self, rows: slice | np.ndarray) -> np.ndarray:
        """Checked rows [n, ...]: mapped for a slice, copied for an array of row numbers."""
        if isinstance(rows, np.ndarray):
            return self._chosen(rows)
        first, last, step = rows.indices(len(self))
        if step != 1:
            raise VidmemError("rows one after another", rows, "CheckedArray")
        width = self.array.nbytes // max(1, len(self))
        if last > first:
            self._file.check(self._start + first * width, self._start + last * width)
        return self.array[rows]

    def _chosen(self, rows: np.ndarray) -> np.ndarray:
        width, block = self.array.nbytes // max(1, len(self)), self._file.footer.block
        first = self._start + np.asarray(rows, np.int64) * width
        for number in np.unique(np.concatenate([first // block, (first + width - 1) // block])):
            self._file.check(int(number) * block, int(number) * block + 1)
        return self.array[rows]


def load_array(path: Path | str, verify: bool = True) -> np.ndarray:
    """Map a .npy array read-only.

    Args:
        verify: read and check the whole file now; otherwise only its length and header are checked.

    Raises:
        VidmemError: see CheckedArray.
    """
    checked = CheckedArray(path)
    return checked[:] if verify else checked.array


class ArrayWriter:
    """Writes a .npy array of unknown length part by part, so that a shard need not fit in memory.

    Use it as a context manager; the file gets its final name only if the block ends without an error.

    Args:
        path: final name.
        tail: shape of one row.
        dtype: type of the array's elements.
    """

    def __init__(self, path: Path | str, tail: tuple[int, ...], dtype: str):
        self.path, self.tail, self.dtype, self.count = Path(path), tuple(tail), np.dtype(dtype), 0

    def __enter__(self) -> ArrayWriter:
        self._writing = writing(self.path)
        self._file = self._writing.__enter__()
        self._write_header()
        return self

    def append(self, rows: np.ndarray) -> int:
        """Write rows [n, *tail] and return the row number of the first one."""
        if rows.shape[1:] != self.tail:
            raise VidmemError(f"rows of shape {self.tail}", rows.shape[1:], str(self.path))
        self._file.write(np.ascontiguousarray(rows, dtype=self.dtype).tobytes())
        self.count += len(rows)
        return self.count - len(rows)

    def __exit__(
        self, error_type: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> bool | None:
        if error_type is None:
            try:
                self._file.seek(0)
                self._write_header()
                append_checksums(self._file, _JOB["recipe"])
            except OSError as failure:
                return self._writing.__exit__(type(failure), failure, failure.__traceback__)
        return self._writing.__exit__(error_type, error, trace)

    def _write_header(self) -> None:
        """Write the header for the rows so far. NumPy pads it, so its length does not depend on the number of rows."""
        about = {"descr": np.lib.format.dtype_to_descr(self.dtype), "fortran_order": False}
        np.lib.format.write_array_header_1_0(self._file, {**about, "shape": (self.count, *self.tail)})


def save_table(path: Path | str, table: pd.DataFrame) -> None:
    """Save a table as Parquet with its checksum."""
    import pyarrow.parquet as parquet

    memory = io.BytesIO()
    parquet.write_table(_as_stored(path, table), memory)
    content = sign_table(memory.getvalue())
    write_atomic(path, lambda file: file.write(content))


def save_table_parts(path: Path | str, parts: Iterable[pd.DataFrame]) -> None:
    """Save a table that comes in one or more parts with the same types. Memory holds one part at a time."""
    import pyarrow.parquet as parquet

    tables = (_as_stored(path, part) for part in parts)
    first = next(tables)
    if not len(first):  # its columns may have no types
        first = next(filter(len, tables), first)
    with writing(path) as file:
        with parquet.ParquetWriter(file, first.schema) as writer:
            for table in chain([first], filter(len, tables)):
                writer.write_table(table.cast(first.schema))
        sign_table_file(file)


def _as_stored(path: Path | str, table: pd.DataFrame) -> Any:
    """A table of Arrow whose metadata has room for the checksum."""
    import pyarrow as arrow

    columns = arrow.Table.from_pandas(table, preserve_index=False)
    number = {NUMBER: str(FORMATS[kind])} if (kind := kind_of_table(path)) else {}
    noted = number | dict(zip(TABLE_KEYS, (_JOB["recipe"], "0" * 8)))
    return columns.replace_schema_metadata({**(columns.schema.metadata or {}), **noted})


def load_table(path: Path | str, columns: Iterable[str] | None = None) -> pd.DataFrame:
    """Load a Parquet table that save_table wrote: the given columns, or all.

    Raises:
        VidmemError: the file is truncated or damaged, carries no checksum, or is of a later format.
    """
    content = Path(path).read_bytes()
    check_table(path, content)
    if len(content) > SMALL_TABLE_BYTES:
        return _read_columns(path, content, columns)
    return _read_small_table(path, content, None if columns is None else tuple(columns)).copy()


def _read_columns(path: Path | str, content: bytes, columns: Iterable[str] | None) -> pd.DataFrame:
    import pyarrow as arrow
    import pyarrow.parquet as parquet

    file = parquet.ParquetFile(arrow.BufferReader(content))  # pandas would set up a dataset and threads for each small table
    if kind := kind_of_table(path):
        check_format(kind, int((file.schema_arrow.metadata or {}).get(NUMBER, 1)), str(path))
    chosen = None if columns is None else list(columns)
    table = file.read(chosen, use_threads=False).to_pandas(use_threads=False)
    return table if chosen is None else table[chosen]  # Arrow passes over a column that the file lacks


_read_small_table = lru_cache(64)(_read_columns)


def load_tables(paths: Iterable[Path | str], columns: Iterable[str] | None = None) -> pd.DataFrame:
    """Load the shards of one table, with the given columns or all, and stack them in the given order.

    A shard without rows does not change the types of the columns.
    """
    return stacked([load_table(path, columns) for path in paths])


def stacked(tables: Sequence[pd.DataFrame]) -> pd.DataFrame:
    """Stack tables in the given order. Tables without rows do not change the types of the columns."""
    import pandas as pd

    filled = [table for table in tables if len(table)]
    return pd.concat(filled, ignore_index=True) if filled else tables[0]


def save_csv(path: Path | str, table: pd.DataFrame) -> None:
    """Save a table as CSV with numbers of six significant digits, so that files can be compared byte by byte.

    Text that a spreadsheet would compute has an apostrophe before it, see formula_text.guard_text.
    """
    write_atomic(path, lambda file: append_csv(file, table))


def append_csv(file: BinaryIO, table: pd.DataFrame) -> None:
    """Write rows as save_csv does, into an open file. An empty file gets the header first."""
    # The writer quotes a carriage return only if its lines end in one. Outside the quotes they are then taken away.
    guarded = _each_text(table, guard_text)
    parts = guarded.to_csv(index=False, header=not file.tell(), float_format="%.6g", lineterminator="\r\n").split('"')
    text = '"'.join(part if place % 2 else part.replace("\r\n", "\n") for place, part in enumerate(parts))
    file.write(text.encode())


def load_csv(path: Path | str, *, clip_ids: Set[str] | None = None, **options: Any) -> pd.DataFrame:
    """A table of save_csv. Texts stay texts, whatever they say.

    Args:
        clip_ids: keep only the rows with these values of `clip_id`. The file is then read in parts.
        options: see pandas.read_csv.
    """
    import pandas as pd

    options = {"keep_default_na": False} | options
    if clip_ids is None:
        return _each_text(pd.read_csv(path, **options), unguarded_text)
    cells = set(map(guard_text, clip_ids))
    with pd.read_csv(path, chunksize=CSV_PART_ROWS, low_memory=False, **options) as parts:
        kept = [part.take(np.flatnonzero([str(cell) in cells for cell in part["clip_id"].tolist()])) for part in parts]
    return _each_text(stacked(kept), unguarded_text)


def _each_text(table: pd.DataFrame, change: Callable[[str], str]) -> pd.DataFrame:
    changed = {}
    for name, column in table.select_dtypes(exclude=["number", "bool"]).items():
        is_plain = all(isinstance(cell, str) and change(cell) == cell for cell in column.tolist())
        if not is_plain:  # most columns stay as they are, and replacing one takes far longer than this test
            changed[name] = column.map(lambda cell: change(cell) if isinstance(cell, str) else cell)
    return table.assign(**changed)


def save_json(path: Path | str, value: Any) -> None:
    """Save a value as JSON with sorted keys; NaN and infinity raise ValueError."""
    text = json.dumps(value, indent=2, sort_keys=True, allow_nan=False, ensure_ascii=False) + "\n"
    write_atomic(path, lambda file: file.write(text.encode()))


def save_text(path: Path | str, text: str) -> None:
    """Save text in UTF-8."""
    write_atomic(path, lambda file: file.write(text.encode()))
