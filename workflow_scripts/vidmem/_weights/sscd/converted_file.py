"""The file of a converted network. It ends with its calibration, the hash of its source, and a checksum.

So a conversion can be recognized, and its damage noticed, without the original.

Special cases:
    * The conversion rounds each activation to a byte, within a range that was measured once. A set of such ranges is a
      *calibration*. Each calibration gives slightly other scores, and so has its own hash in features, caches and verdicts.
    * New conversions of Meta's file have calibration 2 and the hash `081a3658`. Its ranges lie between those of photographs and
      the wider ones of drawings, text and flat colours.
    * vidmem 0.4.0 had calibration 1, with the ranges of photographs. Its hash `9f26bd4c` is the one that `sha256sum` prints for
      Meta's file. The wheel's network has the hash `86386042`.
    * A stored run, and a gate with an older verdict, rebuild their own calibration from Meta's file. To choose one for a
      download, state its hash, as in `weights: {descriptors: {sha256: "9f26bd4c"}}`.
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
