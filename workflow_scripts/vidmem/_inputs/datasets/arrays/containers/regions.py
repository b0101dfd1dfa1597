"""Ranges of bytes in a file, which may first have to be unpacked. Only the files that were used last stay open."""

from __future__ import annotations

import io
import math
import mmap
import os
import struct
import zipfile
from collections import OrderedDict
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Any, NamedTuple

from ....._base.machine.faults import DISK, fault_of, raise_if_machine_fault
from ....._base.unpacking import joined
from ....._base.unpickling import TooComplex
from .....errors import ClipError
from ....video.files import LOADING
from ...formats.archives import FAULTS, unpacked

MOST_OPEN = 32
"""Most files that stay open, each with two descriptors. As many small files stay in memory."""
SMALL_BYTES = 2**18
"""A file of up to this size is kept in memory, so that thousands of small arrays do not displace the large ones."""
DEFLATE_RATIO = 1032
"""The best compression of Deflate, which needs two bits to repeat 258 bytes."""


@contextmanager
def reporting_damage() -> Iterator[None]:
    """Turn what the readers raise on damaged data into a ClipError, and a fault of the machine into a MachineError."""
    try:
        yield
    except TooComplex as error:
        raise ClipError("skipped", f"{error}: if it has images, save them as one array with numpy.save") from error
    except (*FAULTS, LookupError, TypeError, AttributeError, OverflowError, struct.error) as error:
        raise_if_machine_fault(error)
        raise ClipError("undecodable", f"a damaged array: {str(error)[:80]}") from error


class _OpenFile:
    """A file that threads share. It is closed when the last of them lets go of it."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file = file
        self._content: mmap.mmap | bytes | None = None
        self.size = file.seek(0, os.SEEK_END)
        if self.size <= SMALL_BYTES:
            with file:
                file.seek(0)
                self._content = file.read(self.size)

    def __del__(self) -> None:
        self._file.close()

    def read(self, start: int, size: int) -> bytes:
        if self.size <= SMALL_BYTES or not hasattr(os, "pread"):
            return self.mapped()[start : start + size]
        # Except on Windows, reading from a map would end the process if a trainer overwrites the file meanwhile.
        return os.pread(self._file.fileno(), size, start)

    def mapped(self) -> mmap.mmap | bytes:
        with LOADING:
            if self._content is None:
                self._content = mmap.mmap(self._file.fileno(), 0, access=mmap.ACCESS_READ)
            return self._content


class LazyFile:
    """A file that is opened or unpacked when it is needed, and again if others have displaced it since.

    Attributes:
        path: where it lies; None if it has to be unpacked.
    """

    __slots__ = ("_open", "path")

    def __init__(self, open_file: Callable[[], IO[bytes]], path: Path | None = None) -> None:
        self._open = open_file
        self.path = path

    def opened(self) -> _OpenFile:
        with LOADING:
            file = _LARGE.get(self) or _SMALL.get(self) or _OpenFile(self._open_with_room())
            recent = _LARGE if file.size > SMALL_BYTES else _SMALL
            recent[self] = file
            recent.move_to_end(self)
            if len(recent) > MOST_OPEN:
                recent.popitem(last=False)
            return file

    def _open_with_room(self) -> IO[bytes]:
        """The files that were unpacked earlier give way if the disk is full."""
        try:
            return self._open()
        except OSError as error:
            if fault_of(error) != DISK or not _LARGE:
                raise
        _LARGE.clear()
        return self._open()

    def close(self) -> None:
        """Give up its descriptors until it is needed again. Arrays that were read from it stay valid."""
        with LOADING:
            _LARGE.pop(self, None)

    def whole(self) -> Region:
        return Region(self, 0, self.opened().size)


_LARGE = OrderedDict[LazyFile, _OpenFile]()
_SMALL = OrderedDict[LazyFile, _OpenFile]()


class Region(NamedTuple):
    """So many bytes of a file, from a start."""

    file: LazyFile
    start: int
    size: int

    def part(self, start: int, size: int | None = None) -> Region:
        """Some of these bytes, by default up to their end. Raises ValueError if they are not all there."""
        size = max(0, self.size - start) if size is None else size
        if start < 0 or size < 0 or start + size > self.size:
            raise ValueError(f"it claims {start + size:,} bytes, but has {self.size:,}")
        return Region(self.file, self.start + start, size)

    def read(self, most: int) -> bytes:
        """The first bytes."""
        return self.file.opened().read(self.start, min(most, self.size))

    def stream(self) -> IO[bytes]:
        """The bytes as a file with a position of its own. It holds no descriptor, and need not be closed."""
        if self.size <= io.DEFAULT_BUFFER_SIZE:
            return io.BytesIO(self.read(self.size))
        return io.BufferedReader(_Stream(self))


class _Stream(io.RawIOBase):
    def __init__(self, region: Region) -> None:
        self._region = region
        self._position = 0

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET) -> int:
        position = offset + (0, self._position, self._region.size)[whence]
        if position < 0:
            raise OSError("a place before the start of the file")
        self._position = position
        return position

    def tell(self) -> int:
        return self._position

    def readinto(self, buffer: Any) -> int:
        data = self._region.part(min(self._position, self._region.size)).read(len(buffer))
        buffer[: len(data)] = data
        self._position += len(data)
        return len(data)


def temporary_file(blocks: Iterator[bytes], most_gb: float = math.inf) -> IO[bytes]:
    """Unpacked data in a file without a name. Raises ValueError if it is damaged, and ClipError beyond the limit."""
    file, whole = unpacked(blocks, most_gb)
    if not whole:
        file.close()
        raise ValueError("its data is not what its header states")
    return file


def packed_region(blocks: Callable[[], Iterator[bytes]], size: int) -> Region:
    """Data of a known size in bytes, which is unpacked when it is first read."""

    def unpack() -> IO[bytes]:
        return io.BytesIO(joined(blocks())) if size <= SMALL_BYTES else temporary_file(blocks())

    return Region(LazyFile(unpack), 0, size)


def zip_member(archive: Region, info: zipfile.ZipInfo, blocks: Callable[[], Iterator[bytes]]) -> Region:
    """The content of a member of a zip, in its place unless it is compressed. Raises ValueError if it cannot be all there."""
    signature, name_bytes, extra_bytes = struct.unpack("<4s22xHH", archive.part(info.header_offset, 30).read(30))
    if signature != b"PK\3\4" or info.flag_bits & 1:
        raise ValueError("a member without a header, or with a password")
    stored = archive.part(info.header_offset + 30 + name_bytes + extra_bytes, info.compress_size)
    if info.compress_type == zipfile.ZIP_STORED:
        return stored.part(0, info.file_size)
    if info.compress_type == zipfile.ZIP_DEFLATED and info.file_size > DEFLATE_RATIO * stored.size:
        raise ValueError(f"it claims {info.file_size:,} bytes, but has {stored.size:,} compressed ones")
    return packed_region(blocks, info.file_size)
