"""List the pages of a TIFF: all its images but thumbnails, pyramid levels and masks. Standard library only.

Pillow walks all earlier pages to reach one, ends a damaged chain silently, and knows neither volumes nor ImageJ's large stacks.

Special cases:
    * Pages may differ in size. Pages that are marked as thumbnails, pyramid levels or masks are ignored.
    * Each slice of a volume and each grey channel is an image. Three interleaved channels are read as colours.
    * Pages may hold integers or floating-point numbers of up to 64 bits. Each is scaled as a file of its own would be, unless
      `--levels` states a range.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from .._base.machine.faults import suppress_file_faults
from ..errors import ClipError
from .files import File, open_content
from .tiff_directories import Directory, Tag, Tiff, damaged
from .tiff_planes import Planes

TIFF_ENDINGS = (".tif", ".tiff")
MAX_PAGES = 1_000_000
"""Most pages of a TIFF that are read."""
REDUCED = 1
"""Flag of a directory that holds a thumbnail or a pyramid level."""
MASK = 4
"""Flag of a directory that holds a mask. Its photometric interpretation has the same number."""
MIN_WIDTH = 16
"""Pages that are narrower, but not lower, are the rows of an image: tifffile stores [H, W, 5] as H pages."""


class Page(NamedTuple):
    """An image of a TIFF: the offset of its directory, and its number among the planes of that."""

    offset: int
    plane: int


class Stack(NamedTuple):
    """The pages of a file, and why it may have images besides them; '' if it has none."""

    pages: list[Page]
    fault: str = ""

    @property
    def has_several(self) -> bool:
        """Whether the file has, or may have, more than one image."""
        return len(self.pages) > 1 or bool(self.fault)


def stack_of(file: File) -> Stack:
    """The pages of a file, by its headers alone; none if it is no TIFF, or cannot be opened."""
    if isinstance(file, bytes) or os.path.isfile(file):  # opening a pipe would wait for ever
        with suppress_file_faults(OSError, ClipError), open_content(file) as stream:
            return _listed(Tiff(stream))
    return Stack([])


def is_stack(path: Path) -> bool:
    """Whether a file is a TIFF by its name, and has several pages."""
    return path.suffix.lower() in TIFF_ENDINGS and stack_of(path).has_several


def _listed(tiff: Tiff) -> Stack:
    found: list[tuple[Page, int, bool]] = []
    fault = ""
    are_rows = True
    try:
        for directory in _directories(tiff):
            flags = directory.number(Tag.SUBFILE_FLAGS)
            if flags & MASK or directory.number(Tag.PHOTOMETRIC) == MASK:
                continue
            planes = Planes(directory)
            count, lacking = _counted(planes)
            fault = fault or lacking
            if len(found) + count > MAX_PAGES:
                return Stack([], f"a TIFF of more than {MAX_PAGES:,} pages: split it")
            is_reduced = bool(flags & REDUCED) or directory.number(Tag.OLD_SUBFILE_TYPE) == 2
            found += [(Page(directory.offset, plane), planes.width * planes.height, is_reduced) for plane in range(count)]
            are_rows &= planes.width < MIN_WIDTH <= planes.height
    except ClipError as error:
        fault = error.reason
    if are_rows and len(found) >= MIN_WIDTH:
        return Stack([], "a TIFF whose pages seem to be the rows of an image: save it with its channels first")
    # Some writers call every page reduced.
    largest = max((area for _, area, _ in found), default=0)
    return Stack([page for page, area, is_reduced in found if not is_reduced or area == largest], fault)


def _counted(planes: Planes) -> tuple[int, str]:
    """Number of the planes of a directory that can be read, and why there are more; '' if there are none."""
    directory = planes.directory
    is_first = directory.offset == directory.tiff.first
    stated = planes.n_stated(is_alone=is_first and not 0 < directory.following() < directory.tiff.size)
    if stated > planes.count and stated > (present := planes.n_present()):
        return present, damaged("it states more images than it has").reason
    if planes.n_bands == 1 and directory.length(Tag.EXTRA_CHANNELS) > 1 and planes.n_channels > 4:
        return stated, "a TIFF with further channels beside its colours: save them as pages"
    return stated, ""


def _directories(tiff: Tiff) -> Iterator[Directory]:
    """Yield each directory, and then its children. These are listed by their parent, chained, or both."""
    seen = set[int]()
    waiting = [(tiff.first, False)]
    while waiting:
        offset, is_child = waiting.pop()
        if offset in seen and not is_child:
            raise damaged("its chain of pages runs in a circle")
        if offset and offset not in seen:
            seen.add(offset)
            yield (directory := Directory(tiff, offset))
            waiting.append((directory.following(), is_child))
            waiting += [(child, True) for child in reversed(directory.numbers(Tag.CHILDREN))]
        if len(waiting) > MAX_PAGES:
            raise damaged("it states more images than it has")
