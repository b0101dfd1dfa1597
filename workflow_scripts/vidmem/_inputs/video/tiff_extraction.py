"""Make a page of a TIFF a file of its own, which is then read as any image is. The other pages are not touched.

tifffile finds the strips or tiles, and Pillow decompresses them. tifffile would need imagecodecs for LZW, JPEG and the
predictor of floating-point numbers, and that package adds 80 MB to an install.
Pillow lacks many types of numbers, and cannot part planes that are encoded together. It only decompresses such pages here.
"""

from __future__ import annotations

import io
import math
import struct
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from itertools import accumulate
from typing import TYPE_CHECKING, NamedTuple

import numpy as np
from PIL import Image

from ..._base.machine.faults import raise_if_machine_fault
from ...errors import ClipError
from .files import LOADING, File, state_of
from .size_limits import MAX_IMAGE_PIXELS, check_size, too_large
from .tiff_headers import SIGNATURES, damaged, directory_at, open_tiff, read_span
from .tiff_pages import Page
from .tiff_planes import BLACK_IS_ZERO, RGB, UNCOMPRESSED, Planes

if TYPE_CHECKING:
    from tifffile import TiffPage

OF_PIXELS = ("ImageWidth", "ImageLength", "PhotometricInterpretation", "Orientation", "ColorMap")
"""Tags that say what decoded values show."""
OF_CHANNELS = ("SamplesPerPixel", "BitsPerSample", "SampleFormat", "ExtraSamples")
OF_ENCODING = ("Compression", "Predictor", "RowsPerStrip", "TileWidth", "TileLength", "FillOrder", "T4Options", "T6Options")
OF_JPEG = ("JPEGTables", "YCbCrCoefficients", "YCbCrSubSampling", "YCbCrPositioning", "ReferenceBlackWhite")
BYTE_CODECS = (UNCOMPRESSED, 5, 8, 32773, 32946, 34925, 50000)
"""Compressions that know nothing of pixels: none, LZW, Deflate, PackBits, the older Deflate, LZMA and Zstandard."""
LONG = 4
"""The type of a tag with unsigned integers of 32 bits."""


class Tag(NamedTuple):
    """The type of a tag, the number of its values, and their bytes."""

    kind: int
    length: int
    data: bytes


def page_file(file: File, page: Page) -> bytes:
    """A TIFF that has only one page of a file. Raises ClipError if the page is damaged or too large.

    The fingerprint of a page is that of these bytes. If they change, stored audits take their pages for changed files.
    """
    with open_tiff(file) as tiff:
        directory, _ = directory_at(tiff, page.offset)
        planes = Planes(directory)
        check_size(planes.width, planes.height, MAX_IMAGE_PIXELS)
        tags = _copied(directory, OF_PIXELS)
        if planes.n_bands > 1:
            tags |= {"BitsPerSample": directory.bitspersample, "SampleFormat": directory.sampleformat}
        else:
            tags |= _copied(directory, OF_CHANNELS)
        if planes.segment_shape[0] > 1 or (planes.n_bands > 1 and not planes.is_planar):
            return _tiff_of(tiff.byteorder, tags, [_shared_plane(file, planes, page.plane).tobytes()])
        tags |= _copied(directory, OF_ENCODING + OF_JPEG)
        if planes.n_bands < planes.n_channels:
            tags |= _copied(directory, ["PlanarConfiguration"])
        return _tiff_of(tiff.byteorder, tags, [read_span(tiff, *span) for span in planes.spans(page.plane)])


def first_page(file: File, page: Page) -> File:
    """A file that shows a page when it is opened: the file itself, unless it begins with a thumbnail or a volume."""
    with open_tiff(file) as tiff:
        is_plain = page.offset == tiff.pages.first.offset and Planes(tiff.pages.first).count == 1
    return file if is_plain else page_file(file, page)


def unusual_values(file: File) -> tuple[np.ndarray, int] | None:
    """Values [H, W, 1 or 3] and EXIF orientation of the first image of a TIFF; None if Pillow reads it rightly."""
    with open_tiff(file) as tiff:
        planes = Planes(tiff.pages.first)
        if not _is_unusual(planes):
            return None
        check_size(planes.width, planes.height, MAX_IMAGE_PIXELS)
        values = _decoded(planes, 0)[0, ..., : 3 if planes.n_channels >= 3 else 1]
        native = np.float32 if _type_of(planes.directory) == "float16" else values.dtype.newbyteorder("=")
        return values.astype(native, copy=False), int(planes.directory.tags.valueof("Orientation", 1))


def _copied(directory: TiffPage, names: Iterable[str]) -> dict[str, Tag | int]:
    """Those of some tags that a directory has, as they are stored."""
    handle = directory.parent.filehandle
    copied: dict[str, Tag | int] = {}
    for name in names:
        if (tag := directory.tags.get(name)) and tag.count:
            handle.seek(tag.valueoffset)
            copied[name] = Tag(tag.dtype, tag.count, handle.read(tag.valuebytecount))
    return copied


def _tiff_of(order: str, tags: Mapping[str, Tag | int], segments: Sequence[bytes | memoryview]) -> bytes:
    """A file of one image, from its tags and its encoded strips or tiles. `order` is the byte order of both.

    tifffile writes no compression that it cannot encode itself, even if it is given encoded strips.
    """
    import tifffile

    def integers(*values: int) -> Tag:
        return Tag(LONG, len(values), struct.pack(f"{order}{len(values)}I", *values))

    offsets, sizes = ("TileOffsets", "TileByteCounts") if "TileWidth" in tags else ("StripOffsets", "StripByteCounts")
    written = {name: tag if isinstance(tag, Tag) else integers(tag) for name, tag in tags.items()}
    written[sizes] = written[offsets] = integers(*map(len, segments))  # the offsets will take as much room
    values_at = 8 + 2 + 12 * len(written) + 4
    pixels_at = values_at + sum(len(tag.data) for tag in written.values() if len(tag.data) > 4)
    written[offsets] = integers(*accumulate(map(len, segments[:-1]), initial=pixels_at))
    table = SIGNATURES[order == ">"] + struct.pack(f"{order}IH", 8, len(written))
    values = b""
    for code, (kind, length, data) in sorted((tifffile.TIFF.TAGS[name], tag) for name, tag in written.items()):
        if len(data) > 4:
            table += struct.pack(f"{order}HHII", code, kind, length, values_at + len(values))
            values += data
        else:
            table += struct.pack(f"{order}HHI4s", code, kind, length, data)
    return b"".join([table, bytes(4), values, *segments])


def _type_of(directory: TiffPage) -> str:
    """NumPy's name for the stored numbers; '' if they are complex, or do not fill a type of NumPy."""
    dtype = directory.dtype
    return dtype.name if dtype is not None and dtype.kind in "uif" and 8 * dtype.itemsize == directory.bitspersample else ""


def _is_unusual(planes: Planes) -> bool:
    directory = planes.directory
    name = _type_of(directory)
    if not name or directory.photometric not in (BLACK_IS_ZERO, RGB) or directory.compression not in BYTE_CODECS:
        return False
    if name == "uint8":
        return planes.n_channels > (4 if directory.photometric == RGB else 2)
    if planes.n_channels > 1:
        return name != "uint16" or planes.is_planar or directory.photometric != RGB or planes.n_channels > 4
    # Pillow swaps the bytes of compressed big-endian numbers twice.
    is_swapped = directory.parent.byteorder == ">" and directory.compression != UNCOMPRESSED
    return name != "uint16" and (is_swapped or name not in ("int16", "int32", "float32"))


def _shared_plane(file: File, planes: Planes, plane: int) -> np.ndarray:
    """Values [H, W, channels] of a plane whose strips or tiles hold others, too. These are decoded once for all of them."""
    with LOADING:
        kept = _kept(file, () if isinstance(file, bytes) else state_of(file), planes.directory.offset)
        if (spans := planes.spans(plane)) not in kept:
            if sum(values.nbytes for values in kept.values()) > MAX_IMAGE_PIXELS:
                kept.clear()
            kept[spans] = _decoded(planes, plane)
        depth, band = divmod(plane % planes.count, planes.n_bands)
        values = kept[spans][depth % planes.segment_shape[0]]
    return values[..., band : band + 1] if planes.n_bands > 1 and not planes.is_planar else values


@lru_cache(maxsize=2)
def _kept(file: File, state: tuple[int, ...], offset: int) -> dict[tuple, np.ndarray]:
    """The spans of some strips or tiles of a directory -> their values."""
    return {}


def _decoded(planes: Planes, plane: int) -> np.ndarray:
    """Values [tile depth, H, W, channels] of the strips or tiles that hold a plane, in the byte order of the file."""
    directory = planes.directory
    compression = directory.compression
    if not _type_of(directory) or compression not in BYTE_CODECS:
        stored = f"planes of {directory.bitspersample} bits with the TIFF compression {compression:d}"
        raise ClipError("undecodable", f"{stored}: save them as pages")
    dtype = np.dtype(_type_of(directory)).newbyteorder(directory.parent.byteorder)
    spans = planes.spans(plane)
    depth, rows, columns = planes.segment_shape
    _, down, across = planes.grid
    n_layers = len(spans) // (down * across)
    n_interleaved = 1 if planes.is_planar else planes.n_channels
    shape = (depth, down * rows, across * columns, n_layers, n_interleaved)
    if math.prod(shape) * dtype.itemsize > 3 * MAX_IMAGE_PIXELS:
        raise too_large(f"a page of more than {3 * MAX_IMAGE_PIXELS / 1e6:g} MB")
    values = np.empty(shape, dtype)
    for (layer, row, column), span in zip(np.ndindex(n_layers, down, across), spans):
        height = rows if directory.is_tiled else min(rows, planes.height - row * rows)
        encoded = read_span(directory.parent, *span)
        data = _decompressed(encoded, compression, depth * height, columns * n_interleaved * dtype.itemsize)
        segment = _without_predictor(data, directory.predictor or 1, dtype, n_interleaved)
        goal = values[:, row * rows : row * rows + height, column * columns : (column + 1) * columns, layer]
        goal[:] = segment.reshape(goal.shape)
    return values.reshape(*shape[:3], -1)[:, : planes.height, : planes.width]


def _decompressed(data: memoryview, compression: int, rows: int, row_bytes: int) -> np.ndarray:
    """A strip or a tile as uint8 [rows, row_bytes]. Pillow takes it for a grey image of that size."""
    try:
        if compression == UNCOMPRESSED:
            return np.frombuffer(data, np.uint8, rows * row_bytes).reshape(rows, row_bytes)
        tags = {"ImageWidth": row_bytes, "ImageLength": rows, "Compression": compression}
        tags |= {"BitsPerSample": 8, "PhotometricInterpretation": BLACK_IS_ZERO}
        with Image.open(io.BytesIO(_tiff_of("<", tags, [data])), formats=["TIFF"]) as image:
            return np.asarray(image)
    except (OSError, ValueError) as error:
        raise_if_machine_fault(error)
        raise damaged("the pixels of a page cannot be decoded") from error


def _without_predictor(data: np.ndarray, predictor: int, dtype: np.dtype, n_channels: int) -> np.ndarray:
    """The numbers in some rows of bytes.

    Predictor 2 stores the differences of neighbouring pixels. Predictor 3 first sorts the bytes of a row by significance.
    """
    if predictor == 1:
        return data.view(dtype)
    if predictor == 2:
        differences = data.view(f"{dtype.str[0]}u{dtype.itemsize}").reshape(len(data), -1, n_channels)
        return differences.cumsum(axis=1, dtype=f"u{dtype.itemsize}").view(dtype.newbyteorder("="))
    if predictor == 3:
        by_significance = data.reshape(len(data), -1, n_channels).cumsum(axis=1, dtype=np.uint8)
        return by_significance.reshape(len(data), dtype.itemsize, -1).transpose(0, 2, 1).copy().view(dtype.newbyteorder(">"))
    raise ClipError("undecodable", f"the TIFF predictor {predictor}: save the file without one")
