"""Find where a video ends from its last packets, without decoding it."""

from __future__ import annotations

import math
from typing import NamedTuple

import av

from ..._base.cache import note_fault
from .container import STREAMED, is_untimed, main_stream, open_container, packets_of, raise_unless_damage
from .files import File
from .packet_damage import BACK_S, Steps
from .track_metadata import last_sample_ticks

LAST = 2**52  # ticks; later than any packet
NEAR_END_S = 5.0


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


def packet_ticks(file: File, stream: av.VideoStream, packet: av.Packet) -> int:
    """Length of a packet in ticks; 0 if it has none. That of the last packet is the length of the frame that is shown last.

    The last packet may hold an earlier frame. From FFmpeg 9.1 on, such a packet of an MP4 has the length of that frame, which
    may be a long pause. So the length is read from the file.
    """
    if stream.codec_context.has_b_frames and stream.container.format.name.startswith("mov"):
        index = stream.index_entries
        if 0 < stream.frames == len(index) and packet.dts == index[-1].timestamp:
            return last_sample_ticks(file, stream.id) or packet.duration or 0
    if packet.duration and stream.container.format.name.startswith("matroska") and stream.average_rate and stream.time_base:
        # Newer versions of FFmpeg round a frame's length up to a whole millisecond. The video would then have one frame more.
        exact = 1 / float(stream.average_rate * stream.time_base)
        if 1 < exact < packet.duration < exact + 1:
            return packet.duration - 1
    return packet.duration or 0


def _tail_from(file: File, container: av.container.InputContainer, stream: av.VideoStream, ticks: int | None) -> Tail:
    """The tail that the packets from a time on tell, or all packets."""
    untimed, tick_s = is_untimed(stream), float(stream.time_base)
    latest, before, passed, length, runs_on = -math.inf, -math.inf, 0.0, 1 / float(stream.average_rate or 25), True
    steps, skipped = Steps(tick_s), 0
    try:
        if ticks is not None:
            container.seek(ticks, stream=stream)
        for packet in packets_of(container, stream):
            if packet.is_discard:  # an edit list may hide the last packet, which has the length of the last frame
                length = packet_ticks(file, stream, packet) * tick_s or length
            if packet.is_discard or not packet.size:
                continue
            ticks = packet.dts if untimed or packet.pts is None else packet.pts
            time = max(latest + length, 0.0) if ticks is None else ticks * tick_s
            # After a seek, the first packets of Matroska have no decoding time. When they are shown is no substitute.
            decoded = before if packet.dts is None else packet.dts * tick_s
            skipped += packet.dts is not None and steps.skips(packet.dts)
            if decoded < before - BACK_S:
                passed, runs_on = latest + length - time, False
            latest, before = max(latest, time + passed), decoded
            length = packet_ticks(file, stream, packet) * tick_s or length
    except (av.FFmpegError, OSError, ValueError) as error:
        raise_unless_damage(error, file)
        note_fault(error)  # what came before counts; read_windows tells of the damage
    return Tail(latest + length if latest > -math.inf else None, runs_on, skipped)
