"""Open a file of footage with PyAV, and choose its main video stream.

Only formats of footage are opened, and never a second file: a playlist or a script for FFmpeg is no footage, whatever its name.

Special cases:
    * Cover art and thumbnails are ignored. If a file has several video tracks, FFmpeg's choice is read, and the reason notes
      their number.
    * A playlist or a script for FFmpeg is `undecodable`.
"""

from __future__ import annotations

import io
import math
import re
from collections.abc import Iterator
from contextlib import contextmanager

import av

from ..._base.machine.faults import can_allocate, raise_if_machine_fault
from ...errors import ClipError
from .files import File
from .size_limits import MAX_FRAME_PIXELS, check_size

FORMATS = (
    "mov", "matroska", "avi", "gif", "mpeg", "mpegts", "mpegvideo", "asf", "flv", "ogg", "m4v", "h264", "hevc", "ivf", "mjpeg"
)  # fmt: skip
"""Formats of footage, by FFmpeg's names. None of them names another file, or an address, to be opened."""

UNTIMED = frozenset({"avi", "asf", "mpegvideo", "m4v", "h264", "hevc", "mjpeg"})
"""Formats without presentation times. FFmpeg guesses them, wrongly where frames are not stored in the order of showing."""

UNSEEKABLE = frozenset({"mpeg"})
"""Further formats in which FFmpeg does not know, after a seek, when the next frames are shown."""

STREAMED = frozenset({"mpegts", "mpeg", "mpegvideo", "m4v", "h264", "hevc", "mjpeg"})
"""Formats without an index, in which several recordings may stand one after another. Only all packets tell where they end."""

_DECODER_LIMIT = {"max_pixels": str(MAX_FRAME_PIXELS * 21 // 20)}
"""Makes FFmpeg refuse a frame before it allocates it, also while it probes a file. It counts the padding of rows, too."""
_LARGEST_ALLOCATION = 2**31 - 1
"""Most bytes that FFmpeg asks the system for at once. It refuses more by itself."""


@contextmanager
def open_container(file: File) -> Iterator[av.container.InputContainer]:
    """Open a file of footage. FFmpeg opens no other file, whatever this one says.

    Raises:
        ClipError: no format of footage, or damaged.
    """
    try:
        container = _opened(file)
    except av.ArgumentError as error:
        raise ClipError("undecodable", "a format that is no footage, such as a playlist") from error
    except (av.FFmpegError, OSError, ValueError) as error:
        raise_unless_damage(error, file)
        raise ClipError("undecodable", short_text(error)) from error
    with container:
        yield container


def _opened(file: File) -> av.container.InputContainer:
    options = {"format_whitelist": ",".join(FORMATS), "protocol_whitelist": "file", **_DECODER_LIMIT}
    place = io.BytesIO(file) if isinstance(file, bytes) else f"file:{file}"
    return av.open(place, options=options)


def raise_unless_damage(error: Exception, file: File) -> None:
    """Raise MachineError if an error of FFmpeg is a fault of the machine, and not of the file.

    FFmpeg also reports a lack of memory where damage states an absurd size of a table, a packet or a frame. So the file is to
    blame if the error repeats in another pass over it, although the machine has room for FFmpeg's largest allocation.
    """
    if not (isinstance(error, av.error.MemoryError) and _lacks_memory_again(file)):
        raise_if_machine_fault(error)


def _lacks_memory_again(file: File) -> bool:
    """Whether FFmpeg reports a lack of memory when it decodes a file from the start, and memory is free afterwards."""
    try:
        with _opened(file) as container:
            for packet in packets_of(container, main_stream(container)):
                try:
                    packet.decode()
                except av.error.MemoryError:
                    raise
                except (av.FFmpegError, ValueError) as error:  # other damage may come first
                    raise_if_machine_fault(error)
    except av.error.MemoryError:
        return can_allocate(_LARGEST_ALLOCATION)
    except (av.FFmpegError, OSError, ValueError) as error:
        raise_if_machine_fault(error)
    return False


def moving_streams(container: av.container.InputContainer) -> list[av.VideoStream]:
    """Video streams of a file without attached pictures, such as cover art, and without thumbnails of one frame."""
    videos = [stream for stream in container.streams.video if not stream.disposition & av.stream.Disposition.attached_pic]
    return [stream for stream in videos if stream.frames != 1] or videos


def main_stream(container: av.container.InputContainer) -> av.VideoStream:
    """Video stream that FFmpeg itself would take, if it moves, else the largest that does.

    Raises:
        ClipError: there is no video stream, or its frames are too large.
    """
    moving, best = moving_streams(container), container.streams.best("video")
    if not moving:
        only = " (cover art only)" if container.streams.video else " (audio only)" if container.streams.audio else ""
        raise ClipError("undecodable", f"no video stream{only}")
    chosen = best if best in moving else max(moving, key=lambda stream: math.prod(stored_size(stream)))
    if chosen.codec_context is None:
        raise ClipError("undecodable", "no decoder for the codec of the video")
    check_size(*stored_size(chosen), MAX_FRAME_PIXELS)
    limit_decoder(chosen.codec_context)
    return chosen


def stored_size(stream: av.VideoStream) -> tuple[int, int]:
    """Width and height of the frames of a stream as they are stored, in pixels; (0, 0) if its codec has no decoder."""
    decoder = stream.codec_context
    return (0, 0) if decoder is None else (decoder.width, decoder.height)


def limit_decoder(decoder: av.VideoCodecContext) -> None:
    decoder.thread_count = 1  # a job has one core; threads would only change what a damaged frame shows
    decoder.options = {**decoder.options, **_DECODER_LIMIT}


def is_untimed(stream: av.VideoStream) -> bool:
    """Whether a stream has no presentation times. A Matroska file may hold a stream as an AVI does, told by its FourCC."""
    name = stream.container.format.name
    return name in UNTIMED or (name.startswith("matroska") and stream.codec_context.codec_tag != "\0\0\0\0")


def has_alpha_track(stream: av.VideoStream) -> bool:
    """Whether a stream says that it has alpha beside its packets."""
    stated = any(key.lower() == "alpha_mode" and value == "1" for key, value in stream.metadata.items())
    return stated and stream.codec_context.codec.canonical_name in ("vp8", "vp9")


def packets_of(container: av.container.InputContainer, stream: av.VideoStream) -> Iterator[av.Packet]:
    """Packets of a stream. A stream that begins late in the file makes PyAV stumble once for each of its packets."""
    while True:
        try:
            yield from container.demux(stream)
        except IndexError:
            continue
        return


def short_text(error: Exception) -> str:
    """First line of an error, without addresses in memory and paths, which differ from run to run."""
    text = re.sub(r" <_io\.BytesIO[^>]*>", "", str(error).split("\n")[0])
    return " ".join(re.sub(r"^\[Errno \d+\] ", "", text).split())[:160].split(": '")[0]
