"""The file of a converted network. It ends with the hash of the file that it was converted from, and with its own checksum.

So results can name Meta's file by its published hash, and a damaged conversion is noticed without the original.
"""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

_NOTE = "vidmem conversion 1 of sha256 {source}, checksum {checksum}"
_PATTERN = re.compile(_NOTE.format(source="([0-9a-f]{64})", checksum="([0-9a-f]{64})").encode() + rb"\Z")
_NOTE_BYTES = len(_NOTE.format(source="0" * 64, checksum="0" * 64))
_DOC_STRING = bytes([6 << 3 | 2, _NOTE_BYTES % 128 | 128, _NOTE_BYTES // 128])
"""How Protocol Buffers begin the field `doc_string` of an ONNX model. Fields have no order, so it may come last."""


def with_source(network: bytes, source: str) -> bytes:
    """The ONNX file of a network, with the note on its source, which is a SHA-256."""
    body = network + _DOC_STRING
    checksum = hashlib.sha256(body + source.encode()).hexdigest()
    return body + _NOTE.format(source=source, checksum=checksum).encode()


def source_of(path: Path) -> str:
    """SHA-256 of the file from which a network was converted; '' for any other file, and for a damaged conversion."""
    with open(path, "rb") as file:
        file.seek(max(0, path.stat().st_size - _NOTE_BYTES))
        if not (note := _PATTERN.match(file.read())):
            return ""
        length = file.tell() - _NOTE_BYTES
        file.seek(0)
        checksum = hashlib.sha256(file.read(length))
    checksum.update(note[1])
    return note[1].decode() if checksum.hexdigest() == note[2].decode() else ""
