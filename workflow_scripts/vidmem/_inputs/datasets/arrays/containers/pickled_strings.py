"""The texts and byte strings of a loaded pickle. Long ones still lie in its file, and may be encoded there."""

from __future__ import annotations

import codecs
import io
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from ....._base.unpacking import BLOCK_BYTES
from ....._base.unpickling import LONG_BYTES, LongString
from .entries import Opaque, check_text_size
from .regions import LazyFile, Region, packed_region, reporting_damage

String = str | bytes | LongString
IMAGE_FILE = Opaque("an image file in a pickled string of bytes")
UNKNOWN_BYTES = Opaque("a pickled string of bytes")
ENCODED_IMAGE = re.compile(rb"\x89PNG|\xff\xd8\xff|GIF8[79]a|RIFF|data:(image|video)/|iVBORw0KGgo|/9j/")
"""The start of an image file, also in Base64."""
WORDS = re.compile(rb"([!-~]{1,80}\s+){5}[\s!-~]*")


def as_bytes(string: Any = b"", encoding: Any = "latin-1") -> bytes | LongString:
    """Replaces bytes, bytearray and codecs.encode. Up to protocol 2, Python 3 writes bytes as a text that is to be encoded."""
    if isinstance(string, LongString):
        return replace(string, is_text=False)
    return string if isinstance(string, bytes) else string.encode("latin-1")


def word(value: Any) -> str:
    """A short string of Python 2 or 3 as a text; '' for anything else."""
    if isinstance(value, bytes):
        return value.decode(errors="replace")
    return value if isinstance(value, str) else ""


def as_opaque(string: String, pickle: Region) -> Opaque | None:
    """The entry for a string that is an image file, or has many bytes that are no words; None for any other."""
    if not isinstance(string, LongString):
        return IMAGE_FILE if isinstance(string, bytes) and ENCODED_IMAGE.match(string) else None
    head = replace(string, size=min(string.size, 6 * LONG_BYTES))  # an escaped byte takes up to six
    start = pickle.part(string.start).read(LONG_BYTES) if string.is_text else next(_blocks(head, pickle))[:LONG_BYTES]
    if ENCODED_IMAGE.match(start):
        return IMAGE_FILE
    is_binary = not string.is_text and len(start) == LONG_BYTES and not WORDS.fullmatch(start)
    return UNKNOWN_BYTES if is_binary else None


def texts_of(strings: Sequence[String], pickle: Region) -> list[str]:
    """Load some strings as texts. Raises ClipError if they are damaged or too large."""

    def load(string: LongString) -> str:
        if string.is_text:
            return pickle.part(string.start).read(string.size).decode(string.codec, "replace")
        return word(b"".join(_blocks(string, pickle)))

    check_text_size(sum(string.size for string in strings if isinstance(string, LongString)))
    with reporting_damage():
        return [load(string) if isinstance(string, LongString) else word(string) for string in strings]


def region_of(string: Any, pickle: Region, size: int | None = None) -> Region:
    """The bytes of a string. Raises ValueError if it is no string, or cannot have the size.

    Args:
        size: how many there should be. It spares decoding a string only to count them.
    """
    if isinstance(string, bytes):
        region = Region(LazyFile(partial(io.BytesIO, string)), 0, len(string))
    elif not isinstance(string, LongString):
        raise ValueError("an array without data")
    elif not string.codec:
        region = pickle.part(string.start, string.size)
    else:
        count = sum(map(len, _blocks(string, pickle))) if size is None else min(size, string.size)
        region = packed_region(partial(_blocks, string, pickle, count), count)
    if size not in (None, region.size):
        raise ValueError(f"it claims {size:,} bytes, but has {region.size:,}")
    return region


def _blocks(string: LongString, pickle: Region, size: int | None = None) -> Iterator[bytes]:
    stored = pickle.part(string.start, string.size)
    blocks = (stored.part(start).read(BLOCK_BYTES) for start in range(0, stored.size, BLOCK_BYTES))
    count = 0
    for text in codecs.iterdecode(blocks, string.codec or "latin-1"):
        count += len(text)
        yield text.encode("latin-1")
    if not count or size not in (None, count):
        raise ValueError("its data is not what its header states")
