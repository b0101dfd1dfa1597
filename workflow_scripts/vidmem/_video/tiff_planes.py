"""Where the images of one directory lie. Standard library only.

A directory usually has one image. It has several planes if it is a volume, has grey channels, or heads a contiguous stack.
"""

from __future__ import annotations

import math
import re

from .size_limits import too_large
from .tiff_directories import Directory, Tag, damaged

BLACK_IS_ZERO = 1
RGB = 2
UNCOMPRESSED = 1
MAX_PAGE_BYTES = 500_000_000
"""Most stored bytes of a page. It is decoded from memory."""
IMAGEJ_COUNT = re.compile(rb"(?:ImageJ|SCIFIO)=.*?\nimages=(\d{1,18})", re.S)
TIFFFILE_SHAPE = re.compile(rb'\{"shape": \[([\d, ]+)\].*"truncated": true', re.S)
DESCRIPTION_BYTES = 4096


class Planes:
    """The geometry of a directory. Raises ClipError if that is damaged.

    Attributes:
        is_planar: whether each channel has strips or tiles of its own.
        n_bands: number of the channels that are grey images of their own; 1 for a colour image.
        segment_shape: depth, height and width of a strip or a tile.
        grid: number of the strips or tiles along these axes.
        count: number of the planes, each slice with all its bands in a row.
    """

    def __init__(self, directory: Directory) -> None:
        self.directory = directory
        number = directory.number
        self.width = number(Tag.WIDTH)
        self.height = number(Tag.HEIGHT)
        if not self.width or not self.height:
            raise damaged("a page has no size")
        self.n_channels = number(Tag.CHANNELS, 1)
        self.is_planar = self.n_channels > 1 and number(Tag.PLANAR) == 2
        has_alpha = self.n_channels == 2 and number(Tag.EXTRA_CHANNELS) > 0
        # GDAL calls every image of 16 bits grey, also one of red, green and blue.
        is_colour = number(Tag.PHOTOMETRIC) > BLACK_IS_ZERO or (self.n_channels == 3 and not self.is_planar)
        self.n_bands = 1 if is_colour or has_alpha else self.n_channels
        rows = number(Tag.TILE_HEIGHT) or min(self.height, number(Tag.STRIP_ROWS, self.height))
        self.segment_shape = (number(Tag.TILE_DEPTH, 1), rows, number(Tag.TILE_WIDTH, self.width))
        shape = (number(Tag.DEPTH, 1), self.height, self.width)
        self.grid = [math.ceil(whole / part) for whole, part in zip(shape, self.segment_shape)]
        self.count = shape[0] * self.n_bands
        is_tiled = directory.length(Tag.TILE_OFFSETS)
        self._offsets = Tag.TILE_OFFSETS if is_tiled else Tag.STRIP_OFFSETS
        self._sizes = Tag.TILE_BYTES if is_tiled else Tag.STRIP_BYTES
        if self.count > 1 and directory.length(self._offsets) < math.prod(self.grid) * self._n_layers:
            raise damaged("it states more images than it has")

    @property
    def _n_layers(self) -> int:
        return self.n_channels if self.is_planar else 1

    @property
    def _raw_bytes(self) -> int:
        return math.ceil(self.width * self.n_channels * self.directory.number(Tag.BITS, 1) / 8) * self.height

    def n_stated(self, is_alone: bool) -> int:
        """Number of the planes, with those that follow without a directory. `is_alone` says that the file has no other.

        ImageJ writes stacks above 4 GB in this way, MetaMorph all, and tifffile with `truncate`.
        """
        description = self.directory.field(Tag.DESCRIPTION, most=DESCRIPTION_BYTES).data
        n_images = self.directory.length(Tag.METAMORPH_PLANES) * is_alone
        if found := TIFFFILE_SHAPE.match(description):
            n_images = math.prod(map(int, re.findall(rb"\d+", found[1]))) // (self.width * self.height * self.n_channels)
        elif is_alone and self._is_raw() and (found := IMAGEJ_COUNT.match(description)):
            n_images = int(found[1])
        return max(self.count, n_images * self.n_bands)

    def n_present(self) -> int:
        """Most planes that the file has room for."""
        room = self.directory.tiff.size - self.directory.number(self._offsets)
        return max(self.count, room // self._raw_bytes * self.n_bands * self._is_raw())

    def _is_raw(self) -> bool:
        return self.directory.number(Tag.COMPRESSION, UNCOMPRESSED) == UNCOMPRESSED

    def spans(self, plane: int) -> tuple[tuple[int, int], ...]:
        """Offset and size in bytes of each strip or tile that holds a part of a plane."""
        n_before, inside = divmod(plane, self.count)
        depth, band = divmod(inside, self.n_bands)
        n_segments = self.grid[1] * self.grid[2]
        shift = n_before * self._raw_bytes * (self.count // self.n_bands)
        found: list[tuple[int, int]] = []
        for layer in [band] if self.is_planar and self.n_bands > 1 else range(self._n_layers):
            first = (layer * self.grid[0] + depth // self.segment_shape[0]) * n_segments
            offsets, sizes = (self.directory.numbers(tag, first, n_segments) for tag in (self._offsets, self._sizes))
            if min(len(offsets), len(sizes)) < n_segments or not all(sizes):
                raise damaged("a page lacks some of its pixels")
            # Some writers state the bytes of the whole stack for its first page.
            most = self._raw_bytes if self._is_raw() and not self.directory.length(Tag.TILE_WIDTH) else max(sizes)
            found += [(offset + shift, min(size, most)) for offset, size in zip(offsets, sizes)]
        if sum(size for _, size in found) > MAX_PAGE_BYTES:
            raise too_large(f"a page of more than {MAX_PAGE_BYTES / 1e6:g} MB")
        return tuple(found)
