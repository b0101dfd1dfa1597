"""The files of the feature cache: their names, locks and permissions, and how they are measured and cleared.

Standard library only, so that `vidmem cache` starts at once.

Special cases:
    * A new cache folder follows your umask, instead of being private, if its parent has the setgid bit. It also does if you
      have named it, and its parent is writable by the group and has no sticky bit. `/tmp` has that bit.
    * With `VIDMEM_CACHE=off`, `vidmem cache` shows and clears the default folder.
    * `vidmem cache clear` exits with 2 if a file stays locked for ten seconds, or may not be deleted.
    * `vidmem cache --json` prints the objects `features` and `weights`, each with `path` and `bytes`. The first also has
      `limit_bytes`, `on` and, after clearing, `cleared_bytes`. The second has `files`, with the bytes of each file.
"""

from __future__ import annotations

import errno
import math
import os
import stat
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import BinaryIO

from platformdirs import user_cache_path

from ..errors import VidmemError
from .machine.file_locks import lock_file

DEFAULT_LIMIT_GB = 5.0
"""Size of the cache unless it is set."""
N_FILES = 16
"""Files among which the entries are spread, so that concurrent jobs seldom wait for each other."""
TABLE = "CREATE TABLE entries (key BLOB UNIQUE, used INTEGER, age INTEGER, value BLOB)"
"""The table of each file. SQLite keeps these words in its first page, which tells our files from others."""
LARGEST_PAGE = 2**16
"""Bytes of a page of SQLite at most."""
NOTICE = "The feature cache"
"""How the warnings of the cache begin. A run finds them in the logs of its jobs by that."""


def default_folder() -> Path:
    """The folder of the cache unless another one is named."""
    return user_cache_path("vidmem") / "features"


def is_off(named: object) -> bool:
    """Whether the name of a folder stands for no cache."""
    return named is False or (isinstance(named, str) and named.lower() in ("off", "false", "no", "none", "0"))


def stated_limit_gb() -> float:
    """The size limit in units of 10^9 bytes. Raises VidmemError if VIDMEM_CACHE_GB is no positive number."""
    stated = os.environ.get("VIDMEM_CACHE_GB") or DEFAULT_LIMIT_GB
    with suppress(ValueError):
        if 0 < float(stated) < math.inf:
            return float(stated)
    raise VidmemError("a positive number of gigabytes", stated, "VIDMEM_CACHE_GB", "VIDMEM_CACHE=off turns the cache off")


def make_folder(folder: Path) -> None:
    """Make the folder of a cache. It is private, unless it lies in a shared folder.

    There the umask decides. A folder is shared if it has the setgid bit, or if its group may write and it is not like /tmp.
    Many systems give each user a group of their own, so for the default folder only the setgid bit counts.
    """
    mode = next(above for above in folder.absolute().parents if above.exists()).stat().st_mode
    is_for_group = mode & stat.S_IWGRP and not mode & stat.S_ISVTX and folder != default_folder()
    is_shared = os.name != "nt" and (mode & stat.S_ISGID or is_for_group)
    folder.mkdir(0o777 if is_shared else 0o700, parents=True, exist_ok=True)


def database_of(folder: Path, number: int) -> Path:
    """One of the N_FILES files of entries."""
    return folder / f"entries-{number:02d}.sqlite"


def with_journal(database: Path) -> tuple[Path, Path]:
    """A file of entries, and the journal that SQLite keeps beside it while it writes."""
    return database, database.with_name(f"{database.name}-journal")


def locked(database: Path, wait_s: float) -> BinaryIO:
    """The lock of a file of entries, which holds until it is closed.

    Raises:
        BlockingIOError: another process still holds it after `wait_s` seconds.
        OSError: it cannot be made, or its file system has no locks.
    """
    until = time.monotonic() + wait_s
    while True:
        try:
            file, has_locks = lock_file(database.with_suffix(".lock"))
        except BlockingIOError:
            if time.monotonic() > until:
                raise
            time.sleep(0.005)
            continue
        if has_locks:
            return file
        file.close()
        raise OSError(errno.ENOLCK, "its file system has no locks")


def refusal_to_grow(database: Path, size: int) -> OSError | None:
    """The error with which the system refuses so many more bytes beside a file; None if it takes them.

    SQLite reports a used quota as any other error of the disk, and the free space of the disk does not show it.
    """
    try:
        with tempfile.TemporaryFile(dir=database.parent) as file:
            file.write(os.urandom(size))  # a file system may compress zeros to nothing
            file.flush()
            os.fsync(file.fileno())  # NFS reports a quota only now
    except OSError as error:
        return error
    return None


def stored_bytes(folder: Path) -> int:
    """Size of the cache's own files in a folder. Raises OSError if one of them may not be read."""
    size = 0
    for database in _own_databases(folder):
        for file in with_journal(database):
            with suppress(FileNotFoundError):
                size += file.stat().st_size
    return size


def clear(folder: Path, wait_s: float) -> tuple[int, dict[Path, OSError]]:
    """Delete the cache's own files in a folder, each under its lock. A run that uses them computes their entries again.

    The empty lock files stay, because a run may be waiting for them.

    Returns:
        The bytes that were freed, and the files that had to stay, each with the reason.
    """
    freed = 0
    kept: dict[Path, OSError] = {}
    for database in _own_databases(folder):
        try:
            with locked(database, wait_s):
                for file in with_journal(database):
                    with suppress(FileNotFoundError):
                        size = file.stat().st_size
                        file.unlink()
                        freed += size
        except OSError as error:
            kept[database] = error
    return freed, kept


def _own_databases(folder: Path) -> list[Path]:
    """The files of entries in a folder. A file that merely has the name of one is somebody else's."""
    found = []
    for database in (database_of(folder, number) for number in range(N_FILES)):
        with suppress(FileNotFoundError):  # another process may clear the cache, too
            if database.is_file():
                with open(database, "rb") as file:
                    page = file.read(LARGEST_PAGE)
                is_new = not page and database.with_suffix(".lock").exists()
                found += [database] if is_new or (page.startswith(b"SQLite") and TABLE.encode() in page) else []
    return found
