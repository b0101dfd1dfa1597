"""List the files in and below a folder, in sorted order.

This module uses the standard library only.
"""

from __future__ import annotations

import errno
import os
import stat
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from .._run.paths import RESULTS
from ..errors import VidmemError
from .file_faults import cause_of
from .machine.faults import raise_if_machine_fault, suppress_file_faults
from .run_marks import MARK, is_beside_runs, is_run

ATTRIBUTES = "._"
"""How the names of files begin that macOS writes beside others where a disk cannot keep their attributes."""


class Entry(NamedTuple):
    """What lies in a folder.

    Attributes:
        path: the file, the folder, or what could not be entered.
        problem: why nobody knows what it is or holds; '' if it is known.
        status: status of the problem's row, 'skipped' or 'missing'.
        folder: whether it is a folder, or a link to one.
        linked: whether it is a link.
    """

    path: Path
    problem: str = ""
    status: str = ""
    folder: bool = False
    linked: bool = False


def entries_of(folder: Path) -> list[Entry]:
    """What lies directly in a folder, sorted by name. If it cannot be entered, the folder itself with a problem."""
    try:
        with os.scandir(folder) as entries:
            return [_entry(folder / entry.name, entry) for entry in sorted(entries, key=lambda entry: entry.name)]
    except OSError as error:
        raise_if_machine_fault(error)
        return [Entry(folder, f"the folder may not be entered: {cause_of(error)}", "skipped")]


def _entry(path: Path, entry: os.DirEntry) -> Entry:
    try:
        if entry.is_symlink():
            return Entry(path, folder=stat.S_ISDIR(os.stat(path).st_mode), linked=True)
        return Entry(path, folder=entry.is_dir())
    except OSError as error:
        raise_if_machine_fault(error)
        if error.errno in (errno.ENOENT, errno.ENOTDIR, errno.ELOOP):
            return Entry(path, "a link that points nowhere", "missing")
        return Entry(path, f"it may not be entered: {cause_of(error)}", "skipped")


def walk_folder(root: Path) -> Iterator[Entry]:
    """Yield the files below a folder, sorted by the parts of their paths, and what could not be entered.

    Links to folders are followed, but no folder is entered twice. Its files come under its own path if that lies below the
    root, else under the path of the first link. What runs have written is left out, so that no output becomes an input.

    Raises:
        VidmemError: the root itself is the folder of a run.
    """
    found: list[Entry] = []
    entered: set[tuple[int, int]] = set()
    roots = [Entry(root, folder=True)]
    while roots:
        waiting, links = [roots.pop(0)], list[Entry]()
        while waiting:
            entry = waiting.pop()
            identity = _identity(entry.path)
            if identity in entered:
                continue
            entered |= {identity} if identity else set()
            entries = entries_of(entry.path)
            if is_run(entry.path, {inner.path.name for inner in entries}):
                if entry.path == root:
                    hint = "move your own files out of it, or name them by a pattern such as 'FOLDER/*.png'"
                    raise VidmemError("a folder of videos or images", "the results of a run of vidmem", str(root), hint)
                if entry.path.parent.name != RESULTS.name and not os.path.exists(entry.path / MARK):  # it may have other files
                    found.append(Entry(entry.path, "the folder holds the results of a run of vidmem", "skipped"))
                continue
            for inner in (one for one in entries if not is_beside_runs(one.path)):
                (found if not inner.folder else links if inner.linked else waiting).append(inner)
        roots += sorted(links, key=lambda link: link.path.parts)
    yield from sorted(found, key=lambda entry: entry.path.parts)


def first_files(root: Path) -> Iterator[Path]:
    """Yield the files below a folder as they are found, for a caller that needs a few of millions.

    walk_folder lists all before it yields one. Here the order is that of the disk, and what cannot be entered is left out.
    """
    waiting = [root]
    entered = set()
    while waiting:
        folder = waiting.pop()
        if (identity := _identity(folder)) in entered:
            continue
        entered.add(identity)
        with suppress_file_faults(OSError), os.scandir(folder) as entries:
            for entry in (_entry(folder / found.name, found) for found in entries):
                if entry.folder:
                    waiting.append(entry.path)
                elif not entry.problem:
                    yield entry.path


def _identity(folder: Path) -> tuple[int, int] | None:
    try:
        found = os.stat(folder)
    except OSError as error:
        raise_if_machine_fault(error)
        return None  # entries_of says why
    return found.st_dev, found.st_ino


def known_files(entries: Iterable[Entry]) -> list[Path]:
    """Paths of lists or of files that hold many items. What macOS puts beside them is left out.

    Raises:
        VidmemError: something could not be entered, so that nobody knows what is lost.
    """
    paths = []
    for entry in entries:
        if entry.problem:
            hint = "make it readable, or take it out of the folder"
            raise VidmemError("a folder that can be read whole", entry.problem, str(entry.path), hint)
        paths += [] if entry.path.name.startswith(ATTRIBUTES) else [entry.path]
    return paths
