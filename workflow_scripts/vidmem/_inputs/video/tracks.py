"""What a video file holds during some seconds, beside its frames: sound, subtitles and further video tracks."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import av
import numpy as np

from .container import UNSEEKABLE, main_stream, moving_streams, open_container, raise_unless_damage
from .files import File

SOUND_HZ = 8000
"""Rate at which sound is read. Even a telephone keeps the frequencies below half of it."""
INTERLEAVING_S = 2.0
"""Seconds by which a packet may lie before or after those of its time in other streams."""


class SoundError(Exception):
    """Some of a sound track cannot be decoded."""


def packets_within(
    container: av.container.InputContainer, streams: Sequence[av.stream.Stream], start_s: float, end_s: float
) -> Iterator[tuple[float, av.Packet]]:
    """The packets of some streams between two seconds of the video, and a few around them, each with its second.

    Raises:
        av.FFmpegError: the file is damaged.
    """
    if not streams:  # FFmpeg would give those of all
        return
    origin = _first_second(container)
    if start_s > INTERLEAVING_S and container.duration and container.format.name not in UNSEEKABLE:
        container.seek(round((origin + start_s - INTERLEAVING_S) * av.time_base))
    second = start_s
    for packet in container.demux(list(streams)):
        if (ticks := packet.dts if packet.pts is None else packet.pts) is not None:
            second = float(ticks * packet.time_base) - origin
        if second > end_s + INTERLEAVING_S:
            return
        if second >= start_s - INTERLEAVING_S:
            yield second, packet


def _first_second(container: av.container.InputContainer) -> float:
    video = main_stream(container)
    return float((video.start_time or 0) * video.time_base)


def count_sounds(file: File) -> int:
    """The number of its sound tracks. Raises ClipError if the file cannot be opened."""
    with open_container(file) as container:
        return len(container.streams.audio)


def sound_blocks(file: File, number: int, start_s: float, end_s: float) -> Iterator[tuple[float, np.ndarray]]:
    """Consecutive parts of a sound track between two seconds of the video: the second of each, and its samples.

    The samples are at SOUND_HZ, float32 [channels, n], -1..1.

    Raises:
        SoundError: the track is damaged from here on.
        ClipError: the file cannot be opened.
    """
    resampler = av.AudioResampler(format="flt", rate=SOUND_HZ)
    reached = None
    with open_container(file) as container:
        try:
            for second, packet in packets_within(container, [container.streams.audio[number]], start_s, end_s):
                for block in (block for frame in packet.decode() for block in resampler.resample(frame)):
                    reached = second if reached is None else reached
                    first, end = (int(min(max(0.0, one - reached) * SOUND_HZ, block.samples)) for one in (start_s, end_s))
                    if first < end:
                        yield reached + first / SOUND_HZ, block.to_ndarray().reshape(block.samples, -1).T[:, first:end]
                    reached += block.samples / SOUND_HZ
            return
        except (av.FFmpegError, ValueError, IndexError) as error:
            raise_unless_damage(error, file)
    raise SoundError


def other_tracks_of(file: File, start_s: float, end_s: float) -> set[int] | None:
    """Hashes of the packets of its subtitles and further video tracks between two seconds; None if they cannot be read.

    Raises:
        ClipError: the file cannot be opened.
    """
    with open_container(file) as container:
        main = main_stream(container)
        streams = [*container.streams.subtitles, *(one for one in moving_streams(container) if one.index != main.index)]
        try:
            packets = packets_within(container, streams, start_s, end_s)
            return {hash(_payload(packet)) for second, packet in packets if start_s <= second < end_s} - {hash(b"")}
        except (av.FFmpegError, ValueError, IndexError) as error:
            raise_unless_damage(error, file)
            return None


def _payload(packet: av.Packet) -> bytes:
    """MP4 puts its length before a subtitle, and fills the pauses with empty ones."""
    decoder = packet.stream.codec_context
    return bytes(packet)[2:] if decoder and decoder.name == "mov_text" else bytes(packet)
