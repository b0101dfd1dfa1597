"""Safetensors: the length of a header, that header in JSON, and the numbers of all tensors."""

from __future__ import annotations

import json
import re

from .entries import Entries, array_in, below, sizes, unread_rest, unreadable_array
from .number_types import dtype_of
from .regions import Region

MOST_HEADER_BYTES = 10**8
"""The limit of the library safetensors."""
KINDS = {"F": "float", "BF": "bfloat", "I": "int", "U": "uint", "C": "complex"}


def safetensors_entries(region: Region) -> Entries:
    """The tensors of a file, by their names."""
    header_bytes = int.from_bytes(region.read(8), "little")
    data = region.part(8 + header_bytes)
    if header_bytes > MOST_HEADER_BYTES:
        raise ValueError(f"a header of {header_bytes:,} bytes")
    header = json.loads(region.part(8).read(header_bytes))
    header.pop("__metadata__", None)
    entries: Entries = []
    used = 0
    for key, tensor in header.items():
        start, end = sizes(tensor["data_offsets"])
        numbers = data.part(start, end - start)
        used += numbers.size
        shape = sizes(tensor["shape"])
        name = _torch_name(tensor["dtype"])
        dtype = dtype_of(name)
        entries += below(key, unreadable_array(name, shape) if dtype is None else [("", array_in(numbers, shape, dtype))])
    return entries + unread_rest(data.part(used).size)


def _torch_name(code: str) -> str:
    """What torch calls a type.

    >>> [_torch_name(code) for code in ("BF16", "BOOL", "F8_E4M3")]
    ['bfloat16', 'bool', 'float8_e4m3fn']
    """
    name = re.sub(r"^(BF|[FIUC])(?=\d)", lambda kind: KINDS[kind[0]], code[:40]).lower()
    return f"{name}fn" if name == "float8_e4m3" else name
