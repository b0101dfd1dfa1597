"""Tiny videos on which the viewer tries a browser, before it trusts it with source files of the same kind.

A page cannot check a source file itself, because it may not read the pixels of a local file.
"""

from __future__ import annotations

import io
from collections.abc import Collection
from functools import cache
from typing import NamedTuple

import av
import numpy as np

EDIT_LIST = "edit list"
"""An MP4 hides frames before its first one, as after `ffmpeg -ss -c copy`. Firefox shows them, and all others too late."""
REORDERED_MATROSKA = "reordered Matroska"
"""A Matroska file has B-frames. After a seek, Firefox shows a frame that is up to four frames too early."""


class Trial(NamedTuple):
    """A video, and a second at which a browser must show a white frame."""

    video: bytes
    second: float


@cache
def browser_trials() -> dict[str, Trial]:
    """The trial for each trait of a file that some browser gets wrong."""
    return {
        EDIT_LIST: Trial(_encoded("mp4", range(-2, 3), white={0, 1, 2}, b_frames=0), 0.5),
        REORDERED_MATROSKA: Trial(_encoded("matroska", range(13), white={7}, b_frames=3), 7.5),
    }


def _encoded(container_format: str, seconds: range, white: Collection[int], b_frames: int) -> bytes:
    """A video with a black or a white frame at each of some seconds. An MP4 hides those before second 0 by an edit list."""
    file = io.BytesIO()
    # Without `bitexact`, Matroska gets a random id, and no two pages would have equal bytes.
    with av.open(file, "w", format=container_format, container_options={"fflags": "+bitexact"}) as container:
        options = {"threads": "1", "x264-params": f"bframes={b_frames}:b-adapt=0:scenecut=0"}
        stream = container.add_stream("libx264", rate=1, options=options)
        encoder = stream.codec_context
        encoder.width = encoder.height = 64
        encoder.pix_fmt = "yuv420p"
        for second in seconds:
            frame = av.VideoFrame.from_ndarray(np.full((64, 64, 3), 255 * (second in white), np.uint8), format="rgb24")
            frame.pts = second
            container.mux(stream.encode(frame))
        container.mux(stream.encode())
    return file.getvalue()
