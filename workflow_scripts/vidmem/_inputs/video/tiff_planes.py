"""Where the images of one directory lie.

A directory usually has one image. It has several planes if it is a volume, has grey channels, or heads a contiguous stack.
"""

from __future__ import annotations

import json
import math
from typing import TYPE_CHECKING

from .size_limits import too_large
from .tiff_headers import damaged

if TYPE_CHECKING:
    from tifffile import TiffPage

BLACK_IS_ZERO = 1
RGB = 2
UNCOMPRESSED = 1
MAX_PAGE_BYTES = 500_000_000
"""Most stored bytes of a page. It is decoded from memory."""


class Planes:
    """The geometry of a directory. Raises ClipError if that is damaged.

    Attributes:
        is_planar: whether each channel has strips or tiles of its own.
        n_bands: number of the channels that are grey images of their own; 1 for a colour image.
        segment_shape: depth, height and width of a strip or a tile.
        grid: number of the strips or tiles along these axes.
        count: number of the planes, each slice with all its bands in a row.
    """

    def __init__(self, directory: TiffPage) -> None:
        self.directory = directory
        self._n_layers, depth, self.height, self.width, n_interleaved = directory.shaped
        if not all(isinstance(length, int) and length > 0 for length in directory.shaped):
            raise damaged("a page has no size")
        self.n_channels = self._n_layers * n_interleaved
        self.is_planar = self._n_layers > 1
        has_alpha = self.n_channels == 2 and any(directory.extrasamples)
        # GDAL calls every image of 16 bits grey, also one of red, green and blue.
        is_colour = directory.photometric > BLACK_IS_ZERO or n_interleaved == 3
        self.n_bands = 1 if is_colour or has_alpha else self.n_channels
        rows = directory.tilelength or directory.rowsperstrip or self.height
        self.segment_shape = (directory.tiledepth, rows, directory.tilewidth or self.width)
        self.grid = [math.ceil(whole / part) for whole, part in zip((depth, self.height, self.width), self.segment_shape)]
        self.count = depth * self.n_bands
        self._is_raw = directory.compression == UNCOMPRESSED
        if self.count > 1 and len(directory.dataoffsets) < math.prod(self.grid) * self._n_layers:
            raise damaged("it states more images than it has")

    @property
    def _raw_bytes(self) -> int:
        bits = self.directory.bitspersample
        return math.ceil(self.width * (sum(bits) if isinstance(bits, tuple) else bits * self.n_channels) / 8) * self.height

    def n_stated(self, is_alone: bool) -> int:
        """Number of the planes, with those that follow without a directory. `is_alone` says that the file has no other.

        ImageJ writes stacks above 4 GB in this way, MetaMorph all, and tifffile with `truncate`.
        """
        directory = self.directory
        n_images = 0
        if '"truncated": true' in (description := directory.shaped_description or ""):
            n_images = math.prod(map(int, json.loads(description)["shape"])) // (self.width * self.height * self.n_channels)
        elif is_alone and self._is_raw and directory.is_imagej:
            n_images = int((directory.parent.imagej_metadata or {}).get("images", 0))
        elif is_alone and "UIC2tag" in directory.tags:
            n_images = directory.tags["UIC2tag"].count
        return max(self.count, n_images * self.n_bands)

    def n_present(self) -> int:
        """Most planes that the file has room for."""
        room = self.directory.parent.filehandle.size - self.directory.dataoffsets[0]
        return max(self.count, room // self._raw_bytes * self.n_bands * self._is_raw)

    def spans(self, plane: int) -> tuple[tuple[int, int], ...]:
        """Offset and size in bytes of each strip or tile that holds a part of a plane."""
        n_before, inside = divmod(plane, self.count)
        depth, band = divmod(inside, self.n_bands)
        n_segments = self.grid[1] * self.grid[2]
        shift = n_before * self._raw_bytes * (self.count // self.n_bands)
        found: list[tuple[int, int]] = []
        for layer in [band] if self.is_planar and self.n_bands > 1 else range(self._n_layers):
            first = (layer * self.grid[0] + depth // self.segment_shape[0]) * n_segments
            offsets = self.directory.dataoffsets[first : first + n_segments]
            sizes = self.directory.databytecounts[first : first + n_segments]
            if min(len(offsets), len(sizes)) < n_segments or not all(sizes):
                raise damaged("a page lacks some of its pixels")
            # Some writers state the bytes of the whole stack for its first page.
            most = self._raw_bytes if self._is_raw and not self.directory.is_tiled else max(sizes)
            found += [(offset + shift, min(size, most)) for offset, size in zip(offsets, sizes)]
        if sum(size for _, size in found) > MAX_PAGE_BYTES:
            raise too_large(f"a page of more than {MAX_PAGE_BYTES / 1e6:g} MB")
        return tuple(found)
