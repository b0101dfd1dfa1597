"""Read rows of a stored array without mapping it.

A mapped file stays open, and its pages count as the memory of the job. With thousands of shards, both would run out.
"""

from __future__ import annotations

import threading
import weakref
from contextlib import nullcontext
from pathlib import Path
from typing import BinaryIO

import numpy as np

from .checksums import check_block, read_footer
from .store import CheckedArray


class ArrayRows:
    """A stored array whose rows are checked and copied when they are asked for. Errors: see CheckedArray.

    Args:
        stays_open: whether the file stays open as long as this object lives, as for a scan of all its rows.
    """

    def __init__(self, path: Path | str, stays_open: bool = False) -> None:
        array = CheckedArray(path).array
        self._path = path
        self._shape = array.shape
        self._dtype = array.dtype
        self._footer = read_footer(path)
        self._start = self._footer.length - array.nbytes
        self._row_bytes = array.nbytes // max(1, len(array))
        self._checked: set[int] = set()
        self._lock = threading.Lock()
        self._file = open(path, "rb") if stays_open else None
        if self._file:
            weakref.finalize(self, self._file.close)

    def __len__(self) -> int:
        return self._shape[0]

    def __getitem__(self, rows: slice | np.ndarray) -> np.ndarray:
        if isinstance(rows, np.ndarray) or rows.step:
            return np.array(CheckedArray(self._path)[rows])
        first, last, _ = rows.indices(len(self))
        with self._lock, nullcontext(self._file) if self._file else open(self._path, "rb") as file:
            content = self._read(file, self._start + first * self._row_bytes, max(0, last - first) * self._row_bytes)
        return np.frombuffer(content, self._dtype).reshape(-1, *self._shape[1:])

    def _read(self, file: BinaryIO, begin: int, size: int) -> bytes:
        block = self._footer.block
        for number in range(begin // block, (begin + size - 1) // block + 1):
            if number not in self._checked:
                file.seek(number * block)
                check_block(self._path, self._footer, number, file.read(min(block, self._footer.length - number * block)))
                self._checked.add(number)
        file.seek(begin)
        return file.read(size)
