"""How one file of the source gets into a split: as a clone or a copy, or on request as a link."""

from __future__ import annotations

import os
import shutil
import stat
from contextlib import suppress
from pathlib import Path

from ..._base.machine.system import relative
from ..._base.store import writing
from ...errors import VidmemError

BYTES_PER_CALL = 2**30
OWNER_READS_AND_WRITES = stat.S_IRUSR | stat.S_IWUSR


def make_copy(goal: Path, file: Path) -> None:
    """Copy a file with its time, whole or not at all. Nobody may read the copy who may not read the file.

    On Linux, file systems such as Btrfs and XFS make a clone, which takes no room until one of the two files changes.
    """
    with file.open("rb") as source, writing(goal) as copy:
        original = os.fstat(source.fileno())
        with suppress(AttributeError, OSError):  # Windows and FAT have no such permissions
            os.fchmod(copy.fileno(), os.fstat(copy.fileno()).st_mode & (original.st_mode | OWNER_READS_AND_WRITES))
        with suppress(AttributeError, OSError):  # only Linux has this call, and not between all file systems
            while os.copy_file_range(source.fileno(), copy.fileno(), BYTES_PER_CALL):
                pass
        shutil.copyfileobj(source, copy)  # what that call has left
    os.utime(goal, ns=(original.st_atime_ns, original.st_mtime_ns))


def make_link(goal: Path, file: Path) -> None:
    """Make a relative link, which holds when both folders move. Raises VidmemError where links are not allowed."""
    why = "none was made"
    try:
        goal.symlink_to(Path(relative(file.resolve(), goal.parent.resolve())))
    except OSError as error:
        why = str(error.strerror)
    if not goal.is_symlink():
        hint = "ask for copies with --copy (in Python copy=True); Windows allows links only in its developer mode"
        raise VidmemError("a folder in which links are allowed", why, str(goal.parent), hint)


def check_room(folder: Path, needed_bytes: int, may_link: bool) -> None:
    """Raise VidmemError if the disk of a folder, which need not exist, has less room. `may_link` says if links would help."""
    existing = next(one for one in (folder, *folder.absolute().parents) if one.exists())
    free = shutil.disk_usage(existing).free
    if needed_bytes > free:
        hint = "make room, or name another folder with --out"
        if may_link:
            hint += ". Or ask for links to your videos and images with --no-copy (in Python copy=False), and never edit these"
        raise VidmemError(f"room for {needed_bytes / 1e6:,.1f} MB", f"{free / 1e6:,.1f} MB free", str(folder), hint)
