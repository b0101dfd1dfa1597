"""Locks of files, and the locks that a run holds until it ends. The kernel drops a lock when its process dies, however it dies.

Some file systems of clusters know no locks, or let them hold on one node only. So a run also holds a lease of filelock:
a second file, which only one process can create, and which expires unless that process renews it.
"""

from __future__ import annotations

import contextlib
import errno
import os
import platform
import sys
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import BinaryIO

from ...errors import VidmemError
from .system import WINDOWS

NO_LOCKS = {errno.ENOLCK, errno.ENOTSUP, errno.ENOSYS}
HOLDER = "process "
"""How the text of a lock begins. A file such as uv.lock is the user's."""
LEASE_S = 30.0
"""Seconds without a renewal of its lease after which a run on another node is taken for dead."""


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
    with contextlib.ExitStack() as held:
        yield [held.enter_context(_holding(path, hint)) for path, hint in hints.items()]


def remove_lock(path: Path) -> None:
    """Remove the files of a run's lock, whoever holds it."""
    path.unlink(missing_ok=True)
    _lease_of(path).unlink(missing_ok=True)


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


@contextlib.contextmanager
def _holding(path: Path, hint: str) -> Iterator[int]:
    """Hold the kernel's lock of a file and its lease, and write into the file who holds them. Yields its descriptor."""
    with contextlib.ExitStack() as held:
        try:
            path.parent.mkdir(parents=True, exist_ok=True)
            file = held.enter_context(lock_file(path)[0])
            holder = _holder(file).strip("\0")  # a crash of the machine may leave zeros
            if holder and not holder.startswith(HOLDER):
                got = "a file with other content"
                raise VidmemError("a lock of vidmem, or no file", got, str(path), "move it, or take another name")
            held.enter_context(_leased(path))
        except BlockingIOError as error:
            raise _taken(path, hint) from error
        except TimeoutError as error:  # filelock never takes over an empty lease, which a crash of the machine may leave
            raise _taken(path, f"{hint}. If no run is alive, also delete {_lease_of(path)}") from error
        except OSError as error:
            remedy = "make room on the disk, or make the folder writable"
            raise VidmemError("a lock file that can be written", error.strerror, str(path), remedy) from error
        if not _is_at(path, file):  # its holder has ended while this process waited for the lease
            raise _taken(path, hint)
        held.callback(_remove_own, path, file)
        if holder:
            print(f"{path}: {holder}, was killed. If jobs of it still run, end them.", file=sys.stderr)
        with contextlib.suppress(OSError):  # the locks hold without this text, too
            file.truncate(0)
            told = f"{HOLDER}{os.getpid()}, since {time.strftime('%Y-%m-%d %H:%M:%S')}, on {platform.node()}"
            os.lseek(file.fileno(), WINDOWS, os.SEEK_SET)
            os.write(file.fileno(), told.encode())
        yield file.fileno()


def _leased(path: Path) -> contextlib.AbstractContextManager[object]:
    """Take the lease of a lock file. Raises TimeoutError if its holder keeps renewing it."""
    from filelock import SoftFileLease

    lease = SoftFileLease(_lease_of(path), lease_duration=LEASE_S, thread_local=False)
    with contextlib.suppress(TimeoutError):
        return lease.acquire(timeout=LEASE_S / 30)
    print(f"{path}: looking whether another run is alive, for about {LEASE_S:.0f} s", file=sys.stderr)
    return lease.acquire(timeout=1.2 * LEASE_S)


def _lease_of(path: Path) -> Path:
    return path.with_name(f".{path.name}")


def _remove_own(path: Path, file: BinaryIO) -> None:
    if _is_at(path, file):  # not if it was unlocked by hand, and another run has it now
        with contextlib.suppress(PermissionError):  # on Windows, the next run has opened it
            released_path(file, path).unlink()


def _holder(file: BinaryIO) -> str:
    file.seek(WINDOWS)  # there, no other process may read the first byte, which is the locked one
    return file.read().decode(errors="replace")


def _taken(path: Path, hint: str) -> VidmemError:
    holder = ""
    with contextlib.suppress(OSError), open(path, "rb") as file:
        holder = _holder(file)
    return VidmemError("no other run that makes the same files", holder or "one that has just begun or ended", str(path), hint)
