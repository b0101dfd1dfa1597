"""Read rows of a stored array without keeping it mapped.

A mapped file stays open, and its pages count as the memory of the job. With thousands of shards, both would run out.
"""

from __future__ import annotations

from pathlib import Path

import numpy as np

from .store import CheckedArray


class ArrayRows:
    """A stored array whose file is open only while rows are copied from it. Errors: see CheckedArray."""

    def __init__(self, path: Path | str) -> None:
        self._path = path
        self._length = len(CheckedArray(path))

    def __len__(self) -> int:
        return self._length

    def __getitem__(self, rows: slice | np.ndarray) -> np.ndarray:
        return np.array(CheckedArray(self._path)[rows])
