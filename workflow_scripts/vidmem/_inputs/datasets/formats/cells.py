"""The cells of Parquet files that hold the bytes of images and videos: which they are, and their content.

Standard library only, until a Parquet file is opened.
"""

from __future__ import annotations

import os
import re
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import lru_cache
from itertools import accumulate, islice
from pathlib import Path
from typing import Any

from ...._base.machine.faults import raise_if_machine_fault
from ....errors import ClipError
from ...video.files import LOADING, check_file, state_of
from ...video.headers import is_animated

PARQUET = ".parquet"
PICTURE_COLUMNS = ("image", "img", "jpg", "png", "webp", "video", "mp4")
"""Columns that count by their names, even if their first cells are damaged."""
IMAGE_START = re.compile(
    rb"\xff\xd8\xff|\x89PNG|RIFF....WEBP|BM....\0\0\0\0|II\*\0|MM\0\*|....jP  |P[56]\s\d|....ftyp(avif|hei[cx]|mif1)", re.S
)
VIDEO_START = re.compile(rb"GIF8|RIFF....AVI |....ftyp(?!M4[AB])|\x1a\x45\xdf\xa3|FLV\x01|\0\0\x01\xba", re.S)
SOUND_COLUMN = re.compile("audio|sound|speech", re.I)
"""Sound may be stored in the containers of videos."""
ROWS_AT_ONCE = 16
"""Rows that a listing holds in memory. So many cells also tell what their column holds."""
KEPT_BYTES = 300_000_000
"""Row groups that stay in memory, so that comparing the rows of two groups does not read both again and again."""

Address = Sequence[str | int]
"""A column, and then the fields and list indices that lead to one file within a cell."""
_kept: dict[tuple, Any] = {}


@contextmanager
def open_table(path: Path) -> Iterator[Any]:
    """A pyarrow ParquetFile. Raises ClipError if it is missing or damaged, also within the block."""
    import pyarrow.parquet

    check_file(path)
    try:
        with open(path, "rb") as file:
            yield pyarrow.parquet.ParquetFile(file)
    except (pyarrow.ArrowException, OSError, UnicodeDecodeError) as error:
        raise_if_machine_fault(error)
        raise ClipError("undecodable", "a damaged Parquet file: fetch or copy it again") from error


def values_of(table: Any, column: str) -> Iterator[Any]:
    """The cells of a column of an open table, without holding all of them in memory."""
    for group in range(table.num_row_groups):
        for batch in table.iter_batches(ROWS_AT_ONCE, row_groups=[group], columns=[column], use_threads=False):
            yield from batch.column(column).to_pylist()


def files_in(value: Any, address: Address = ()) -> Iterator[tuple[Address, bytes]]:
    """The files in a cell, with their addresses. A file of which the cell has only the path is empty.

    >>> [*files_in([{"bytes": b"a", "path": None}, None, b"b"], ["views"])]
    [(['views', 0], b'a'), (['views', 2], b'b')]
    """
    if isinstance(value, bytes):
        yield address, value
    elif isinstance(value, dict) and isinstance(value.get("bytes", 0), bytes | None):
        if value["bytes"] or value.get("path"):
            yield address, value["bytes"] or b""
    elif isinstance(value, dict | list):
        for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
            yield from files_in(inner, [*address, key])


def media_columns(path: Path) -> dict[str, bool]:
    """Column with images or videos -> whether it has videos, by its first files. Raises ClipError; see open_table."""
    found = {}
    with open_table(path) as table:
        for field in table.schema_arrow:
            if not re.search(r"binary\b(?!:)|binary_view", str(field.type)) or SOUND_COLUMN.search(field.name):
                continue
            files = (content for value in values_of(table, field.name) for _, content in files_in(value) if content)
            first = [*islice(files, ROWS_AT_ONCE)]
            if any(map(_is_video, first)):
                found[field.name] = True
            elif any(map(IMAGE_START.match, first)):
                found[field.name] = False
            elif field.name in PICTURE_COLUMNS:
                found[field.name] = field.name in ("video", "mp4")
    return found


def _is_video(content: bytes) -> bool:
    return is_animated(content) if IMAGE_START.match(content) else bool(VIDEO_START.match(content))


def holds_media(path: Path) -> bool:
    """Whether a file is a Parquet file with images or videos in it, and no list of files."""
    return path.suffix.lower() == PARQUET and os.path.isfile(path) and _holds_media(path.absolute(), state_of(path))


@lru_cache(maxsize=64)
def _holds_media(path: Path, state: tuple[int, ...]) -> bool:
    with suppress(ClipError), open_table(path) as table:  # the reader of lists says what is wrong with it
        if not media_columns(path):
            return False
        # A list of files may have thumbnails of them.
        texts = [field.name for field in table.schema_arrow if str(field.type).endswith("string")]
        return not any(os.path.isfile(path.parent / (next(values_of(table, name), "") or "")) for name in texts)
    return False


def cell_bytes(path: Path, row: int, address: Address) -> bytes:
    """The content of the file at an address of a row, which is counted from 0.

    Raises:
        ClipError: the table is missing or damaged, it has no such row, or the cell has no bytes.
    """
    check_file(path)
    state = state_of(path)
    starts = _group_starts(path.absolute(), state)
    if not 0 <= row < starts[-1]:
        raise ClipError("missing", "no such row")
    group = bisect_right(starts, row) - 1
    value = _cells(path.absolute(), state, group, str(address[0]))[row - starts[group]].as_py()
    for found, content in files_in(value, address[:1]):
        if content and [*found] == [*address]:
            return content
    raise ClipError("missing", "the row has no bytes")


@lru_cache(maxsize=64)
def _group_starts(path: Path, state: tuple[int, ...]) -> list[int]:
    """The first row of each row group, and then the number of rows."""
    with open_table(path) as table:
        return [0, *accumulate(table.metadata.row_group(group).num_rows for group in range(table.num_row_groups))]


def _cells(path: Path, state: tuple[int, ...], group: int, column: str) -> Any:
    """A column of a row group as an Arrow array. The latest arrays stay in memory."""
    key = path, state, group, column
    with LOADING:
        if key not in _kept:
            size = sum(cells.get_total_buffer_size() for cells in _kept.values())
            while size > KEPT_BYTES:
                size -= _kept.pop(next(iter(_kept))).get_total_buffer_size()
            with open_table(path) as table:
                if column not in table.schema_arrow.names:
                    raise ClipError("missing", "no such column")
                _kept[key] = table.read_row_group(group, columns=[column], use_threads=False).column(column)
        _kept[key] = _kept.pop(key)
        return _kept[key]
