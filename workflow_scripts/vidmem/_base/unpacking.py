"""Compressed data, unpacked block by block, whatever it states of its size. Standard library only."""

from __future__ import annotations

import bz2
import copy
import gzip
import io
import lzma
import struct
import zipfile
import zlib
from collections.abc import Callable, Iterator
from functools import partial
from typing import IO

BLOCK_BYTES = 2**16
MAX_DICTIONARY_BYTES = 2**29
"""Most memory of LZMA's decoder. The highest presets of xz and 7-Zip need 64 to 256 MiB."""
Decompressor = bz2.BZ2Decompressor | lzma.LZMADecompressor


def file_blocks(file: IO[bytes]) -> Iterator[bytes] | None:
    """The unpacked content of a gzip, bzip2 or xz file, or of several in a row; None for any other file.

    The iterator raises what the libraries raise on damaged data.
    """
    start = file.read(8)
    file.seek(0)
    if start.startswith(b"\x1f\x8b"):
        return iter(partial(gzip.GzipFile(fileobj=file).read1, BLOCK_BYTES), b"")
    if start.startswith(b"BZh"):
        return _streams(file, bz2.BZ2Decompressor)
    if start.startswith(b"\xfd7zXZ"):
        return _streams(file, partial(lzma.LZMADecompressor, memlimit=MAX_DICTIONARY_BYTES))
    return None


def _streams(file: IO[bytes], new: Callable[[], Decompressor]) -> Iterator[bytes]:
    """bz2.open and lzma.open take a second stream that is padded or damaged for the end of the file."""
    data = b""
    while data := data or file.read(BLOCK_BYTES):
        if data := data.lstrip(b"\0"):
            yield from _stream(file, decompressor := new(), data)
            if not decompressor.eof:
                raise EOFError("the compressed data ends too early")
            data = decompressor.unused_data


def _stream(file: IO[bytes], decompressor: Decompressor, data: bytes = b"") -> Iterator[bytes]:
    while not decompressor.eof and (not decompressor.needs_input or (data := data or file.read(BLOCK_BYTES))):
        yield decompressor.decompress(data, BLOCK_BYTES)
        data = b""


def member_blocks(archive: zipfile.ZipFile, info: zipfile.ZipInfo) -> Iterator[bytes]:
    """The content of a member of a zip. zipfile would unpack any amount of bzip2 or LZMA at once.

    Raises:
        zipfile.BadZipFile: it has another size or checksum than it states. Damaged data raises the errors of its library.
    """
    size = checksum = 0
    for block in _member_blocks(archive, info):
        if (size := size + len(block)) > info.file_size:
            if info.compress_type != zipfile.ZIP_LZMA or info.flag_bits & 2:
                raise zipfile.BadZipFile("a member holds more than it states")
            block = block[: info.file_size - size]  # LZMA without an end mark goes on with what is left in its decoder
        checksum = zlib.crc32(block, checksum)
        yield block
        if size > info.file_size:
            break
    if size < info.file_size or checksum != info.CRC:
        raise zipfile.BadZipFile("a member does not have the size and the checksum that it states")


def _member_blocks(archive: zipfile.ZipFile, info: zipfile.ZipInfo) -> Iterator[bytes]:
    unchecked = copy.copy(info)
    del unchecked.CRC
    own = info.compress_type in (zipfile.ZIP_BZIP2, zipfile.ZIP_LZMA)
    unchecked.compress_type = zipfile.ZIP_STORED if own else info.compress_type
    unchecked.file_size = info.compress_size if own else info.file_size + 1
    with archive.open(unchecked) as stream:
        if not own:
            yield from iter(partial(stream.read, BLOCK_BYTES), b"")
        else:
            bzip2 = info.compress_type == zipfile.ZIP_BZIP2
            yield from _stream(stream, bz2.BZ2Decompressor() if bzip2 else _lzma_of(stream.read(9), info.file_size))


def _lzma_of(header: bytes, size: int) -> lzma.LZMADecompressor:
    """The decoder of a member of `size` bytes. Source: PKWARE's APPNOTE.TXT, 5.8.8."""
    if len(header) < 9:
        raise EOFError("the compressed data ends too early")
    bits, dictionary = struct.unpack("<4xBI", header)
    dictionary = max(4096, min(dictionary, size, MAX_DICTIONARY_BYTES))
    stated = {"id": lzma.FILTER_LZMA1, "lc": bits % 9, "lp": bits // 9 % 5, "pb": bits // 45, "dict_size": dictionary}
    return lzma.LZMADecompressor(lzma.FORMAT_RAW, filters=[stated])


def joined(blocks: Iterator[bytes], most: int | None = None) -> bytes:
    """All blocks, or their first `most` bytes, without a second copy in memory."""
    content = io.BytesIO()
    for block in blocks:
        content.write(block)
        if most is not None and content.tell() >= most:
            content.truncate(most)
            break
    return content.getvalue()
