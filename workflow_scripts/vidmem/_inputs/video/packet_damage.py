"""Find the packets of a video stream that are broken, or that follow lost packets.

Special cases:
    * After a damaged or lost packet, frames count as damaged until the next keyframe. The zeros that an unfinished download
      leaves count, too.
    * In a transport stream, the joins between recordings are no damage. Nor are gaps of over three frames without a corrupt
      packet.
    * Most losses in ASF (WMV) go undetected, and so do some in MPEG program streams, WebM and FLV. So do losses inside one
      JPEG, and other corruption than zeros if the decoder accepts it.
"""

from __future__ import annotations

import math
import re
from collections import deque
from collections.abc import Callable

import av

from .container import STREAMED, is_untimed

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
