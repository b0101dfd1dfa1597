"""Where transport streams were joined end to end. Nothing is lost there, though the counters of packets break off.

Source: ISO/IEC 13818-1, 2.4.3 (packets and their counters) and 2.4.4 (program association table).
"""

from __future__ import annotations

import numpy as np

from .files import File, open_content

SIZES = ((188, 0), (192, 4))
"""Bytes of a packet, and of the time that Blu-ray discs and cameras put before it."""
SYNC = 0x47
REACH = 20_000
"""Packets on either side of a frame that are looked at: some frames of any video."""
VIDEO = range(0xE0, 0xF0)
"""Stream ids of video."""


def is_at_joint(file: File, position: int) -> bool:
    """Whether a frame of video is one of the last two before a joint, or the first one behind it.

    FFmpeg takes one of the last two for damaged. At a joint all counters begin anew: that of the program table, which comes
    first, and that of the video.

    Args:
        file: transport stream, or its content.
        position: where the first packet of the frame begins, in bytes.
    """
    with open_content(file) as content:
        for size, ahead in SIZES:
            before = min(position // size, REACH)
            content.seek(position - before * size)
            data = np.frombuffer(content.read(2 * REACH * size), np.uint8)
            packets = data[: len(data) // size * size].reshape(-1, size)[:, ahead:]
            if len(packets) and (packets[:, 0] == SYNC).all():
                return before in _around_joints(packets)
    return False


def _around_joints(packets: np.ndarray) -> list[int]:
    """Numbers of the packets that begin these frames. Packets are uint8 [N, 188]."""
    program, counter = (packets[:, 1].astype(int) & 31) << 8 | packets[:, 2], packets[:, 3] & 15
    begins, filled = packets[:, 1] & 64 > 0, packets[:, 3] & 16 > 0
    tables = np.flatnonzero(program == 0)
    anew = tables[counter[tables] == 0]
    found = []
    for stream in np.unique(program[[place for place in np.flatnonzero(begins & filled) if _is_video(packets[place])]]):
        own = np.flatnonzero((program == stream) & filled)
        frames = own[begins[own]]
        for later in np.flatnonzero(_breaks(counter[own])):
            before, after = own[later - 1], own[later]
            if begins[after] and not counter[after] and ((anew > before) & (anew < after)).any():
                found += [*frames[frames < after][-2:].tolist(), int(after)]
    return found


def _breaks(counters: np.ndarray) -> np.ndarray:
    """Whether each counter does not follow the one before it."""
    return np.diff(counters.astype(int), prepend=counters[:1].astype(int) - 1) % 16 != 1


def _is_video(packet: np.ndarray) -> bool:
    """Whether the payload of a packet begins a frame of video."""
    start = 5 + int(packet[4]) if packet[3] & 32 else 4
    return bytes(packet[start : start + 3]) == b"\0\0\1" and int(packet[start + 3]) in VIDEO if start < 184 else False
