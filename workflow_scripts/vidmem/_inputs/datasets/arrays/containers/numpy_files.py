"""The files of numpy.save and numpy.savez."""

from __future__ import annotations

import io
import math
import tokenize
import zipfile
from functools import lru_cache, partial
from typing import NamedTuple

import numpy as np
from numpy.lib import format as npy

from ....._base.unpacking import joined, member_blocks
from ...formats.tars import MAX_MEMBERS
from .entries import FEWEST_VALUES, Entries, Opaque, below, numpy_entries, sizes, strides_of, unread_rest
from .pickle_files import PickleReader
from .regions import Region, zip_member

HEADER_BYTES = 2**14
"""Most bytes of the header of an array. NumPy would allocate what it states before it refuses more than 10,000."""
SPARSE_MATRIX = {"data.npy", "format.npy", "shape.npy"}
"""Members that scipy.sparse.save_npz writes."""


class Header(NamedTuple):
    """What an array says of itself, and how many bytes that takes."""

    shape: tuple[int, ...]
    fortran: bool
    dtype: np.dtype
    size: int

    @property
    def end(self) -> int:
        """Where its data ends, unless that is a pickle."""
        return self.size + math.prod(self.shape) * self.dtype.itemsize


def npy_header(start: bytes) -> Header:
    """Parse the first HEADER_BYTES of an array. Raises ValueError if they are damaged."""
    text_start = 10 if start[6] == 1 else 12
    return _parsed(start[: text_start + int.from_bytes(start[8:text_start], "little")])


@lru_cache(maxsize=16)  # thousands of arrays may have one header
def _parsed(header: bytes) -> Header:
    stream = io.BytesIO(header)
    read = npy.read_array_header_1_0 if npy.read_magic(stream) == (1, 0) else npy.read_array_header_2_0
    try:
        shape, fortran, dtype = read(stream)
    except (SyntaxError, tokenize.TokenError) as error:
        raise ValueError("a header that cannot be parsed") from error
    return Header(sizes(shape), fortran, dtype, stream.tell())


def npy_entries(region: Region) -> Entries:
    """The array of a file. Further ones, which were saved into the same open file, have the keys '1', '2' and so on."""
    entries: Entries = []
    pickles = PickleReader()
    for number in range(MAX_MEMBERS):
        start = region.read(HEADER_BYTES)
        if not start.startswith(npy.MAGIC_PREFIX):
            break
        found, region = _array(region, npy_header(start), pickles)
        entries += below(str(number or ""), found)
    return entries + unread_rest(region.size)


def npz_entries(region: Region, archive: zipfile.ZipFile) -> Entries:
    """The arrays of a zip. Only the header of a compressed one is unpacked, unless it holds Python objects."""
    if SPARSE_MATRIX.issubset(archive.namelist()) and {"indptr.npy", "row.npy"}.intersection(archive.namelist()):
        return [("", Opaque("a sparse matrix"))]
    entries: Entries = []
    pickles = PickleReader()
    for info in archive.infolist():
        blocks = partial(member_blocks, archive, info)
        member = zip_member(region, info, blocks)
        start = member.read(HEADER_BYTES) if info.compress_type == zipfile.ZIP_STORED else joined(blocks(), HEADER_BYTES)
        if info.filename.endswith(".npy") or start.startswith(npy.MAGIC_PREFIX):
            found, rest = _array(member, npy_header(start), pickles)
            entries += below(info.filename.removesuffix(".npy"), found + unread_rest(rest.size))
        elif member.size >= FEWEST_VALUES and not info.filename.endswith((".json", ".txt", ".yaml")):
            entries.append((info.filename, Opaque("a member that is no array", "unpack the file, which is a zip")))
    return entries


def _array(region: Region, header: Header, pickles: PickleReader) -> tuple[Entries, Region]:
    """The entries of the array at the start of a region, and what follows it."""
    data = region.part(header.size)
    if header.dtype.hasobject:
        return pickles.first(data)
    strides = strides_of(header.shape, header.dtype.itemsize, header.fortran)
    return numpy_entries(data, header.shape, header.dtype, strides), region.part(header.end)
