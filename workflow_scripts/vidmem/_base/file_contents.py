"""A user's file counts by its content: one that was replaced is another file, and one that was only touched is the same.

Every digest of a run takes a file by its *mark*. The content that the run saw first is marked by the size and the date that the
file had then, so a plan reads no new file. Any other content is marked by its SHA-256. The run keeps the hash of each file with
the file's status, and reads the file again only when that status changes. Standard library only.

Special cases:
    * A run hashes at most 500 GB: first models and samples, then real data. Further files count by their sizes and dates.
    * A run learns its files when it starts its first job. Until then, and without `work/file-contents.jsonl`, a new date counts
      as a new content.
    * Windows states no time of a file's last change. There, a file that keeps its size, date and inode counts as unchanged.
"""

from __future__ import annotations

import hashlib
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import cache
from itertools import accumulate
from pathlib import Path
from typing import NamedTuple

from .._run import paths
from .machine.faults import suppress_file_faults

RECORD = "VIDMEM_FILE_CONTENTS"
"""Variable that tells the processes of a run where it keeps the hashes of the user's files."""
MAX_BYTES = 500 * 10**9
"""Bytes that a run hashes before its first job. That takes minutes, and a large corpus would take a day."""
READERS = 8
"""Files that are hashed at once. A file server answers several readers faster than one."""
TICK_S, COARSE_TICK_S = 0.05, 2.0
"""Longest step of the clock that dates a change: on most file systems, and on those that count in whole seconds."""

Mark = tuple[int, int | str]
"""The size of a file in bytes, and what stands for its content."""


class _Known(NamedTuple):
    """What a run knows of a file.

    Attributes:
        first_date: its modification time in nanoseconds when the run first read it.
        first_hash: the hash of its content at that time.
        last_hash: the hash of its content when it was last read.
        status: its status at that time; '' if a change might not show in it.
    """

    first_date: int
    first_hash: str
    last_hash: str
    status: str


def status_of(state: os.stat_result) -> str:
    """A text that changes whenever a file may have changed. No program can set the ctime in it back."""
    return f"{state.st_ino} {state.st_size} {state.st_mtime_ns} {state.st_ctime_ns}"


def share_contents(run: Path) -> None:
    """Let this process, and those that it starts, mark files by what the run in a folder knows of them."""
    os.environ[RECORD] = os.path.abspath(paths.FILE_CONTENTS.below(run))


def mark_of(file: Path | str) -> Mark:
    """The mark of a file. Outside a run nothing is stored, so it changes with the file's status.

    Raises:
        OSError: the file is not there.
    """
    state = os.stat(file)
    if RECORD not in os.environ:
        return state.st_size, status_of(state)
    return state.st_size, shared_contents().version_of(os.fspath(file), state)


class FileContents:
    """What a run knows of the user's files. Its record has lines of JSON, and the last line of a file counts."""

    def __init__(self, record: Path) -> None:
        self._record = record
        self._known: dict[str, _Known] = {}
        self._sizes: dict[str, int] = {}
        with suppress(OSError), open(record, "rb") as lines:
            for line in lines:
                with suppress(ValueError, TypeError):  # cut off by a full disk
                    file, *fields = json.loads(line)
                    self._known[file] = _Known(*fields)

    def version_of(self, file: str, state: os.stat_result) -> int | str:
        """What stands for the content of a file that has this status now."""
        self._sizes[file] = state.st_size
        known = self._known.get(file)
        if known and known.status != status_of(state):
            known = self._read_again(file, known)
        if known is None:
            return state.st_mtime_ns
        return known.first_date if known.last_hash == known.first_hash else known.last_hash

    def new_files(self) -> dict[str, int]:
        """Path -> bytes of the files that were marked but never hashed, as far as they fit into MAX_BYTES."""
        room = MAX_BYTES - sum(size for file, size in self._sizes.items() if file in self._known)
        new = {file: size for file, size in self._sizes.items() if file not in self._known}
        return {file: new[file] for file, total in zip(new, accumulate(new.values())) if total <= room}

    def learn(self) -> None:
        """Hash the new files, and write the record. The caller holds the lock of the run.

        Raises:
            VidmemError: the record cannot be written.
        """
        from .store import save_text  # it loads NumPy, which a plan does without

        files = list(self.new_files())
        with ThreadPoolExecutor(READERS) as readers:
            self._known |= {file: found for file, found in zip(files, readers.map(_read, files)) if found}
        text = "".join(_line(file, known) for file, known in self._known.items())
        if text and not (self._record.is_file() and self._record.read_bytes() == text.encode()):
            save_text(self._record, text)

    def _read_again(self, file: str, known: _Known) -> _Known | None:
        if (found := _read(file)) is None:
            return None
        now = self._known[file] = known._replace(last_hash=found.last_hash, status=found.status)
        if now.status and now.last_hash == known.last_hash:  # no job will start for this file, so nothing else would note it
            with suppress(OSError), open(self._record, "a", encoding="utf-8") as record:
                record.write(_line(file, now))
        return now


def shared_contents() -> FileContents:
    """What the run of share_contents knows. A process reads its record once."""
    return _contents_in(os.environ[RECORD])


@cache
def _contents_in(record: str) -> FileContents:
    return FileContents(Path(record))


def _read(file: str) -> _Known | None:
    """A file as if the run saw it for the first time; None if it cannot be read."""
    with suppress_file_faults(OSError), open(file, "rb") as opened:
        state = os.fstat(opened.fileno())
        tick_s = TICK_S if state.st_ctime_ns % 10**9 else COARSE_TICK_S
        is_settled = abs(time.time() - state.st_ctime) > tick_s
        digest = hashlib.file_digest(opened, "sha256").hexdigest()[:32]
        return _Known(state.st_mtime_ns, digest, digest, status_of(state) if is_settled else "")
    return None


def _line(file: str, known: _Known) -> str:
    return f"{json.dumps([file, *known])}\n"
