"""Files of footage as PyAV opens them: the video stream that counts, its broken or lost packets, and where they end.

Only formats of footage are opened, and never a second file: a playlist or a script for FFmpeg is no footage, whatever its name.
"""

from __future__ import annotations

import io
import math
import re
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import NamedTuple

import av

from .._base.cache import note_fault
from .._base.machine.faults import can_allocate, raise_if_machine_fault
from ..errors import ClipError
from .files import File
from .pictures import MAX_FRAME_PIXELS, check_size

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
INDEXED = ("mov", "avi")
"""Formats whose index names every packet."""
BACK_S = 0.5  # times that run back by more begin another recording; by less, they are errors of the file
HOLE = re.compile(rb"(?<!\0)\0{16,}+[^\0\1]", re.DOTALL)
"""Zeros inside a packet, where a piece of a download is missing. Zeros at its end or before a start code are stuffing."""
WITHOUT_ZEROS = frozenset({"h264", "hevc", "vc1", "mpeg4", "mpeg1video", "mpeg2video", "h263", "flv1", "vp8", "vp9", "av1"})
"""Codecs that write no such zeros: they guard their start codes, or code by arithmetic."""
SOME_ZEROS = bytes(8)  # stand in every hole; at the end of a packet they are stuffing, or a hole begins
CHUNK_HEADER = 8  # bytes before the data of a packet in an AVI
EVEN_STEPS = 6
"""Steps of decoding times that must be even before one that is left out counts as a lost frame."""
ROUNDED_S = 0.0011
"""Largest difference of even steps, in seconds: times may come from a container that rounds them to milliseconds."""
LAST = 2**52  # ticks; later than any packet
NEAR_END_S = 5.0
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
    return av.open(place, options=options, metadata_errors="replace")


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
    chosen = best if best in moving else max(moving, key=lambda stream: stream.width * stream.height)
    if chosen.codec_context is None:
        raise ClipError("undecodable", "no decoder for the codec of the video")
    check_size(chosen.width, chosen.height, MAX_FRAME_PIXELS)
    limit_decoder(chosen.codec_context)
    return chosen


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


class Steps:
    """Decoding times that are evenly spaced, and those that leave some out.

    Args:
        tick_s: length of a tick of the times, in seconds.
    """

    def __init__(self, tick_s: float) -> None:
        self._rounded = ROUNDED_S / tick_s
        self._last: int | None = None
        self._steps: deque[int] = deque(maxlen=EVEN_STEPS)

    def skips(self, time: int) -> bool:
        """Whether times were evenly spaced so far, but for rounding, and now some are left out."""
        step, self._last = 0 if self._last is None else time - self._last, time
        even = len(self._steps) == EVEN_STEPS and max(self._steps) - min(self._steps) <= self._rounded < min(self._steps)
        if even and step > 1.5 * max(self._steps):
            return True
        self._steps.append(step)
        return False


class BrokenPackets:
    """Packets that are broken, or that follow packets which were lost. The decoder may conceal both without a word.

    A packet is broken if the container says so, or if zeros stand where its codec writes none. Packets were lost where the
    index of the file names them, or where decoding times that were evenly spaced skip some. Without an index, an encoder may
    have left out the frames. So the packet before must end in zeros, as a hole begins, or this one be broken. In formats of
    transport it is enough that few times are skipped.

    Attributes:
        ends_in_zeros: whether the last packet ended in zeros: stuffing, or the beginning of a hole.
        latest: time of the last broken packet; None for none.
        restarted: whether another recording has begun, with times of its own. After damage, frames alone may come out of order.

    Args:
        stream: the stream of the packets.
        even: whether few times are skipped in the whole file.
        begins: whether the first packet to come should be the first one of the file.
        is_at_joint: whether recordings were joined at a packet, so that it only seems damaged.
    """

    def __init__(self, stream: av.VideoStream, even: bool, begins: bool, is_at_joint: Callable[[av.Packet], bool]) -> None:
        name, tick_s = stream.container.format.name, float(stream.time_base)
        self._codec, self._is_at_joint = stream.codec_context.codec.canonical_name, is_at_joint
        self._steps, self._back = Steps(tick_s), BACK_S / tick_s
        self._indexed, self._streamed = name.startswith(INDEXED), even if name in STREAMED else None
        self._index = _Index(stream, begins) if name == "avi" else None
        self._untimed, self._count = is_untimed(stream), 0
        self.latest: int | None = None
        self.restarted = self.ends_in_zeros = False
        self._decoded: float = -math.inf

    def see(self, packet: av.Packet) -> bool:
        """Take the next packet, before it is decoded. Returns whether it is broken, or follows a lost one."""
        if packet.dts is not None and packet.dts < self._decoded - self._back:
            self.restarted, self.latest = True, None
        self._decoded = self._decoded if packet.dts is None else packet.dts
        lost = self._index is not None and self._index.skips(packet)
        if self._untimed and packet.size:  # nobody reads such a time: here it tells which frame is that of the packet
            packet.pts = self._count
        self._count += 1
        data = bytes(packet)
        broken = (packet.is_corrupt and not self._is_at_joint(packet)) or self._has_hole(data)
        if not self._indexed and packet.dts is not None and self._steps.skips(packet.dts) and not self._is_at_joint(packet):
            opened = self.ends_in_zeros and self._codec in WITHOUT_ZEROS
            lost |= (broken or opened) if self._streamed is None else self._streamed
        if broken or (lost and not packet.is_keyframe):
            self.latest = packet.pts
        self.ends_in_zeros = data.endswith(SOME_ZEROS)
        return bool(broken or lost)

    def _has_hole(self, data: bytes) -> bool:
        """Whether zeros stand in a packet where its codec writes none. A JPEG may hold zeros, not begin with them."""
        if self._codec == "mjpeg":
            return data.startswith(SOME_ZEROS)
        return self._codec in WITHOUT_ZEROS and SOME_ZEROS in data and HOLE.search(data) is not None

    def is_healed_by(self, frame: av.VideoFrame) -> bool:
        """Whether a frame, and what follows, needs nothing that is broken: a key frame that is shown later."""
        return bool(frame.key_frame) and (self.latest is None or frame.pts is None or frame.pts > self.latest)


class _Index:
    """The index of an AVI: which packets there are, and when each is decoded. FFmpeg counts the packets that it finds.

    An index that does not name a packet which is there is damaged itself, and no longer used.
    """

    def __init__(self, stream: av.VideoStream, begins: bool) -> None:
        entries = [entry for entry in stream.index_entries if entry.size]
        self._places = {entry.pos + CHUNK_HEADER: (number, entry) for number, entry in enumerate(entries)}
        self._next: int | None = 0 if begins else None

    def skips(self, packet: av.Packet) -> bool:
        """Whether packets are missing before this one. Sets its decoding time, and whether it is a key frame."""
        if not packet.size:
            return False
        found = None if packet.pos is None else self._places.get(packet.pos)
        if found is None:
            self._places = {}
            return False
        number, entry = found
        expected, self._next = self._next, number + 1
        packet.dts, packet.is_keyframe = entry.timestamp, entry.is_keyframe
        return expected is not None and number > expected


class Tail(NamedTuple):
    """The end of a video, told by its packets.

    Attributes:
        end: end of the last frame, seconds by the clock of the file; None if it has none.
        runs_on: whether the clock never runs back.
        skipped: how often decoding times that were evenly spaced leave some out.
    """

    end: float | None
    runs_on: bool
    skipped: int


def tail_of(file: File) -> Tail:
    """Where a video ends, told by its packets. Nothing is decoded.

    The length that a file states is not taken: it may be the length of the sound, and in MPEG program streams it is wrong.
    """
    with open_container(file) as container:
        stream = main_stream(container)
        if container.format.name not in STREAMED:
            last = _tail_from(file, container, stream, LAST).end
            if last is not None:  # where frames are not stored in order, the last one to be shown may lie before
                near = _tail_from(file, container, stream, max(0, int((last - NEAR_END_S) / stream.time_base)))
                if near.end is not None:
                    return near
    with open_container(file) as container:
        return _tail_from(file, container, main_stream(container), None)


def _tail_from(file: File, container: av.container.InputContainer, stream: av.VideoStream, ticks: int | None) -> Tail:
    """The tail that the packets from a time on tell, or all packets."""
    untimed, tick_s = is_untimed(stream), float(stream.time_base)
    latest, before, passed, length, runs_on = -math.inf, -math.inf, 0.0, 1 / float(stream.average_rate or 25), True
    steps, skipped = Steps(tick_s), 0
    try:
        if ticks is not None:
            container.seek(ticks, stream=stream)
        for packet in packets_of(container, stream):
            if packet.is_discard or not packet.size:
                continue
            ticks = packet.dts if untimed or packet.pts is None else packet.pts
            time = max(latest + length, 0.0) if ticks is None else ticks * tick_s
            decoded = time if packet.dts is None else packet.dts * tick_s
            skipped += packet.dts is not None and steps.skips(packet.dts)
            if decoded < before - BACK_S:
                passed, runs_on = latest + length - time, False
            latest, before = max(latest, time + passed), decoded
            length = packet.duration * tick_s or length
    except (av.FFmpegError, OSError, ValueError) as error:
        raise_unless_damage(error, file)
        note_fault(error)  # what came before counts; read_windows tells of the damage
    return Tail(latest + length if latest > -math.inf else None, runs_on, skipped)
