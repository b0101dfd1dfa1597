"""Safetensors. The library reads and checks the header.

The numbers are mapped like those of the other formats, because the library gives only copies, and no float8 without torch.
"""

from __future__ import annotations

import math
import re
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from .entries import Entries, array_in, below, sizes, unreadable_array
from .number_types import dtype_of
from .regions import Region

MOST_HEADER_BYTES = 10**8
"""The library refuses a longer header."""
KINDS = {"F": "float", "BF": "bfloat", "I": "int", "U": "uint", "C": "complex"}


def safetensors_entries(region: Region) -> Entries:
    """The tensors of a file, by their names. Raises ValueError if it is damaged."""
    from safetensors import SafetensorError, safe_open

    start = 8 + int.from_bytes(region.read(8), "little")
    try:
        with _header_file(region, start) as path, safe_open(path, "numpy", backend="pread") as file:
            tensors = [(key, file.get_slice(key).get_shape(), file.get_slice(key).get_dtype()) for key in file.offset_keys()]
    except SafetensorError as error:
        raise ValueError(f"no whole safetensors file: {str(error).split(': ', 1)[-1]}") from error
    entries: Entries = []
    for key, stated_shape, code in tensors:  # the library has checked that they follow each other without gaps
        shape = sizes(stated_shape)
        name = _torch_name(code)
        dtype = dtype_of(name)
        entries += below(
            key, unreadable_array(name, shape) if dtype is None else [("", array_in(region.part(start), shape, dtype))]
        )
        start += math.prod(shape) * _bits(code) // 8
    return entries


@contextmanager
def _header_file(region: Region, header_end: int) -> Iterator[Path]:
    """A path for the library. A file that is compressed or in an archive has none, so its header is copied into a new file."""
    if region.file.path and region == region.file.whole():
        yield region.file.path
        return
    with tempfile.TemporaryDirectory() as folder:
        with open(path := Path(folder, "header.safetensors"), "wb") as copy:
            copy.write(region.read(min(header_end, 8 + MOST_HEADER_BYTES)))
            copy.truncate(region.size)
        yield path


def _bits(code: str) -> int:
    """The size of one number of a type.

    >>> [_bits(code) for code in ("BF16", "BOOL", "F6_E2M3")]
    [16, 8, 6]
    """
    digits = re.search(r"\d+", code)
    return int(digits[0]) if digits else 8


def _torch_name(code: str) -> str:
    """What torch calls a type.

    >>> [_torch_name(code) for code in ("BF16", "BOOL", "F8_E4M3")]
    ['bfloat16', 'bool', 'float8_e4m3fn']
    """
    name = re.sub(r"^(BF|[FIUC])(?=\d)", lambda kind: KINDS[kind[0]], code).lower()
    return f"{name}fn" if name == "float8_e4m3" else name
