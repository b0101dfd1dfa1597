"""Whether the viewer may play the source file of a clip, and what it must know to find the right second there.

Special cases:
    * The viewer is tested in Chromium and Firefox. It counts seconds from the first frame of a file.
    * If the browser cannot seek to the right frames, the viewer plays a preview of up to three seconds, and says so. That can
      happen with files that were cut without re-encoding, with several video tracks, and in Firefox with Matroska files.
    * From a server that cannot seek, such as `python -m http.server`, the viewer downloads a whole file of up to 1 GB. The
      preview stands in until then, and for a larger file.
    * The preview also stands in for a file that is gone or has changed. A page that is opened from the disk notices a later
      change only by the size of the frames or the length of the video.
    * If a copy runs backwards, so does the training video beside it. A large file then plays in jumps.
"""

from __future__ import annotations

import os
from functools import lru_cache
from pathlib import Path
from typing import Any
from urllib.parse import quote

import av
from PIL import Image

from ..._base.machine.system import relative
from ..._inputs.datasets.recording import Recording
from ..._inputs.video.container import is_untimed, main_stream, moving_streams, open_container, packets_of
from ..._inputs.video.files import state_of
from ..._inputs.video.track_metadata import MOST, NORMAL, mp4_boxes, track_box
from ...errors import ClipError
from .browser_trials import EDIT_LIST, REORDERED_MATROSKA

VIDEO_ENDINGS = {".mp4", ".m4v", ".mov", ".webm", ".mkv", ".ogv"}
IMAGE_ENDINGS = {".png", ".jpg", ".jpeg", ".webp", ".avif", ".bmp"}
"""Files that a browser may show. It takes the preview if it cannot."""
REORDERED_PACKETS = 16
"""The first frame is among so many packets, which are stored in the order of decoding."""


class SourceFiles:
    """The source files of the clips of one page. Each clip is looked at once, however many pairs it is in."""

    def __init__(self, page: Path) -> None:
        self._folder = page.resolve().parent

    def describe(self, video: Recording | None) -> dict[str, Any]:
        """What the viewer knows of a clip's file.

        Returns:
            `seconds` of a video. If a browser may show the file, also its `url` as seen from the page, its `bytes`, and the
            width and height of its stored frames as `size`. For a video, also its `timing` (see timing_of) and the `fps` at
            which it was searched.
        """
        if video is None or video.held is not None:
            return {}
        found: dict[str, Any] = {"seconds": round(video.start_s + video.frames / video.fps, 3)} if video.fps else {}
        file = Path(video.file)
        if video.part or video.crop or file.suffix.lower() not in (VIDEO_ENDINGS if video.fps else IMAGE_ENDINGS):
            return found
        facts = _facts_of(file.absolute(), state_of(file), video) if os.path.isfile(file) else None
        if facts is None:
            return found
        found |= facts
        path = relative(file.resolve(), self._folder)
        return found | {"url": Path(path).as_uri() if Path(path).is_absolute() else quote(path, errors="surrogateescape")}


@lru_cache(16384)
def _facts_of(file: Path, state: tuple[int, ...], video: Recording) -> dict[str, Any] | None:
    """The keys of `describe` that are read from a file; None if it is not to be shown. `--follow` asks with every page."""
    try:
        if video.fingerprint and video.fingerprint != video.fingerprint_of(video.content()):
            return None
        if not video.fps:
            with Image.open(file) as image:
                return {"bytes": file.stat().st_size, "size": image.size}
        if (timing := timing_of(file)) is None:
            return None
        return {"bytes": file.stat().st_size, "size": timing.pop("size"), "timing": timing, "fps": video.fps}
    except ClipError, OSError, Image.DecompressionBombError:
        return None


def timing_of(file: Path) -> dict[str, Any] | None:
    """When the frames of a video are shown, going by its first packets.

    Returns:
        `first_frame_s`, the time that the file states for the frame from which vidmem counts seconds; `frame_s`, the length
        of a frame; `end_s`, the latest time that the file states, or 0; `size`, the width and height of a stored frame;
        and `trials`, the names of those browser_trials that a browser must pass to play the file.
        None if the file cannot be read, or if a browser may show other frames than vidmem read.
    """
    try:
        with open_container(file) as container:
            stream = main_stream(container)
            if is_untimed(stream) or len(moving_streams(container)) > 1:
                return None
            if container.format.name.startswith("mov") and _is_rearranged(file, stream.id):
                return None
            return _timing_of_stream(container, stream)
    except ClipError, av.FFmpegError, OSError, ValueError:
        return None


def _timing_of_stream(container: av.container.InputContainer, stream: av.VideoStream) -> dict[str, Any] | None:
    stored: list[int] = []
    shown: list[int] = []
    for packet in packets_of(container, stream):
        if packet.pts is None or len(shown) == REORDERED_PACKETS:
            break
        if not stored and not packet.is_keyframe:
            return None  # decoders differ in the frame with which they then begin
        stored.append(packet.pts)
        if not packet.is_discard:
            shown.append(packet.pts)
    # Frames that are shown before the first key frame may build on frames that were cut off.
    if not shown or min(shown) < stored[0] or not stream.time_base:
        return None
    is_reordered = stream.codec_context.has_b_frames or stored != sorted(stored)
    traits = {
        EDIT_LIST: min(stored) < min(shown),
        REORDERED_MATROSKA: is_reordered and container.format.name.startswith("matroska"),
    }
    return {
        "first_frame_s": round(float(min(shown) * stream.time_base), 4),
        "frame_s": round(1 / float(stream.guessed_rate or stream.average_rate or 25), 4),
        "end_s": round((max(0, container.start_time or 0) + container.duration) / av.time_base, 2) if container.duration else 0,
        "size": (stream.codec_context.width, stream.codec_context.height),
        "trials": [name for name, holds in traits.items() if holds],
    }


def _is_rearranged(file: Path, track: int) -> bool:
    """Whether the edit list of an MP4 joins several parts of a track, or changes its speed.

    FFmpeg follows such edits, and a browser may not.
    Source: ISO/IEC 14496-12, edit list box. An edit has a duration, a time in the track (-1 for a pause) and a rate.
    """
    with open(file, "rb") as content:
        for begin, end in mp4_boxes(content, track_box(content, track), (b"edts", b"elst")):
            content.seek(begin)
            box = content.read(min(end - begin, MOST))
            width = 8 if box[:1] == b"\1" else 4
            length = 2 * width + len(NORMAL)
            edits = [box[place : place + length] for place in range(8, len(box) - length + 1, length)]
            played = [edit for edit in edits if edit[width : 2 * width] != b"\xff" * width]
            return len(played) > 1 or any(not edit.endswith(NORMAL) for edit in played)
    return False
