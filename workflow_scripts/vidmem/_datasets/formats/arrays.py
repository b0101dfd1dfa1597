"""Batches of images or videos in .npy and .npz files, told from latents by their shape and values. No pickle is read."""

from __future__ import annotations

import io
import math
import re
import struct
import tokenize
import zipfile
from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import IO, NamedTuple

import numpy as np
from numpy.lib import format as npy

from ..._base.machine.faults import raise_if_machine_fault, suppress_file_faults
from ..._base.unpacking import joined, member_blocks
from ..._video.files import LOADING, check_file, state_of
from ..._video.size_limits import MAX_FRAME_PIXELS, MAX_IMAGE_PIXELS, check_size, strips
from ...errors import ClipError
from ..items.guesses import spread
from .archives import FAULTS, LARGEST_MEMBER, too_large, unpacked

CACHED = re.compile(r"latent|embed|hidden|feature|noise|sigma", re.I)
MASKS = re.compile(r"(^|_)(mask|label)s?($|_)", re.I)
"""Names of floating-point arrays, and of any arrays, that trainers and evaluation scripts store beside pixels."""
SIDE = 16
"""Fewest pixels of the side of a frame."""
HEADER_BYTES = 2**14
"""Most bytes of the header of an array. NumPy would allocate what it states before it refuses more than 10,000."""
RANGES = ((0, 1), (-1, 1), (0, 255))
"""Ranges of floating-point pixels. A decoder's output may exceed them by a quarter."""


class Batch(NamedTuple):
    """An array of pixels: its name in the file ('' in a .npy), its items, the frames of each, and the range of its values.

    The range is 0 to 0 for integers of more than 8 bits, whose levels are scaled as those of an image file are.
    """

    key: str
    items: int
    frames: int
    low: int
    high: int


class Header(NamedTuple):
    """What an array says of itself, and how many bytes that takes."""

    shape: tuple[int, ...]
    fortran: bool
    dtype: np.dtype
    size: int


def _header(start: bytes) -> Header:
    stream = io.BytesIO(start)
    read = npy.read_array_header_1_0 if npy.read_magic(stream) == (1, 0) else npy.read_array_header_2_0
    shape, fortran, dtype = read(stream)
    return Header(shape, fortran, dtype, stream.tell())


def _headers(path: Path) -> Iterator[tuple[str, Header, int]]:
    """Name and header of each array, and the bytes that it unpacks to; 0 if it is not compressed."""
    if path.suffix.lower() == ".npy":
        with open(path, "rb") as file:
            yield "", _header(file.read(HEADER_BYTES)), 0
        return
    with zipfile.ZipFile(path) as archive:
        for info in archive.infolist():
            header = _header(joined(member_blocks(archive, info), HEADER_BYTES))
            yield info.filename.removesuffix(".npy"), header, info.file_size * (info.compress_type != zipfile.ZIP_STORED)


def axes_of(shape: tuple[int, ...], dtype: np.dtype) -> tuple[int | None, ...] | None:
    """Which axes of an array are its items, frames, rows, columns and channels; None for an array that holds no pixels.

    Only bytes may have four channels: floating-point numbers with four are the latents of Stable Diffusion.

    >>> axes_of((8, 3, 16, 64, 64), np.dtype("float16")), axes_of((8, 4, 64, 64), np.dtype("float16"))
    ((0, 2, 3, 4, 1), None)
    """
    channels = (3, 1, 4) if dtype == np.uint8 else (3, 1)
    orders: dict[int, list[tuple[int | None, ...]]] = {
        3: [(None, None, 0, 1, 2), (None, None, 1, 2, 0), (0, None, 1, 2, None)],
        4: [(0, None, 1, 2, 3), (0, None, 2, 3, 1), (None, 1, 2, 3, 0)],
        5: [(0, 1, 2, 3, 4), (0, 1, 3, 4, 2), (0, 2, 3, 4, 1)],
    }
    for wanted in (*channels, None) if dtype.kind in "uif" and all(shape) else ():
        for order in orders.get(len(shape), ()):
            _, _, height, width, found = (None if axis is None else shape[axis] for axis in order)
            if found == wanted and min(height or 0, width or 0) >= SIDE:
                return order
    return None


def batches_in(path: Path, most_gb: float) -> list[Batch]:
    """The arrays of pixels in a file; none in a cache of latents.

    Raises:
        ClipError: the file may hold pixels, and cannot be read.
    """
    check_file(path)
    found, doubt, total = [], "", 0
    try:
        for key, (shape, _, dtype, _), size in _headers(path):
            if _holds_prompts(key, dtype) and size > min(most_gb * 1e9, LARGEST_MEMBER):
                raise ClipError("skipped", f"its array {key} unpacks to {size / 1e9:.3g} GB: put the prompts into a list")
            if MASKS.search(key) or (dtype.kind != "u" and CACHED.search(key)):
                continue
            if dtype.hasobject:
                doubt = "an array of Python objects, which only a pickle reads: save it as numbers"
            elif order := axes_of(shape, dtype):
                frames, height, width = (1 if axis is None else shape[axis] for axis in order[1:4])
                check_size(width, height, MAX_FRAME_PIXELS if frames > 1 else MAX_IMAGE_PIXELS)
                if (total := total + size) > most_gb * 1e9:
                    raise too_large(most_gb)
                array = open_array(path, key)
                found += [Batch(key, len(array), array.shape[1], *span)] if (span := _range_of(array)) else []
            elif dtype.kind in "ui" and dtype.itemsize <= 2 and shape[1:] and math.prod(shape) >= SIDE**3:
                doubt = f"an array of shape {shape}: save it as items x height x width x channels"
    except (*FAULTS, SyntaxError, TypeError, tokenize.TokenError) as error:
        raise_if_machine_fault(error)
        raise ClipError("undecodable", f"a damaged array: {str(error)[:80]}") from error
    if doubt and not found:
        raise ClipError("skipped", doubt)
    return found


def prompts_in(path: Path, count: int) -> list[str]:
    """The texts of an array `prompts` or `captions` of a .npz, if it has one for each item; else none."""
    with suppress_file_faults(*FAULTS):
        for key, (shape, _, dtype, offset), _ in _headers(path):
            if _holds_prompts(key, dtype) and shape == (count,):
                with _stored(path, key) as file:
                    return np.memmap(file, dtype, "r", file.tell() + offset, shape).tolist()
    return []


def _holds_prompts(key: str, dtype: np.dtype) -> bool:
    return key.lower().removesuffix("s") in ("prompt", "caption", "text") and dtype.kind == "U"


def _range_of(array: np.ndarray) -> tuple[int, int] | None:
    """Values of black and white, by some frames; None for no pixels. Raises ClipError if colours have no known range."""
    if array.dtype == np.uint8:
        return 0, 255
    places = spread(range(array.shape[0] * array.shape[1]), 64)  # not first frames alone: a video may fade in
    frames = (array[divmod(place, array.shape[1])] for place in places)
    parts = (np.nan_to_num(np.asarray(frame[rows], np.float32)) for frame in frames for rows in strips(*frame.shape[:2]))
    ends = [float(end) for part in parts for end in (part.min(), part.max())]
    low, high = min(ends), max(ends)
    if array.dtype.kind != "f":
        return (0, 255) if low >= 0 and high <= 255 else (0, 0)
    for black, white in RANGES:
        slack = (white - black) / 4
        # Normalised images and latents lie within 0 to 255, too, but only at its very beginning.
        if black - slack <= low < high <= white + slack and (white == 1 or (high > 32 and low > -high / 4)):
            return black, white
    if array.shape[-1] == 3 and low < high:
        raise ClipError("skipped", f"an array of values {low:.3g} to {high:.3g}, not 0 to 1, -1 to 1 or 0 to 255")
    return None


def open_array(path: Path, key: str) -> np.ndarray:
    """An array of pixels as [items, frames, H, W, channels], mapped from its file. Raises ClipError if there is none."""
    check_file(path)
    with LOADING, suppress_file_faults(*FAULTS, KeyError):
        if (found := _open_array(path, key, state_of(path))) is not None:
            return found
    raise ClipError("undecodable", "a damaged array")


@lru_cache(maxsize=2)
def _open_array(path: Path, key: str, state: tuple[int, ...]) -> np.ndarray | None:
    with _stored(path, key) as file:
        start = file.tell()
        shape, fortran, dtype, size = _header(file.read(HEADER_BYTES))
        if (order := axes_of(shape, dtype)) is None:
            return None
        array = np.memmap(file, dtype, "r", start + size, shape, "F" if fortran else "C")
    present = array.transpose([axis for axis in order if axis is not None])
    return np.expand_dims(present, [place for place, axis in enumerate(order) if axis is None])


def _stored(path: Path, key: str) -> IO[bytes]:
    """A file in which an array lies uncompressed, at the place where it begins."""
    if path.suffix.lower() == ".npy":
        return open(path, "rb")
    with zipfile.ZipFile(path) as archive:
        info = archive.getinfo(f"{key}.npy")
        if info.compress_type != zipfile.ZIP_STORED:
            file, whole = unpacked(member_blocks(archive, info))
            if not whole:
                file.close()
                raise zipfile.BadZipFile("its data is not what its header states")
            return file
    file = open(path, "rb")
    file.seek(info.header_offset + 26)  # the lengths of the two last fields of a zip's local header
    file.seek(sum(struct.unpack("<HH", file.read(4))), 1)
    return file


def as_bytes(frame: np.ndarray, low: int, high: int) -> np.ndarray:
    """A frame [H, W, C] with values from `low` to `high` as uint8 [H, W, 3 or 4]. Raises ClipError if it has no numbers."""
    pixels = np.empty((*frame.shape[:2], max(3, frame.shape[2])), np.uint8)
    for rows in strips(*frame.shape[:2]):
        if not np.isfinite(frame[rows]).all():
            raise ClipError("undecodable", "pixels that are not numbers")
        pixels[rows] = np.round(np.clip((frame[rows].astype(np.float32) - low) * 255 / (high - low), 0, 255))
    return pixels
