"""Read the headers of a TIFF with tifffile, which calls each image file directory (IFD) a page.

tifffile logs damage and goes on with fewer directories or tags. Here such a loss is an error.
"""

from __future__ import annotations

import io
import logging
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import TYPE_CHECKING

from ..._base.machine.faults import raise_if_machine_fault
from ...errors import ClipError
from .files import File

if TYPE_CHECKING:
    from tifffile import TiffFile, TiffPage

SIGNATURES = (b"II*\0", b"MM\0*", b"II+\0", b"MM\0+")
MAX_PAGES = 1_000_000
"""Most pages of a TIFF that are read."""
MAX_TAG_BYTES = 2**26
"""Most bytes of one tag. tifffile makes an object of each number in it, which takes ten times that memory."""
NEEDED_TAGS = {*range(254, 260), 262, 270, 273, 274, 277, 278, 279, 284, 317, 320, *range(322, 326), 330, 338, 339, 347}
"""Tags that say which images a file has, or how their pixels are stored. Writers often get other tags wrong."""

_IS_READING = ContextVar("is_reading", default=False)
# The status of an item tells of damage. A program that uses tifffile itself still gets its messages.
logging.getLogger("tifffile").addFilter(lambda record: not _IS_READING.get())


class _LimitedReader(io.BufferedReader):
    def read(self, size: int | None = -1) -> bytes:
        if size and size > MAX_TAG_BYTES:
            raise damaged(f"a tag has more than {MAX_TAG_BYTES / 1e6:.0f} MB")
        return super().read(size)


def damaged(what: str) -> ClipError:
    """The error for a file that contradicts itself."""
    return ClipError("undecodable", f"a damaged TIFF: {what}")


@contextmanager
def open_tiff(file: File) -> Iterator[TiffFile]:
    """Open a TIFF. Raises OSError if it cannot be read, and ClipError if it turns out to be damaged while it is open."""
    import tifffile

    token = _IS_READING.set(True)
    try:
        with _LimitedReader(io.BytesIO(file) if isinstance(file, bytes) else io.FileIO(file)) as stream:
            # For the files of these instruments, tifffile would load all directories at once.
            yield tifffile.TiffFile(stream, is_lsm=False, is_ndpi=False, is_scanimage=False)
    except ClipError, OSError:
        raise
    except Exception as error:  # a damaged tag may have any type and any length
        raise_if_machine_fault(error)
        raise damaged("a page has no valid header") from error
    finally:
        _IS_READING.reset(token)


def read_span(tiff: TiffFile, offset: int, size: int) -> memoryview:
    """Some bytes of the file. Raises ClipError if it ends before them."""
    if not 0 <= offset <= tiff.filehandle.size - size:
        raise damaged("it ends too early")
    tiff.filehandle.seek(offset)
    return tiff.filehandle.read_array("uint8", size).data  # `read` has the limit of a tag


def directory_at(tiff: TiffFile, offset: int) -> tuple[TiffPage, int]:
    """The directory at an offset, and the offset of the next one, which is 0 after the last. Raises ClipError."""
    import tifffile

    form = tiff.tiff
    (n_tags,) = struct.unpack(form.tagnoformat, read_span(tiff, offset, form.tagnosize))
    tiff.filehandle.seek(offset)
    directory = tiff.pages.first if offset == tiff.pages.first.offset else tifffile.TiffPage(tiff, index=1)
    table = read_span(tiff, offset + form.tagnosize, n_tags * form.tagsize + form.offsetsize)
    codes = {struct.unpack_from(f"{tiff.byteorder}H", table, number * form.tagsize)[0] for number in range(n_tags)}
    if any(code not in directory.tags for code in codes & NEEDED_TAGS):
        raise damaged("a page has no valid header")
    return directory, struct.unpack(form.offsetformat, table[-form.offsetsize :])[0]


def directories(tiff: TiffFile) -> Iterator[tuple[TiffPage, int]]:
    """Yield what directory_at gives for each directory, and then for its children (SubIFDs). Raises ClipError.

    `tiff.pages` would end a broken chain without an error, and may follow a circle for ever.
    """
    seen = set[int]()
    waiting = [(tiff.pages.first.offset, False)]
    while waiting:
        offset, is_child = waiting.pop()
        if offset in seen and not is_child:  # children may be both listed by their parent and chained
            raise damaged("its chain of pages runs in a circle")
        if offset and offset not in seen:
            seen.add(offset)
            directory, following = directory_at(tiff, offset)
            yield directory, following
            waiting.append((following, is_child))
            waiting += [(child, True) for child in reversed(directory.subifds or ())]
            if len(waiting) > MAX_PAGES:
                raise damaged("it states more images than it has")
