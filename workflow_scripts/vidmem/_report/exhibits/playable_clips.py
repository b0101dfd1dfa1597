"""Playable clips: H.264 in MP4, the format that most browsers play."""

from __future__ import annotations

from pathlib import Path
from typing import BinaryIO

import av
import cv2
import numpy as np

from ..._base.store import write_atomic
from ..._base.text import short_name

MARK = (255, 196, 0)
"""Colour of the frame around matching frames."""
_QUICK = {"crf": "25", "preset": "veryfast"}
"""Options for large frames, of which a page has dozens."""
FLASHES = 3
"""Flashes a second from which on a picture may harm people with epilepsy (WCAG 2.3.1)."""


def save_mp4(path: Path | str, frames: np.ndarray, fps: float, height: int = 256, loops: int = 3, title: str = "") -> None:
    """Save a clip as write_mp4 writes it."""
    write_atomic(path, lambda file: write_mp4(file, frames, fps, height, loops, title))


def write_mp4(
    file: BinaryIO,
    frames: np.ndarray,
    fps: float,
    height: int = 256,
    loops: int = 3,
    title: str = "",
    encoder_options: dict[str, str] | None = None,
) -> None:
    """Write a clip as H.264, yuv420p. It is enlarged by a whole factor, so that small clips stay sharp.

    Args:
        frames: uint8 [T, H, W, 3].
        fps: frame rate, Hz; smaller rates than 1 become 1.
        height: smallest height of the picture, pixels.
        loops: how often the clip is shown, because a short clip ends before it is seen.
        title: title that players show, untrusted text; '' for none.
    """
    factor = max(1, -(-height // frames.shape[1]))
    size = (frames.shape[2] * factor // 2 * 2, frames.shape[1] * factor // 2 * 2)
    has_size = size == frames.shape[2:0:-1]
    large = [frame if has_size else cv2.resize(frame, size, interpolation=cv2.INTER_NEAREST) for frame in frames]
    # OpenCV converts three times as fast as FFmpeg, but takes the colour of one pixel in four.
    large, form = (
        ([cv2.cvtColor(one, cv2.COLOR_RGB2YUV_I420) for one in large], "yuv420p") if encoder_options else (large, "rgb24")
    )
    with av.open(file, "w", format="mp4") as container:
        if title:
            container.metadata["title"] = short_name(title, 200)
        # One thread and fixed metadata, so that small clips have equal bytes on every run.
        options = {"threads": "1"} | (encoder_options or _QUICK if frames.shape[1] >= 128 else {"crf": "20"})
        stream = container.add_stream("libx264", rate=max(1, round(fps)), options=options)
        encoder = stream.codec_context
        encoder.width, encoder.height = size
        encoder.pix_fmt = "yuv420p"
        encoded = [packet for frame in large for packet in stream.encode(av.VideoFrame.from_ndarray(frame, format=form))]
        encoded += stream.encode()
        # A clip begins with a keyframe, so its packets can be repeated without encoding them again.
        container.mux([*encoded, *(_delayed(packet, loop * len(large)) for loop in range(1, loops) for packet in encoded)])


def _delayed(packet: av.Packet, n_frames: int) -> av.Packet:
    copy = av.Packet(bytes(packet))
    copy.stream = packet.stream
    copy.time_base = packet.time_base
    copy.pts = (packet.pts or 0) + n_frames
    copy.dts = (packet.dts or 0) + n_frames
    copy.duration = packet.duration or 1
    copy.is_keyframe = packet.is_keyframe
    return copy


def flickers(frames: np.ndarray, fps: float) -> bool:
    """Whether a clip that plays again and again flashes more than FLASHES times in some second.

    A flash is a pair of opposite changes of the luminance by at least a tenth, each over a quarter of the picture.

    Args:
        frames: uint8 [T, H, W, 3].
        fps: frame rate, Hz.
    """
    step = max(1, frames.shape[1] // 32)  # a quarter of the picture is seen in a part of its pixels
    once = ((np.arange(256) / 255.0) ** 2.2)[frames[:, ::step, ::step]] @ np.array([0.2126, 0.7152, 0.0722])
    light = np.concatenate([once, once])
    changes = np.diff(light, axis=0)
    dark = np.minimum(light[1:], light[:-1]) < 0.8
    rises, falls = ((dark & (sign * changes >= 0.1)).mean(axis=(1, 2)) >= 0.25 for sign in (1, -1))
    moves = np.flatnonzero(rises | falls)
    turns = moves[1:][rises[moves[1:]] != rises[moves[:-1]]]  # a change that is opposite to the one before
    window = max(1, round(fps))
    return any(((turns >= first) & (turns < first + window)).sum() > 2 * FLASHES for first in turns.tolist())


def side_by_side(training: np.ndarray, generated: np.ndarray, first: int, second: int, length: int) -> np.ndarray:
    """Two clips of one size beside each other, so that the matching frames are seen at the same time, with a frame around them.

    Args:
        training, generated: uint8 [T, H, W, 3] and [U, H, W, 3].
        first, second: first matching frame of each clip.
        length: number of matching frames.

    Returns:
        uint8 [n, H, 2 W, 3]. A clip that begins later, or ends earlier, shows its first or last frame meanwhile.
    """
    ahead = max(first, second)
    steps = np.arange(max(len(training) - first, len(generated) - second) + ahead)
    sides = [clip[np.clip(steps - ahead + own, 0, len(clip) - 1)] for clip, own in ((training, first), (generated, second))]
    both = np.concatenate(sides, axis=2)
    edge = max(1, both.shape[1] // 32)
    for step in range(ahead, min(ahead + length, len(both))):
        for place in (both[step, :edge], both[step, -edge:], both[step, :, :edge], both[step, :, -edge:]):
            place[...] = MARK
    return both
