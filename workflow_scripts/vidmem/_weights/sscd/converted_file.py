"""The file of a converted network. It ends with its calibration, the hash of its source, and a checksum.

So a conversion can be recognized, and its damage noticed, without the original.
"""

from __future__ import annotations

import hashlib
import re
from pathlib import Path

CALIBRATIONS = (2, 1)
"""The sets of activation ranges, the current one first. The others stay, so that a stored run can rebuild its network."""
_NOTE = "vidmem conversion {calibration} of sha256 {source}, checksum {checksum}"
_PATTERN = re.compile(_NOTE.format(calibration=r"(\d)", source="([0-9a-f]{64})", checksum="([0-9a-f]{64})").encode() + rb"\Z")
_NOTE_BYTES = len(_NOTE.format(calibration=1, source="0" * 64, checksum="0" * 64))
_DOC_STRING = bytes([6 << 3 | 2, _NOTE_BYTES % 128 | 128, _NOTE_BYTES // 128])
"""How Protocol Buffers begin the field `doc_string` of an ONNX model. Fields have no order, so it may come last."""


def conversion_hash(source: str, calibration: int = CALIBRATIONS[0]) -> str:
    """The SHA-256 by which results name a conversion, from that of its source. The first calibration has the source's own."""
    return source if calibration == 1 else hashlib.sha256(f"calibration {calibration} of {source}".encode()).hexdigest()


def conversions_of(source: str) -> dict[str, int]:
    """Hash of each conversion of a source -> its calibration, the current one first."""
    return {conversion_hash(source, calibration): calibration for calibration in CALIBRATIONS}


def calibration_of(source: str, sha256: str) -> int | None:
    """The calibration that gives a conversion with a hash, or its first digits; the current one for '', None if none does."""
    return next((calibration for own, calibration in conversions_of(source).items() if own.startswith(sha256)), None)


def with_source(network: bytes, source: str, calibration: int = CALIBRATIONS[0]) -> bytes:
    """The ONNX file of a network, with the note on its calibration and on its source, which is a SHA-256."""
    body = network + _DOC_STRING
    checksum = hashlib.sha256(body + conversion_hash(source, calibration).encode()).hexdigest()
    return body + _NOTE.format(calibration=calibration, source=source, checksum=checksum).encode()


def noted_hash(path: Path) -> str:
    """The conversion_hash of a converted network; '' for any other file, and for a damaged conversion."""
    with open(path, "rb") as file:
        file.seek(max(0, path.stat().st_size - _NOTE_BYTES))
        if not (note := _PATTERN.match(file.read())):
            return ""
        length = file.tell() - _NOTE_BYTES
        file.seek(0)
        checksum = hashlib.sha256(file.read(length))
    found = conversion_hash(note[2].decode(), int(note[1]))
    checksum.update(found.encode())
    return found if checksum.hexdigest() == note[3].decode() else ""
