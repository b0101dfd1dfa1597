"""Read and write the image file directories (IFDs) of TIFF 6.0 and BigTIFF. Standard library only."""

from __future__ import annotations

import os
import struct
from collections.abc import Iterable, Mapping, Sequence
from enum import IntEnum
from itertools import accumulate
from typing import BinaryIO, NamedTuple

from ..errors import ClipError

SIGNATURES = (b"II*\0", b"MM\0*", b"II+\0", b"MM\0+")
SHORT = 3
LONG = 4
INTEGERS = {1: "B", SHORT: "H", LONG: "I", 8: "H", 9: "I", 13: "I", 16: "Q", 17: "Q", 18: "Q"}
"""Type of a field -> format of its values for `struct`. No field that is read here may be negative."""
VALUE_BYTES = {kind: struct.calcsize(code) for kind, code in INTEGERS.items()} | {5: 8, 10: 8, 11: 4, 12: 8}
"""Type of a field -> bytes of one value. The other types have one."""
MAX_FIELDS = 4096
MAX_VALUES = 2**20
"""Most values of a field that are read at once."""


class Tag(IntEnum):
    """The numbers of fields."""

    SUBFILE_FLAGS = 254
    OLD_SUBFILE_TYPE = 255
    WIDTH = 256
    HEIGHT = 257
    BITS = 258
    COMPRESSION = 259
    PHOTOMETRIC = 262
    DESCRIPTION = 270
    STRIP_OFFSETS = 273
    ORIENTATION = 274
    CHANNELS = 277
    STRIP_ROWS = 278
    STRIP_BYTES = 279
    PLANAR = 284
    PREDICTOR = 317
    TILE_WIDTH = 322
    TILE_HEIGHT = 323
    TILE_OFFSETS = 324
    TILE_BYTES = 325
    CHILDREN = 330
    EXTRA_CHANNELS = 338
    NUMBER_FORMAT = 339
    DEPTH = 32997
    TILE_DEPTH = 32998
    METAMORPH_PLANES = 33629


class Field(NamedTuple):
    """The type of a field, the number of its values, and their bytes."""

    kind: int
    length: int
    data: bytes


def damaged(what: str) -> ClipError:
    """The error for a file that contradicts itself."""
    return ClipError("undecodable", f"a damaged TIFF: {what}")


class Tiff:
    """An open file. Raises ClipError if it is no TIFF.

    Attributes:
        order, pointer: the byte order and the format of an offset, for `struct`.
        first: offset of the first directory.
    """

    def __init__(self, stream: BinaryIO) -> None:
        self._stream = stream
        self.size = stream.seek(0, os.SEEK_END)
        signature = self.read(0, 4)
        if signature not in SIGNATURES:
            raise damaged("it has no header")
        self.order = "<" if signature.startswith(b"II") else ">"
        self.pointer = "Q" if b"+" in signature else "I"
        self.first = self.number(struct.calcsize(self.pointer), self.pointer)

    def read(self, offset: int, size: int) -> bytes:
        """Some bytes of the file. Raises ClipError if it ends before them."""
        if offset + size > self.size:
            raise damaged("it ends too early")
        self._stream.seek(offset)
        return self._stream.read(size)

    def number(self, offset: int, code: str) -> int:
        """The number at an offset, in a format of `struct`."""
        return struct.unpack(self.order + code, self.read(offset, struct.calcsize(code)))[0]


class Directory:
    """The fields of one image. Their values are read on demand. Every method raises ClipError for a damaged file."""

    def __init__(self, tiff: Tiff, offset: int) -> None:
        self.tiff = tiff
        self.offset = offset
        counter, entry = ("Q", "HHQ8s") if tiff.pointer == "Q" else ("H", "HHI4s")
        n_fields = tiff.number(offset, counter)
        if not 0 < n_fields <= MAX_FIELDS:
            raise damaged("a page has no valid header")
        start = offset + struct.calcsize(counter)
        table = tiff.read(start, n_fields * struct.calcsize(tiff.order + entry))
        self._entries = {one[0]: one[1:] for one in struct.iter_unpack(tiff.order + entry, table)}
        self._end = start + len(table)

    def following(self) -> int:
        """Offset of the next directory; 0 after the last one."""
        return self.tiff.number(self._end, self.tiff.pointer)

    def length(self, tag: int) -> int:
        """Number of the values of a field; 0 if it is absent."""
        return self._entries[tag][1] if tag in self._entries else 0

    def field(self, tag: int, first: int = 0, most: int = MAX_VALUES) -> Field:
        """A field with at most `most` values from `first` on. An absent one has none."""
        kind, length, inline = self._entries.get(tag, (LONG, 0, b""))
        size = VALUE_BYTES.get(kind, 1)
        count = max(0, min(most, MAX_VALUES, length - first))
        if length * size <= len(inline):
            return Field(kind, count, inline[first * size : (first + count) * size])
        (offset,) = struct.unpack(self.tiff.order + self.tiff.pointer, inline)
        return Field(kind, count, self.tiff.read(offset + first * size, count * size))

    def fields(self, tags: Iterable[int]) -> dict[int, Field | int]:
        """Those of some fields that are present."""
        return {tag: self.field(tag) for tag in tags if self.length(tag)}

    def numbers(self, tag: int, first: int = 0, most: int = MAX_VALUES) -> tuple[int, ...]:
        """The values of a field of integers; see `field`."""
        kind, length, data = self.field(tag, first, most)
        if kind not in INTEGERS:
            raise damaged(f"its field {tag:d} has no integers")
        return struct.unpack(f"{self.tiff.order}{length}{INTEGERS[kind]}", data)

    def number(self, tag: int, default: int = 0) -> int:
        """The first value of a field of integers; the default if it is absent or 0."""
        return (self.length(tag) and self.numbers(tag, most=1)[0]) or default


def tiff_of(order: str, fields: Mapping[int, Field | int], segments: Sequence[bytes]) -> bytes:
    """A file of one image, from its fields and its encoded strips or tiles. `order` is the byte order of both."""

    def integers(*values: int) -> Field:
        if max(values) >= 2**32:
            raise damaged("a page states an impossible size")
        return Field(LONG, len(values), struct.pack(f"{order}{len(values)}I", *values))

    offsets, sizes = (Tag.TILE_OFFSETS, Tag.TILE_BYTES) if Tag.TILE_WIDTH in fields else (Tag.STRIP_OFFSETS, Tag.STRIP_BYTES)
    written = {tag: integers(field) if isinstance(field, int) else field for tag, field in fields.items()}
    written[sizes] = written[offsets] = integers(*map(len, segments))  # the offsets will take as much room
    values_at = 8 + 2 + 12 * len(written) + 4
    pixels_at = values_at + sum(len(field.data) for field in written.values() if len(field.data) > 4)
    written[offsets] = integers(*accumulate(map(len, segments[:-1]), initial=pixels_at))
    table = SIGNATURES[order == ">"] + struct.pack(f"{order}IH", 8, len(written))
    values = b""
    for tag, (kind, length, data) in sorted(written.items()):
        if len(data) > 4:
            table += struct.pack(f"{order}HHII", tag, kind, length, values_at + len(values))
            values += data
        else:
            table += struct.pack(f"{order}HHI4s", tag, kind, length, data)
    return b"".join([table, bytes(4), values, *segments])
