"""Make a page of a TIFF a file of its own, which is then read as any image is. The other pages are not touched.

Pillow lacks many types of numbers, and cannot part planes that are encoded together. It only decompresses such pages here.
"""

from __future__ import annotations

import io
import math
from functools import lru_cache

import numpy as np
from PIL import Image

from .._base.machine.faults import raise_if_machine_fault
from ..errors import ClipError
from .files import LOADING, File, open_content, state_of
from .size_limits import MAX_IMAGE_PIXELS, check_size, too_large
from .tiff_directories import Directory, Tag, Tiff, damaged, tiff_of
from .tiff_pages import Page
from .tiff_planes import BLACK_IS_ZERO, RGB, UNCOMPRESSED, Planes

OF_PIXELS = (Tag.WIDTH, Tag.HEIGHT, Tag.PHOTOMETRIC, Tag.ORIENTATION, 320)
"""Fields that say what decoded values show. The last one is the palette."""
OF_CHANNELS = (Tag.CHANNELS, Tag.BITS, Tag.NUMBER_FORMAT, Tag.EXTRA_CHANNELS)
OF_ENCODING = (Tag.COMPRESSION, Tag.PLANAR, Tag.PREDICTOR, Tag.STRIP_ROWS, Tag.TILE_WIDTH, Tag.TILE_HEIGHT)
OF_CODECS = (266, 292, 293, 347, 529, 530, 531, 532)
"""Fields with the order of bits, the options of faxes, the tables of JPEG and the definition of YCbCr."""
BYTE_CODECS = (UNCOMPRESSED, 5, 8, 32773, 32946, 34925, 50000)
"""Compressions that know nothing of pixels: none, LZW, Deflate, PackBits, the older Deflate, LZMA and Zstandard."""
KINDS = {1: "u", 2: "i", 3: "f"}
"""Number format of TIFF -> that of NumPy."""
TYPES = "u8 u16 u32 u64 i8 i16 i32 i64 f16 f32 f64".split()


def page_file(file: File, page: Page) -> bytes:
    """A TIFF that has only one page of a file. Raises ClipError if the page is damaged or too large."""
    with open_content(file) as stream:
        tiff = Tiff(stream)
        directory = Directory(tiff, page.offset)
        planes = Planes(directory)
        check_size(planes.width, planes.height, MAX_IMAGE_PIXELS)
        fields = directory.fields(OF_PIXELS)
        if planes.n_bands > 1:
            fields |= {tag: directory.number(tag, 1) for tag in (Tag.BITS, Tag.NUMBER_FORMAT)}
        else:
            fields |= directory.fields(OF_CHANNELS)
        if planes.segment_shape[0] > 1 or (planes.n_bands > 1 and not planes.is_planar):
            return tiff_of(tiff.order, fields, [_shared_plane(file, planes, page.plane).tobytes()])
        fields |= directory.fields(OF_ENCODING + OF_CODECS)
        if planes.n_bands == planes.n_channels:
            fields.pop(Tag.PLANAR, None)
        return tiff_of(tiff.order, fields, [tiff.read(*span) for span in planes.spans(page.plane)])


def first_page(file: File, page: Page) -> File:
    """A file that shows a page when it is opened: the file itself, unless it begins with a thumbnail or a volume."""
    with open_content(file) as stream:
        tiff = Tiff(stream)
        is_plain = page.offset == tiff.first and Planes(Directory(tiff, page.offset)).count == 1
    return file if is_plain else page_file(file, page)


def unusual_values(file: File) -> tuple[np.ndarray, int] | None:
    """Values [H, W, 1 or 3] and EXIF orientation of the first image of a TIFF; None if Pillow reads it rightly."""
    with open_content(file) as stream:
        tiff = Tiff(stream)
        planes = Planes(Directory(tiff, tiff.first))
        if not _is_unusual(planes):
            return None
        check_size(planes.width, planes.height, MAX_IMAGE_PIXELS)
        values = _decoded(planes, 0)[0, ..., : 3 if planes.n_channels >= 3 else 1]
        native = np.float32 if _type_of(planes) == "f16" else values.dtype.newbyteorder("=")
        return values.astype(native, copy=False), planes.directory.number(Tag.ORIENTATION, 1)


def _type_of(planes: Planes) -> str:
    number = planes.directory.number
    return f"{KINDS.get(number(Tag.NUMBER_FORMAT, 1), 'c')}{number(Tag.BITS, 1)}"


def _is_unusual(planes: Planes) -> bool:
    name = _type_of(planes)
    photometric = planes.directory.number(Tag.PHOTOMETRIC)
    compression = planes.directory.number(Tag.COMPRESSION, UNCOMPRESSED)
    if name not in TYPES or photometric not in (BLACK_IS_ZERO, RGB) or compression not in BYTE_CODECS:
        return False
    if name == "u8":
        return planes.n_channels > (4 if photometric == RGB else 2)
    if planes.n_channels > 1:
        return name != "u16" or planes.is_planar or photometric != RGB or planes.n_channels > 4
    # Pillow swaps the bytes of compressed big-endian numbers twice.
    is_swapped = planes.directory.tiff.order == ">" and compression != UNCOMPRESSED
    return name != "u16" and (is_swapped or name not in ("i16", "i32", "f32"))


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
    name = _type_of(planes)
    compression = directory.number(Tag.COMPRESSION, UNCOMPRESSED)
    if name not in TYPES or compression not in BYTE_CODECS:
        raise ClipError("undecodable", f"planes of type {name} with the TIFF compression {compression}: save them as pages")
    dtype = np.dtype(f"{directory.tiff.order}{name[0]}{int(name[1:]) // 8}")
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
        height = rows if directory.length(Tag.TILE_WIDTH) else min(rows, planes.height - row * rows)
        data = _decompressed(directory.tiff.read(*span), compression, depth * height, columns * n_interleaved * dtype.itemsize)
        segment = _without_predictor(data, directory.number(Tag.PREDICTOR, 1), dtype, n_interleaved)
        goal = values[:, row * rows : row * rows + height, column * columns : (column + 1) * columns, layer]
        goal[:] = segment.reshape(goal.shape)
    return values.reshape(*shape[:3], -1)[:, : planes.height, : planes.width]


def _decompressed(data: bytes, compression: int, rows: int, row_bytes: int) -> np.ndarray:
    """A strip or a tile as uint8 [rows, row_bytes]. Pillow takes it for a grey image of that size."""
    try:
        if compression == UNCOMPRESSED:
            return np.frombuffer(data, np.uint8, rows * row_bytes).reshape(rows, row_bytes)
        fields: dict[int, int] = {Tag.WIDTH: row_bytes, Tag.HEIGHT: rows, Tag.COMPRESSION: compression}
        fields |= {Tag.BITS: 8, Tag.PHOTOMETRIC: BLACK_IS_ZERO}
        with Image.open(io.BytesIO(tiff_of("<", fields, [data])), formats=["TIFF"]) as image:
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
