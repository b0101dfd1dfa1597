"""Tell from its name and its last bytes whether a file has been written to its end. Nothing is decoded."""

from __future__ import annotations

import io
import re
from pathlib import Path
from typing import BinaryIO

from ..._base.machine.faults import suppress_file_faults

TEMPORARY_NAME = re.compile(r"\.(te?mp|part|partial|incomplete|crdownload)(\.\w+)?$|[-_]te?mp\.\w+$|^tmp\w{8}\.\w+$|~$", re.I)
"""Names under which programs write a file before they rename it, such as a.png.tmp, a.part.mp4 or tmpk3x9_q2a.png."""
TAIL_BYTES = 64
"""An end mark counts within so many bytes of the end, because some encoders pad a file."""
END_MARKS = {b"\x89PNG": b"IEND\xaeB`\x82", b"\xff\xd8\xff": b"\xff\xd9", b"PK\x03\x04": b"PK\x05\x06"}
"""First bytes of PNG, JPEG and the zips of NumPy and torch -> the mark that ends such a file."""


def has_end(path: Path) -> bool | None:
    """Whether an image, a video or an array ends as its format demands; None for a format whose end is not checked.

    A file that cannot be opened has no end yet: on Windows, its writer may keep readers out.
    """
    with suppress_file_faults(OSError), open(path, "rb") as file:
        head = file.read(12)
        size = file.seek(0, io.SEEK_END)
        file.seek(max(0, size - TAIL_BYTES))
        tail = file.read(TAIL_BYTES)
        if len(head) < 12 or not any(head):  # a copy over the network may reserve the whole size first
            return False
        for start, mark in END_MARKS.items():
            if head.startswith(start):
                return mark in tail
        if head.startswith(b"GIF8"):
            return tail.endswith(b"\0;")
        if head.startswith(b"RIFF"):  # WebP and AVI state their length
            return 0 < int.from_bytes(head[4:8], "little") <= size - 8
        return _has_all_boxes(file, size) if head[4:8] == b"ftyp" else None
    return False


def _has_all_boxes(file: BinaryIO, size: int) -> bool | None:
    """Whether the boxes of an MP4, MOV or AVIF fill the file, and hold both the data and their index (ISO/IEC 14496-12).

    None for a fragmented file, which looks complete after each fragment.
    """
    kinds = set()
    position = 0
    while position < size:
        file.seek(position)
        header = file.read(16)
        length = int.from_bytes(header[:4]) or size - position
        if length == 1:
            length = int.from_bytes(header[8:])
        if length < 8:
            return False
        kinds.add(header[4:8])
        position += length
    if position != size or b"mdat" not in kinds or kinds.isdisjoint((b"moov", b"meta")):
        return False
    return None if b"moof" in kinds else True
