"""Read the crop, the playback speed, the Dolby Vision profile and the last frame's length from an MP4 or Matroska file.

FFmpeg does not report them. Sources: ISO/IEC 14496-12, 8.6.1.2 (decoding times), 8.6.6 (edit list) and 12.1.4 (clean
aperture); Matroska, elements PixelCrop.
"""

from __future__ import annotations

import io
import struct
from collections.abc import Iterator, Sequence
from typing import BinaryIO, NamedTuple

from .files import File, open_content

Span = tuple[int, int]
"""Where the content of a box or element begins and ends in the file."""
SKIPPED = {b"stsd": 8, b"": 78}
"""Bytes between the header of a box and the boxes in it; b'' is an entry of stsd, which describes a video."""
DESCRIPTION = (b"mdia", b"minf", b"stbl", b"stsd", b"")
"""Where a track describes its video."""
NORMAL = b"\0\1\0\0"
"""Rate 1 of an edit list."""
SEGMENT, TRACK_LIST, TRACK, VIDEO = 0x18538067, 0x1654AE6B, 0xAE, 0xE0
CROPS = (0x54CC, 0x54BB, 0x54DD, 0x54AA)
"""Left, top, right and bottom."""
MOST = 1 << 20
"""Bytes of a box that is read. The boxes that are read here have some hundred."""


class Margins(NamedTuple):
    """Pixels of a stored frame that are not shown."""

    left: int = 0
    top: int = 0
    right: int = 0
    bottom: int = 0


def stated_margins(file: File, form: str, track: int, size: tuple[int, int]) -> Margins:
    """Margins that a file hides of a track. They are all 0 if it hides nothing, or states what cannot be.

    Args:
        file: video file, or its content.
        form: its format, by FFmpeg's name.
        track: id of the track in an MP4, and its place among all tracks in a Matroska file.
        size: width and height of its frames in pixels.
    """
    with open_content(file) as content:
        if form.startswith("mov"):
            found = _aperture(content, track, size)
        elif form.startswith("matroska"):
            found = _pixel_crop(content, track)
        else:
            return Margins()
    width, height = size[0] - found.left - found.right, size[1] - found.top - found.bottom
    return found if min(found) >= 0 and min(width, height) > 0 else Margins()


def has_other_speed(file: File, form: str, track: int) -> bool:
    """Whether an edit list of a file shows a part of the track faster or slower than it was stored."""
    if not form.startswith("mov"):
        return False
    with open_content(file) as content:
        for begin, end in mp4_boxes(content, track_box(content, track), (b"edts", b"elst")):
            content.seek(begin)
            data = content.read(min(end - begin, MOST))
            length = 20 if data[:1] == b"\1" else 12
            rates = [data[place + length - 4 : place + length] for place in range(8, len(data) - length + 1, length)]
            return any(rate != NORMAL for rate in rates)
    return False


def has_own_colours(file: File, form: str, track: int) -> bool:
    """Whether a track is Dolby Vision that other decoders cannot show in its colours (profile 5, from phones and streaming).

    Source: Dolby Vision Streams Within the ISO Base Media File Format, 3.2: four bits name a compatible format.
    """
    if not form.startswith("mov"):
        return False
    with open_content(file) as content:
        for kind in (b"dvcC", b"dvvC"):
            for begin, _ in mp4_boxes(content, track_box(content, track), (*DESCRIPTION, kind)):
                content.seek(begin)
                return b"" < content.read(5)[4:] < b"\x10"
    return False


def last_sample_ticks(file: File, track: int) -> int:
    """Length that an MP4 states for the last sample of a track, in its ticks; 0 if it states none, or a negative one."""
    with open_content(file) as content:
        for begin, end in mp4_boxes(content, track_box(content, track), (b"mdia", b"minf", b"stbl", b"stts")):
            content.seek(begin + 4)
            n_entries = int.from_bytes(content.read(4))
            table_end = begin + 8 + 8 * n_entries
            if n_entries and table_end <= end:
                content.seek(table_end - 4)
                return max(0, int.from_bytes(content.read(4), signed=True))
    return 0


def mp4_boxes(content: BinaryIO, span: Span, path: Sequence[bytes]) -> Iterator[Span]:
    """Contents of the boxes of an MP4 that a path of kinds leads to. b'' stands for every kind."""
    start, end = span
    while end - start >= 8:
        content.seek(start)
        size, kind = struct.unpack(">I4s", content.read(8))
        begin = start + 8
        if size == 1:
            size, begin = int.from_bytes(content.read(8)), start + 16
        last = min(end, start + size) if size else end
        if last < begin:
            return
        if path[0] in (b"", kind):
            skipped = SKIPPED.get(path[0], 0)
            yield from mp4_boxes(content, (begin + skipped, last), path[1:]) if path[1:] else [(begin, last)]
        start = last


def track_box(content: BinaryIO, track: int) -> Span:
    """Contents of the box of a track; nothing if there is none."""
    for span in mp4_boxes(content, (0, content.seek(0, io.SEEK_END)), (b"moov", b"trak")):
        for header, _ in mp4_boxes(content, span, [b"tkhd"]):
            content.seek(header)
            data = content.read(24)
            place = 20 if data[:1] == b"\1" else 12
            if int.from_bytes(data[place : place + 4]) == track:
                return span
    return 0, 0


def _aperture(content: BinaryIO, track: int, size: tuple[int, int]) -> Margins:
    """Margins around the clean aperture of a track. Its middle is given from the middle of the frame."""
    for begin, _ in mp4_boxes(content, track_box(content, track), (*DESCRIPTION, b"clap")):
        content.seek(begin)
        numbers = struct.unpack(">iIiIiIiI", content.read(32))
        if 0 in numbers[1::2]:
            return Margins()
        width, height, right, down = (over / under for over, under in zip(numbers[::2], numbers[1::2], strict=True))
        left, top = (size[0] - width) / 2 + right, (size[1] - height) / 2 + down
        return Margins(*map(round, (left, top, size[0] - width - left, size[1] - height - top)))
    return Margins()


def _pixel_crop(content: BinaryIO, track: int) -> Margins:
    """Margins that a Matroska file states for a track."""
    whole = (0, content.seek(0, io.SEEK_END))
    segments = (span for _, span in matroska_elements(content, whole, [SEGMENT]))
    lists = (tracks for segment in segments for _, tracks in matroska_elements(content, segment, [TRACK_LIST]))
    for tracks in lists:
        own = [entry for _, entry in matroska_elements(content, tracks, [TRACK])][track : track + 1]
        videos = [video for entry in own for _, video in matroska_elements(content, entry, [VIDEO])]
        crops = {number: _whole(content, span) for video in videos for number, span in matroska_elements(content, video, CROPS)}
        return Margins(*(crops.get(number, 0) for number in CROPS))
    return Margins()


def matroska_elements(content: BinaryIO, span: Span, wanted: Sequence[int]) -> Iterator[tuple[int, Span]]:
    """Numbers and contents of the wanted elements of a part of a Matroska file."""
    start, end = span
    while start < end:
        content.seek(start)
        number, length = _variable(content, keep=True), _variable(content, keep=False)
        begin = content.tell()
        last = end if length < 0 else min(end, begin + length)  # a stream does not know how long it will be
        if number in wanted:
            yield number, (begin, last)
        start = max(last, start + 1)


def _variable(content: BinaryIO, keep: bool) -> int:
    """A number of variable length; -1 if it is not known. Its first bit that is set says how many bytes it has: keep it?"""
    first = content.read(1)
    more = 8 - int.from_bytes(first).bit_length()
    value, mark = int.from_bytes(first + content.read(more)), 1 << 7 * (more + 1)
    if keep:
        return value
    return -1 if value == 2 * mark - 1 else value - mark


def _whole(content: BinaryIO, span: Span) -> int:
    content.seek(span[0])
    return int.from_bytes(content.read(min(span[1] - span[0], 8)))
