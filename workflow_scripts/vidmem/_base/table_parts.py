"""Tables that are too large for memory, read and regrouped part by part. Their files are those of store.py."""

from __future__ import annotations

import shutil
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

import numpy as np
import pandas as pd
import pyarrow as arrow
import pyarrow.parquet as parquet

from .checksums import check_table_file
from .store import named_error, stacked

PART_ROWS = 2**17
"""Rows of a table that are in memory at once."""


class StoredParts:
    """A stored table, which yields parts of PART_ROWS rows each time that it is iterated. An empty table is one part.

    Args:
        path: file of save_table_parts or save_table.
        columns: those that are read; None for all.

    Raises:
        VidmemError: the file is truncated or damaged.
    """

    def __init__(self, path: Path | str, columns: Sequence[str] | None = None) -> None:
        check_table_file(path)
        self._path = path
        self._columns = columns
        self.n_rows: int = parquet.read_metadata(path).num_rows

    def __iter__(self) -> Iterator[pd.DataFrame]:
        return (batch.to_pandas(use_threads=False) for batch in self._batches())

    def rows(self, start: int, stop: int) -> pd.DataFrame:
        """The rows from `start` to before `stop`."""
        parts: list[pd.DataFrame] = []
        seen = 0
        for batch in self._batches():
            if not parts or seen + len(batch) > start:
                parts.append(batch[max(start - seen, 0) : stop - seen].to_pandas(use_threads=False))
            seen += len(batch)
            if seen >= stop:
                break
        return stacked(parts)

    def _batches(self) -> Iterator[arrow.RecordBatch | arrow.Table]:
        with parquet.ParquetFile(self._path, pre_buffer=False) as file:
            if self.n_rows:
                yield from file.iter_batches(PART_ROWS, columns=self._columns, use_threads=False)
            else:
                yield file.read(self._columns)


def count_parts(n_rows: int) -> int:
    """Number of parts that a table of so many rows needs, at least one."""
    return max(1, -(-n_rows // PART_ROWS))


def regrouped(parts: Iterable[tuple[pd.DataFrame, np.ndarray]], beside: Path | str) -> Iterator[pd.DataFrame]:
    """Sort rows into buckets on disk, and yield the buckets in ascending order. Without any rows, yield one empty table.

    Args:
        parts: tables, each with the bucket of every row, int [rows].
        beside: the job's output. The buckets lie beside it, because a node's temporary folder may be small or in memory.

    Raises:
        VidmemError: there is no room for the buckets.
    """
    folder = Path(beside).with_name(f".{Path(beside).name}.buckets.tmp")
    shutil.rmtree(folder, ignore_errors=True)  # left by a job that was killed
    filled = set[int]()
    part = pd.DataFrame()
    try:
        for part, buckets in parts:
            table = arrow.Table.from_pandas(part, preserve_index=False).combine_chunks()
            for bucket in np.unique(buckets).tolist():
                _append(folder / str(bucket), table.take(np.flatnonzero(buckets == bucket)))
                filled.add(bucket)
        for bucket in sorted(filled):
            yield _read_appended(folder / str(bucket))
        if not filled:
            yield part
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def _append(path: Path, table: arrow.Table) -> None:
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("ab") as file, arrow.ipc.new_stream(file, table.schema) as stream:
            stream.write_table(table)
    except OSError as error:
        raise named_error(error, path) from error


def _read_appended(path: Path) -> pd.DataFrame:
    content = arrow.BufferReader(path.read_bytes())
    tables = []
    while content.tell() < content.size():
        tables.append(arrow.ipc.open_stream(content).read_all())
    return arrow.concat_tables(tables, promote_options="permissive").combine_chunks().to_pandas(use_threads=False)
