"""Delete what releases up to 0.8.0 kept in the user's cache: it has frames and names of the user's files.

Their entries have keys that today's code never asks for, so whole files go, with their free pages and journals.
Today's files have other names. This module uses no NumPy, because every command calls it.
"""

from __future__ import annotations

import logging
import os
import re
from contextlib import suppress
from pathlib import Path

from platformdirs import user_cache_path

DATABASE = re.compile(r"(0\d|1[0-5])\.sqlite(-journal)?")
TABLE = b"CREATE TABLE entries (key BLOB UNIQUE, used INTEGER, age INTEGER, value BLOB)"
"""SQLite keeps these words in the first page of a file, which tells the files of a release from others."""
LARGEST_PAGE = 2**16
"""Bytes of a page of SQLite at most."""
GUESSES = re.compile(r"[a-z ]+-[0-9a-f]{16}\.(json|\d+)")
"""Name of a file of guesses, or of one that a process did not finish."""
_WARNED: set[Path] = set()


def remove_old_frames(named: Path | None = None) -> None:
    """Clean the default cache, even if it is not in use, that of VIDMEM_CACHE, and a named one. A failure is only a warning.

    No lock is taken, because its holder may be a suspended job. A release that runs meanwhile computes its entries again.
    """
    home = user_cache_path("vidmem")
    stated = os.path.expanduser(os.environ.get("VIDMEM_CACHE", ""))
    for folder in {home / "features", *map(Path, filter(None, [stated, named]))}:
        for stem in {match[1] for match in _matching(folder, DATABASE)}:
            _remove_database(folder / f"{stem}.sqlite")
    for match in _matching(home / "guesses", GUESSES):
        _remove(home / "guesses" / match[0])
    with suppress(OSError):
        (home / "guesses").rmdir()


def _matching(folder: Path, pattern: re.Pattern[str]) -> list[re.Match[str]]:
    with suppress(OSError):
        return [match for match in map(pattern.fullmatch, os.listdir(folder)) if match]
    return []


def _remove_database(database: Path) -> None:
    """Delete a file of entries with its journal and its lock. A file that merely has such a name is somebody else's."""
    lock = database.with_suffix(".lock")
    page = b""
    # Without a first page, as in the file of another member of the group that may not be read, the lock shows whose it is.
    with suppress(OSError), open(database, "rb") as file:
        page = file.read(LARGEST_PAGE)
    is_ours = (page.startswith(b"SQLite") and TABLE in page) if page else os.path.isfile(lock)
    if is_ours and _remove(database.with_name(f"{database.name}-journal")) and _remove(database):
        _remove(lock)


def _remove(file: Path) -> bool:
    """Delete a file, and return whether it is gone."""
    try:
        file.unlink(missing_ok=True)
    except OSError as error:
        if file.parent not in _WARNED:
            _WARNED.add(file.parent)
            words = "%s has frames that an earlier version kept, and %s cannot be deleted: %s. Hint: ask its owner"
            logging.getLogger("vidmem").warning(words, file.parent, file.name, error.strerror)
        return False
    return True
