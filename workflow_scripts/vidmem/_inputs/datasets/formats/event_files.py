"""The images in TensorBoard's event files, read where they lie.

A file is a series of records: a length, its checksum, an Event as a protocol buffer, and its checksum.
Only the checksums of the lengths are verified. Source: record_writer.py of TensorBoard.
"""

from __future__ import annotations

import os
import re
import struct
import zlib
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from pathlib import Path
from typing import BinaryIO, NamedTuple

from ...._base.file_faults import cause_of
from ...._base.machine.faults import raise_if_machine_fault
from ...._base.reasons import Code, Reason, code_of
from ....errors import ClipError
from ...video.files import LOADING, check_file, check_readable, state_of
from .embedded import embeds_images, shows_images
from .event_messages import parse_event

HEADER_BYTES = 12
CHECKSUM_BYTES = 4
LARGEST_RECORD = 10**9
"""A record is read as a whole, so it has the limit of an archive's member."""
SCALAR_BYTES = 256
"""A shorter record is parsed only if an image begins in it. A training logs millions of scalars."""
IMAGE_START = re.compile(rb"\x89PNG|\xff\xd8\xff|GIF8[79]a")
PNG_END = b"IEND\xaeB`\x82"
"""A string that ends so is an image, even if its start is damaged."""
ENDINGS = {0xFF: ".jpg", ord("G"): ".gif"}
"""First byte of an image that is no PNG -> the ending of its name."""

DAMAGED = "the rest of a damaged event file: copy it again"
CUT_OFF = "the last record of an event file that is cut off, or still being written"
UNKNOWN = Reason(
    Code.UNKNOWN_SUMMARY, "a record of an event file that is damaged, or no image summary: save its images as files"
)


class LoggedImage(NamedTuple):
    """An encoded image in an event file. The tag is hostile text. The checksum is zlib's CRC-32 of its bytes."""

    tag: str
    step: int
    ending: str
    offset: int
    size: int
    checksum: int


class Logged(NamedTuple):
    """The images of an event file in the order of writing, and why it may have more; '' if it has no more."""

    images: tuple[LoggedImage, ...] = ()
    problem: str = ""
    status: str = "undecodable"


def list_images(path: Path) -> Logged:
    """List an event file, with one record in memory at a time. If the file has grown, only the new records are read."""
    try:
        check_readable(path)
        if not path.stat().st_size:  # its writer has not flushed yet
            return Logged()
        check_file(path)
        with LOADING:
            return _index_of(path.absolute()).renewed()
    except ClipError as error:
        return Logged((), error.reason, error.status)
    except OSError as error:
        raise_if_machine_fault(error)
        return Logged((), cause_of(error), "skipped")


def image_bytes(path: Path, offset: int, size: int, checksum: int) -> bytes:
    """The bytes of a LoggedImage. Raises ClipError if the file no longer has them."""
    check_file(path)
    with open(path, "rb") as file:
        file.seek(offset)
        content = file.read(size)
    if zlib.crc32(content) != checksum:
        raise ClipError("missing", "its event file has been replaced")
    return content


@dataclass
class _Index:
    """What is known of a file in some state. `end` follows its last whole record, and `tail` has the bytes before that."""

    path: Path
    state: tuple[int, ...] = (0,)
    end: int = 0
    tail: bytes = b""
    logged: Logged = field(default_factory=Logged)

    def renewed(self) -> Logged:
        state = state_of(self.path)
        if state == self.state:
            return self.logged
        with open(self.path, "rb") as file:
            has_grown = state[0] > self.state[0] and _bytes_before(file, self.end) == self.tail
            file.seek(self.end if has_grown else 0)
            logged = _read_on(file, state[0], self.logged if has_grown else Logged())
            end = file.tell()
            self.tail = _bytes_before(file, end)
        self.end = end
        self.state = state
        self.logged = logged
        return logged


@lru_cache(maxsize=4096)
def _index_of(path: Path) -> _Index:
    return _Index(path)


def _bytes_before(file: BinaryIO, position: int) -> bytes:
    return file.read(position - file.seek(max(0, position - SCALAR_BYTES)))


def _read_on(file: BinaryIO, size: int, earlier: Logged) -> Logged:
    """Add the records from a file's position on. The position is then behind the last whole one."""
    images = list(earlier.images)
    has_unknown = code_of(earlier.problem) is Code.UNKNOWN_SUMMARY
    end = file.tell()
    while (length := _stated_length(file.read(HEADER_BYTES))) is not None:
        start = end + HEADER_BYTES
        if start + length + CHECKSUM_BYTES > size:
            break
        record = file.read(length)
        file.seek(CHECKSUM_BYTES, os.SEEK_CUR)
        end = start + length + CHECKSUM_BYTES
        if length >= SCALAR_BYTES or IMAGE_START.search(record):
            try:
                found = list(images_in_record(record, start))
            except ValueError:
                found = []
                has_unknown |= bool(images)
            images += found
            has_unknown |= any(map(shows_images, _between(found, record, start)))
    problem = UNKNOWN if has_unknown else _problem_of_rest(file, end, size, bool(images))
    file.seek(end)
    return Logged(tuple(images), problem)


def _between(images: list[LoggedImage], record: bytes, offset: int) -> Iterator[bytes]:
    """The parts of a record that lie outside its images. Damage may have made an unknown field of a further image."""
    position = 0
    for image in images:
        yield record[position : image.offset - offset]
        position = image.offset - offset + image.size
    yield record[position:]


def _problem_of_rest(file: BinaryIO, end: int, size: int, has_images: bool) -> str:
    """Why images may lie behind the last whole record; '' if none do. Damage may have wiped out every sign of them."""
    if size - end < HEADER_BYTES:
        return ""
    file.seek(end)
    length = _stated_length(file.read(HEADER_BYTES))
    file.seek(end)
    if length is None:
        return DAMAGED if has_images or embeds_images(file, size) else ""
    is_too_short_to_tell = size - end < SCALAR_BYTES <= length
    return CUT_OFF if (has_images and is_too_short_to_tell) or embeds_images(file, size) else ""


@lru_cache(maxsize=1024)
def _stated_length(header: bytes) -> int | None:
    """The length of a record; None unless its header is whole and has the right masked CRC-32C."""
    if len(header) < HEADER_BYTES:
        return None
    length, stated = struct.unpack("<QI", header)
    crc = 0xFFFFFFFF
    for byte in header[:-CHECKSUM_BYTES]:
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1))
    crc ^= 0xFFFFFFFF
    masked = ((crc >> 15 | crc << 17) + 0xA282EAD8) & 0xFFFFFFFF
    return length if masked == stated and length <= LARGEST_RECORD else None


def images_in_record(record: bytes, offset: int) -> Iterator[LoggedImage]:
    """The images of an Event that lies at an offset of its file. Raises ValueError if it is no protocol buffer."""
    event = parse_event(record)
    position = 0
    for value in event.summary.value:
        tag = value.tag.decode(errors="replace")
        # A writer may name the plugin only with the first tensor of a tag, so the strings themselves decide.
        strings = [text for text in value.tensor.string_val if IMAGE_START.match(text) or text.endswith(PNG_END)]
        for content in filter(None, [value.image.encoded_image_string, *strings]):
            position = record.index(content, position)  # protobuf does not tell where a value lies
            ending = ENDINGS.get(content[0], ".png")
            yield LoggedImage(tag, event.step, ending, offset + position, len(content), zlib.crc32(content))
            position += len(content)
