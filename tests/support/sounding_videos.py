"""Videos with sound tracks and subtitles."""

from fractions import Fraction

import av
import numpy as np

RATE = 16000


def melody(seed, seconds=3.0):
    """Notes of a quarter of a second with two overtones, float32 [1, n]."""
    pitches = np.random.default_rng(seed).uniform(150, 900, round(4 * seconds)).repeat(RATE // 4)
    phases = 2 * np.pi * pitches.cumsum() / RATE
    return (sum(np.sin(number * phases) / number for number in (1, 2, 3)) / 6).astype(np.float32)[None]


def with_tracks(path, mute, *sounds, codec="aac", subtitle=""):
    """Write the packets of a mute video, with a track for each sound float32 [channels, n]. A subtitle needs Matroska."""
    with av.open(str(mute)) as source, av.open(str(path), "w") as file:
        video = file.add_stream_from_template(source.streams.video[0])
        layouts = [("mono", "stereo")[len(sound) - 1] for sound in sounds]
        streams = [file.add_stream(codec, rate=RATE, layout=layout) for layout in layouts]
        packets = []
        if subtitle:
            path.with_suffix(".srt").write_text(f"1\n00:00:00,500 --> 00:00:01,500\n{subtitle}\n")
            with av.open(str(path.with_suffix(".srt"))) as text:
                packets = _moved(text, file.add_stream_from_template(text.streams[0]))
            path.with_suffix(".srt").unlink()
        for stream, layout, sound in zip(streams, layouts, sounds):
            block = av.AudioFrame.from_ndarray(np.ascontiguousarray(sound), "fltp", layout)
            block.sample_rate, block.pts, block.time_base = RATE, 0, Fraction(1, RATE)
            packets += [*stream.encode(block), *stream.encode()]
        file.mux(sorted(packets + _moved(source, video), key=lambda packet: packet.dts * packet.time_base))
    return path


def _moved(source, stream):
    packets = [packet for packet in source.demux() if packet.size]
    for packet in packets:
        packet.stream = stream
    return packets
