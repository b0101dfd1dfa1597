"""List the pages of a TIFF: all its images but thumbnails, pyramid levels and masks.

Pages may differ in size. Each slice of a volume and each grey channel is a page, but three interleaved channels are colours.
tifffile is imported only when a file is a TIFF.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import NamedTuple

from ..._base.machine.faults import suppress_file_faults
from ...errors import ClipError
from .files import File, open_content
from .tiff_headers import MAX_PAGES, SIGNATURES, damaged, directories, open_tiff
from .tiff_planes import Planes

TIFF_ENDINGS = (".tif", ".tiff")
MASK = 4
"""Photometric interpretation of a directory that holds a mask."""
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
        with suppress_file_faults(OSError), open_content(file) as stream:
            if stream.read(4) in SIGNATURES:
                return _listed(file)
    return Stack([])


def is_stack(path: Path) -> bool:
    """Whether a file is a TIFF by its name, and has several pages."""
    return path.suffix.lower() in TIFF_ENDINGS and stack_of(path).has_several


def _listed(file: File) -> Stack:
    found: list[tuple[Page, int, bool]] = []
    fault = ""
    are_rows = True
    try:
        with open_tiff(file) as tiff:
            for directory, following in directories(tiff):
                if directory.is_mask or directory.photometric == MASK:
                    continue
                planes = Planes(directory)
                is_alone = directory is tiff.pages.first and not 0 < following < tiff.filehandle.size
                count, lacking = _counted(planes, is_alone)
                fault = fault or lacking
                if len(found) + count > MAX_PAGES:
                    return Stack([], f"a TIFF of more than {MAX_PAGES:,} pages: split it")
                area = planes.width * planes.height
                found += [(Page(directory.offset, plane), area, directory.is_reduced) for plane in range(count)]
                are_rows &= planes.width < MIN_WIDTH <= planes.height
    except ClipError as error:
        fault = error.reason
    if are_rows and len(found) >= MIN_WIDTH:
        return Stack([], "a TIFF whose pages seem to be the rows of an image: save it with its channels first")
    # Some writers call every page reduced.
    largest = max((area for _, area, _ in found), default=0)
    return Stack([page for page, area, is_reduced in found if not is_reduced or area == largest], fault)


def _counted(planes: Planes, is_alone: bool) -> tuple[int, str]:
    """Number of the planes of a directory that can be read, and why there are more; '' if there are none."""
    stated = planes.n_stated(is_alone)
    if stated > planes.count and stated > (present := planes.n_present()):
        return present, damaged("it states more images than it has").reason
    if planes.n_bands == 1 and len(planes.directory.extrasamples) > 1 and planes.n_channels > 4:
        return stated, "a TIFF with further channels beside its colours: save them as pages"
    return stated, ""
