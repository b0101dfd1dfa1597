"""Notice while a loader is read that it will not end. Nothing proves that, so a finite stream is given much room.

A long shuffled stream is refused, too. By their hashes, its items look like those of an endless one that changes only some.
"""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Callable
from pathlib import Path

from ..errors import VidmemError
from .array_files import needing_room
from .loader_parts import FILES_HINT
from .loaders import Reading

PATIENCE = 5000
"""Items that any stream may give."""
MOST_PASSES = 20
"""Beyond these, a stream is endless if nothing new comes any more, and its items have come so often on average."""
TRUSTED_LENGTH = 100_000
"""A longer data set that only repeats itself has a length that stands for 'endless'."""
LEAST_ROOM = 2**30
"""Bytes that a stream may always take. Beyond them it gets half of the room that TMPDIR had."""


class StreamItems:
    """The files of the items that a loader has given so far. A repeated item takes no room until the loader has ended.

    Args:
        folder: where items in memory are stored. It has the name of the argument.
        is_random: whether the stream gives other items at each pass, so that it would never repeat itself. It is asked once.

    Attributes:
        distinct: identity -> the first file that has it.
    """

    def __init__(self, reading: Reading, folder: Path, is_random: Callable[[StreamItems], bool]) -> None:
        self._reading = reading
        self._folder = folder
        self._is_random = is_random
        self.distinct: dict[bytes | Path, Path] = {}
        self._repeats: list[tuple[Path, Path]] = []
        self._count = 0
        self._count_at_last_new = 0
        self._room = max(LEAST_ROOM, shutil.disk_usage(folder).free // 2)

    def add(self, file: Path) -> None:
        """Take the file of the next item. Raises VidmemError if the stream seems endless."""
        is_stored = file.parent == self._folder
        identity = identity_of(file, self._folder)
        self._count += 1
        if identity not in self.distinct:
            self.distinct[identity] = file
            self._count_at_last_new = self._count
            self._room -= file.stat().st_size if is_stored else 0
        elif is_stored:
            file.unlink()
            self._repeats.append((self.distinct[identity], file))
        if sign := self._sign_of_no_end(is_stored):
            hint = FILES_HINT if self._reading.length else f"{FILES_HINT}; if it does end, give it a __len__"
            raise VidmemError("real data that ends", f"a loader that seems endless: {sign}", self._folder.name, hint)

    def _sign_of_no_end(self, is_stored: bool) -> str:
        is_overdue = not self._reading.ends and self._count > self._reading.length
        only_repeats = self._count > max(PATIENCE, MOST_PASSES * len(self.distinct), 2 * self._count_at_last_new)
        if only_repeats and (is_overdue or self._reading.length > TRUSTED_LENGTH):
            return f"its first {self._count:,} items repeat the same {len(self.distinct):,}"
        if not is_overdue:
            return ""
        if self._room < 0:
            return f"its first {self._count:,} items take half of the room in TMPDIR"
        if self._count == max(PATIENCE, self._reading.length) + 1 and is_stored and self._is_random(self):
            return f"it draws its items at random, and has given {self._count:,} so far"
        return ""

    @needing_room()
    def restore_repeats(self) -> None:
        """Write the repeated items. An audit reports how often the training data has a copied item."""
        for original, repeat in self._repeats:
            shutil.copyfile(original, repeat)


def identity_of(file: Path, folder: Path) -> bytes | Path:
    """The hash of an item that was stored in a folder, or the path of a file of the user."""
    if file.parent != folder:
        return file
    with open(file, "rb") as content:
        return hashlib.file_digest(content, "sha256").digest()
