"""Millions of strings or short rows in a fraction of the memory that Python's objects take. Standard library only."""

from __future__ import annotations

import heapq
import io
import json
import zlib
from array import array
from collections.abc import Iterable, Iterator
from itertools import pairwise
from typing import IO, Any

RUN_ITEMS = 32_768
"""Items that are sorted as Python objects. Fewer than that are never compressed."""
BLOCK_ITEMS = 128
"""Items that are compressed together. The merge holds one unpacked block of each run."""


class PackedSort:
    """A merge sort whose runs are compressed. It can be iterated more than once.

    Args:
        items: strings, or lists of what JSON can hold.
        scratch: a file for the runs, open for reading and writing. Without one, they stay in memory.

    >>> list(PackedSort([["b", 1], ["a", 2.5]]))
    [['a', 2.5], ['b', 1]]
    """

    def __init__(self, items: Iterable[Any] = (), scratch: IO[bytes] | None = None) -> None:
        self._blocks = io.BytesIO() if scratch is None else scratch
        self._runs: list[list[int]] = []
        self._unpacked: list[Any] = []
        self._count = 0
        self.extend(items)

    def extend(self, items: Iterable[Any]) -> None:
        """Add items in any order."""
        for item in items:
            self._unpacked.append(item)
            self._count += 1
            if len(self._unpacked) == RUN_ITEMS:
                self._runs.append(self._pack(sorted(self._unpacked)))
                self._unpacked = []

    def __len__(self) -> int:
        return self._count

    def __iter__(self) -> Iterator[Any]:
        return iter(heapq.merge(*map(self._unpack, self._runs), sorted(self._unpacked)))

    def _pack(self, items: list[Any]) -> list[int]:
        """Store a run. Return where each of its blocks begins, and where the last one ends."""
        offsets = [self._blocks.seek(0, io.SEEK_END)]
        for first in range(0, len(items), BLOCK_ITEMS):
            self._blocks.write(zlib.compress(json.dumps(items[first : first + BLOCK_ITEMS]).encode(), 1))
            offsets.append(self._blocks.tell())
        return offsets

    def _unpack(self, offsets: list[int]) -> Iterator[Any]:
        for first, end in pairwise(offsets):
            self._blocks.seek(first)
            yield from json.loads(zlib.decompress(self._blocks.read(end - first)))


class Texts:
    """A growing list of strings in the layout of Arrow. Each takes its UTF-8 and eight bytes.

    Attributes:
        content: all strings, one after another.
        offsets: where each begins in it, and where the last one ends.
    """

    def __init__(self, texts: Iterable[str] = ()) -> None:
        self.content = bytearray()
        self.offsets = array("q", [0])
        self.extend(texts)

    def extend(self, texts: Iterable[str]) -> None:
        """Append strings."""
        for text in texts:
            self.content += text.encode()
            self.offsets.append(len(self.content))

    def __len__(self) -> int:
        return len(self.offsets) - 1

    def __getitem__(self, place: int) -> str:
        return self.content[self.offsets[place] : self.offsets[place + 1]].decode()

    def __iter__(self) -> Iterator[str]:
        return (self.content[first:end].decode() for first, end in pairwise(self.offsets))
