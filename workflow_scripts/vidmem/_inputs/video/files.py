"""Open and check footage that is given as a file, or as bytes from inside a larger file.

This module uses the standard library only.
"""

from __future__ import annotations

import io
import os
import threading
from pathlib import Path
from typing import BinaryIO

from ..._base.file_faults import file_fault
from ..._base.reasons import Code, Reason
from ...errors import ClipError

File = Path | bytes
"""Path of a file, or the content of a file that lies inside a larger one."""
LOADING = threading.RLock()
"""Held while a file of many items is unpacked or indexed, so that the other threads wait and then share the result."""


POINTER = Reason(Code.POINTER, "a Git LFS pointer and not the file itself: run git lfs pull")
POINTER_START, _POINTER_BYTES = b"version https://git-lfs.github.com/spec/", 1024


def open_content(file: File) -> BinaryIO:
    """Open a file, or its content, for reading bytes."""
    return io.BytesIO(file) if isinstance(file, bytes) else open(file, "rb")


def check_file(path: File) -> None:
    """Raise ClipError if the file is not there, may not be read, has no bytes, or is a pointer of Git LFS."""
    if not isinstance(path, bytes):
        check_readable(path)
    size = len(path) if isinstance(path, bytes) else path.stat().st_size
    if not size:
        raise ClipError("undecodable", "empty file")
    if size < _POINTER_BYTES:
        with open_content(path) as content:
            if content.read().startswith(POINTER_START):
                raise ClipError("missing", POINTER)


def check_readable(path: Path) -> None:
    """Raise ClipError if the file is not there or may not be read. It may be empty."""
    if fault := file_fault(path):
        raise fault


def state_of(path: Path) -> tuple[int, ...]:
    """What changes when a file does."""
    found = os.stat(path)
    return found.st_size, found.st_mtime_ns, found.st_ctime_ns
