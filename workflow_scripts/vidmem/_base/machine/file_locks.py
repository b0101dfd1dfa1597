"""Locks of files, and the locks that a run holds until it ends. The kernel drops a lock when its process dies, however it dies.

Some file systems of clusters know no locks, or let them hold on one node only. So a run also renews the date of each lock file
that it holds. Another node sees by this date whether the run is alive.
"""

from __future__ import annotations

import contextlib
import errno
import os
import platform
import sys
import threading
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import BinaryIO

from ...errors import VidmemError
from .system import WINDOWS

NO_LOCKS = {errno.ENOLCK, errno.ENOTSUP, errno.ENOSYS}
HOLDER = "process "
"""How the text of a lock begins. A file such as uv.lock is the user's."""
BEAT_S = 5.0
PATIENCE_S = 30.0
"""Seconds without a new date after which a run on another node is taken for dead."""


def lock_file(path: Path) -> tuple[BinaryIO, bool]:
    """Open a file for reading and writing, and lock it. It is made if it is not there.

    Returns:
        the file, and whether its file system knows locks. Without them it is open, but not locked.

    Raises:
        BlockingIOError: another process holds the lock.
    """
    from filelock import lock_descriptor  # every job reads the rules, and few of them lock

    while True:
        file, known = os.fdopen(os.open(path, os.O_RDWR | os.O_CREAT, 0o666), "r+b"), True
        try:
            if not lock_descriptor(file.fileno(), blocking=False):
                raise BlockingIOError(errno.EAGAIN, "another process holds its lock", str(path))
        except OSError as error:
            known = error.errno not in NO_LOCKS
            if known:
                file.close()
                raise
        if _is_at(path, file):
            return file, known
        file.close()  # its holder has just renamed or removed it: try again with a new one


def _is_at(path: Path, file: BinaryIO) -> bool:
    try:
        return os.path.samestat(os.stat(path), os.fstat(file.fileno()))
    except FileNotFoundError:
        return False


@contextlib.contextmanager
def hold_locks(hints: Mapping[Path, str]) -> Iterator[list[int]]:
    """Hold the locks of a run until the block ends. Then their files are removed.

    Args:
        hints: lock file -> what to do if another run holds it. Missing parent folders are made.

    Yields:
        The descriptors of the open lock files.

    Raises:
        VidmemError: another run holds one of them, or one cannot be written.
    """
    held: dict[Path, BinaryIO] = {}
    ended = threading.Event()
    beats = threading.Thread(target=_renew, args=(held, ended), daemon=True)
    try:
        for path, hint in hints.items():
            held[path] = _take(path, hint)
        beats.start()
        yield [file.fileno() for file in held.values()]
    finally:
        ended.set()
        if beats.ident:
            beats.join()
        for path, file in held.items():
            if _is_at(path, file):  # not if it was unlocked by hand, and another run has it now
                with contextlib.suppress(PermissionError):  # on Windows, the next run has opened it
                    released_path(file, path).unlink()
            file.close()


@contextlib.contextmanager
def waiting_for(path: Path) -> Iterator[bool]:
    """Hold a lock until the block ends, and wait while another process or thread has it. Then its file is removed.

    Yields:
        Whether the file system knows locks. Without them, others may be in the block at the same time.

    Raises:
        VidmemError: the lock file cannot be written.
    """
    while True:
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            file, is_locked = lock_file(path)
            break
        except BlockingIOError:
            time.sleep(0.1)
        except OSError as error:
            raise VidmemError("a folder that can be written", error.strerror, str(path.parent)) from error
    with file:
        try:
            yield is_locked
        finally:
            with contextlib.suppress(OSError):  # on Windows, the next process has opened it
                released_path(file, path).unlink()


def released_path(file: BinaryIO, path: Path) -> Path:
    """The path of a locked file, ready to be renamed or removed.

    Windows does neither to an open file, so there it is closed. Elsewhere it stays locked, lest another process take it.
    """
    if WINDOWS:
        with contextlib.suppress(OSError):  # what could not be written is dropped
            file.close()
    return path


def _take(path: Path, hint: str) -> BinaryIO:
    """Lock a file and write into it who holds it. Without locks, two starts at the same moment are not noticed."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        file, known = lock_file(path)
    except BlockingIOError as error:
        raise _taken(path, hint) from error
    except OSError as error:
        raise VidmemError("a lock file that can be written", error.strerror, str(path), "or add --nolock") from error
    holder = _holder(file)
    if holder.strip("\0") and not holder.startswith(HOLDER):  # a crash of the machine may leave zeros
        file.close()
        raise VidmemError(
            "a lock of vidmem, or no file", "a file with other content", str(path), "move it, or take another name"
        )
    if holder and not (known and holder.endswith(f" on {platform.node()}")) and _is_renewed(path):
        file.close()
        raise _taken(path, hint)
    if holder:
        print(f"{path}: {holder}, was killed. If jobs of it still run, end them.", file=sys.stderr)
    with contextlib.suppress(OSError):  # on a full disk the lock holds, too
        file.truncate(0)
        told = f"{HOLDER}{os.getpid()}, since {time.strftime('%Y-%m-%d %H:%M:%S')}, on {platform.node()}"
        os.lseek(file.fileno(), WINDOWS, os.SEEK_SET)
        os.write(file.fileno(), told.encode())
    return file


def _holder(file: BinaryIO) -> str:
    file.seek(WINDOWS)  # there, no other process may read the first byte, which is the locked one
    return file.read().decode(errors="replace")


def _taken(path: Path, hint: str) -> VidmemError:
    holder = ""
    with contextlib.suppress(OSError), open(path, "rb") as file:
        holder = _holder(file)
    return VidmemError("no other run that makes the same files", holder or "one that has just begun or ended", str(path), hint)


def _renew(held: dict[Path, BinaryIO], ended: threading.Event) -> None:
    while not ended.wait(BEAT_S):
        for path, file in held.items():
            with contextlib.suppress(OSError):
                os.utime(path if WINDOWS else file.fileno())


def _is_renewed(path: Path) -> bool:
    """Whether the holder of a lock, on another node or without locks, renews the date of its file."""
    print(f"{path}: looking whether that run is alive, for up to {PATIENCE_S:.0f} s", file=sys.stderr)
    first, until = _date(path), time.monotonic() + PATIENCE_S
    while time.monotonic() < until:
        time.sleep(PATIENCE_S / 30)
        if _date(path) != first:
            return True
    return False


def _date(path: Path) -> int:
    """Date of a file as its server has it: NFS asks the server when a file is opened. 0 if it is gone."""
    with contextlib.suppress(FileNotFoundError), open(path, "rb") as file:
        return os.fstat(file.fileno()).st_mtime_ns
    return 0
