"""What has computed a table of features, from its first row. The tables of a large corpus have a billion rows together."""

from __future__ import annotations

from pathlib import Path

import pyarrow as arrow
import pyarrow.parquet as parquet

from .._base.machine.faults import suppress_file_faults


def computed_by(table: Path) -> str:
    """The first cell of the column computed_by; '' if the table is empty or cannot be read, or has no such column."""
    with suppress_file_faults(arrow.ArrowException, OSError, KeyError), parquet.ParquetFile(table) as file:
        for rows in file.iter_batches(1, columns=["computed_by"], use_threads=False):
            return str(rows["computed_by"][0])
    return ""
