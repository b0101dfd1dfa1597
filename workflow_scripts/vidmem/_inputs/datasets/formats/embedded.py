"""Find signs of images and videos inside a file of any format. Nothing is decoded. Standard library only."""

from __future__ import annotations

import base64
import io
import re
import struct
from collections.abc import Iterator
from typing import BinaryIO

SIGNS = (
    rb"\xff\xd8\xff(?:[\xe0-\xfe]..(?:JFIF|Exif|http|ICC_|Adobe|Lavc)|\xdb\0[\x43\x84]\0)",
    rb"GIF8[79]a.[\0-\x1f].[\0-\x1f]",
    rb"WEBPVP8[ LX]",
    rb"ftyp(?:iso[m2-6]|mp4[12]|avc1|qt  |avi[fs]|heic)[\0 ]",
    rb"\x42\x82(?:\x84webm|\x88matroska)",
    # JPEG, GIF, WebP, MP4 and WebM in base64. A GIF of a few pixels is a spacer of a web page.
    rb"/9j\\?/(?:4AAQSkZJR|2wBDA|2wCEA|4[Q-Za-f]..RXhpZ|7gAOQWRvY|/gA.TGF2Y)",
    rb"R0lGOD[dl]h(?![A-E][AQgw]A)",
    rb"UklGR.{6}XRUJQ",
    rb"GZ0eXB(?:pc29|tcDQ|hdm)",
    rb"GkXfo.{1,12}ChoEB",
    rb"data:(?:video/\w+|image/(?:jpe?g|bmp|tiff|avif));base64,[\w+/]{16}",
    # An image of a PDF, and one of Pillow in a pickle.
    rb"/Subtype\s*/Image\b",
    rb"PIL\.\w+(?:\x94\x8c.|\n)\w*Image(?:File)?(?:\x94|\n[pqr])",
)
"""Each is too long to occur in weights by chance. Each begins with fixed bytes, which makes the search fast."""
PNG = rb"\x89PNG\r\n\x1a\n\0\0\0\rIHDR(.{8})"
PNG_IN_BASE64 = rb"iVBORw0KGgoAAAANSUhEU[A-Za-z0-9+/\\]{11}"
SMALLEST_SIDE = 25
"""A PNG with a side of fewer pixels is an icon. The images of MNIST have 28."""
DOCUMENT_BYTES = 2**26
"""So many bytes are searched from the start of a text, a PDF or a database, in which one image may lie anywhere."""
BLOCK_BYTES = 2**20
"""The same for any other file, such as weights. No more is in memory at once."""
PROBES = 16
"""The rest of a file is searched at so many evenly spread places, which make one more block."""
OVERLAP_BYTES = 128
"""No sign is longer."""


def shows_images(content: bytes) -> bool:
    """Whether an image or a video begins somewhere in some bytes, as it is or in base64.

    >>> shows_images(b'{"b64_json": "/9j/4AAQSkZJRgABAQ"}'), shows_images(b'<img src="cat.png">')
    (True, False)
    """
    sizes = re.findall(PNG, content, re.S)
    sizes += [base64.b64decode(text.replace(b"\\", b"/"))[-8:] for text in re.findall(PNG_IN_BASE64, content)]
    if any(min(struct.unpack(">II", size)) >= SMALLEST_SIDE for size in sizes):
        return True
    return any(re.search(sign, content, re.S) for sign in SIGNS)


def searched_bytes(start: bytes) -> int:
    """How far a file that begins with these bytes is searched without a gap."""
    is_document = start.startswith((b"%PDF", b"SQLite format", b":W&B")) or not re.search(rb"[\0-\x08]", start)
    return DOCUMENT_BYTES if is_document else BLOCK_BYTES


def embeds_images(file: BinaryIO, length: int) -> bool:
    """Whether a file shows images in the `length` bytes from its position on, or at some places behind these."""
    return any(map(shows_images, _blocks(file, length)))


def _blocks(file: BinaryIO, length: int) -> Iterator[bytes]:
    start = file.tell()
    size = file.seek(0, io.SEEK_END)
    end = min(size, start + length)
    for position in range(start, end, BLOCK_BYTES):
        file.seek(position)
        yield file.read(BLOCK_BYTES + OVERLAP_BYTES)
    probe = BLOCK_BYTES // PROBES
    for position in range(size, end, -max(probe, (size - end) // PROBES)):
        file.seek(max(end, position - probe))
        yield file.read(probe + OVERLAP_BYTES)
