"""Small images of single frames, for the grid of checkpoints and the viewer. `--follow` keeps them for its next page."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

import cv2

from ..._base.cache import Entry, load_all, save_all
from ..._base.machine.threads import in_order
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.recording import Recording
from ...errors import ClipError, VidmemError
from .previews import Address

JPEG_OPTIONS = (cv2.IMWRITE_JPEG_QUALITY, 78, cv2.IMWRITE_JPEG_OPTIMIZE, 1)
MAX_LOSSLESS_PIXELS = 32 * 32
"""The page enlarges images this small, which would show the blocks of a JPEG."""
ADDRESS_BYTES = 50
"""What a page needs beside the content of a thumbnail: its media type, and the numbers by which pairs refer to it."""


class FrameId(NamedTuple):
    """A frame of a clip. `clips` names the set, as in 'generated-<model>'."""

    clips: str
    clip_id: str
    number: int


class Thumbnails:
    """The thumbnails of a page. It holds each once, however many pairs show it.

    Attributes:
        address: stores a file of the page.
        numbers: frame -> its place among the `addresses`.
    """

    def __init__(self, address: Address) -> None:
        self.address = address
        self.numbers: dict[FrameId, int] = {}
        self.addresses: list[str] = []

    def add(self, made: Mapping[FrameId, Mapping[str, Any]]) -> None:
        """Take over some results of thumbnails_of."""
        for frame, thumbnail in made.items():
            number = self.numbers[frame] = len(self.addresses)
            self.addresses.append(self.address(f"thumbnail-{number}{thumbnail['ending']}", thumbnail["bytes"].tobytes()))


def base64_bytes(thumbnails: Mapping[FrameId, Mapping[str, Any]]) -> int:
    """The room that some results of thumbnails_of take in a page."""
    return sum(len(thumbnail["bytes"]) * 4 // 3 + ADDRESS_BYTES for thumbnail in thumbnails.values())


def thumbnails_of(frames: Frames, wanted: Sequence[FrameId], side: int, threads: int) -> dict[FrameId, dict[str, Any]]:
    """The `bytes` (uint8), file `ending`, `width` and `height` of each frame's thumbnail. Those of lost files are absent.

    Args:
        side: most pixels along the longer side. Smaller frames keep their size.
    """
    videos = _recordings(frames, wanted)
    entries = {frame: Entry(video.key, "thumbnail", frame.number, side, are_frames=True) for frame, video in videos.items()}
    found = dict(zip(entries, load_all(list(entries.values())), strict=True))
    missing = [frame for frame, thumbnail in found.items() if thumbnail is None]
    made = in_order(lambda frame: _thumbnail(videos[frame], frame.number, side), missing, threads)
    found |= zip(missing, made, strict=True)
    save_all([(entries[frame], found[frame]) for frame in missing if found[frame]])
    return {frame: thumbnail for frame, thumbnail in found.items() if thumbnail}


def _recordings(frames: Frames, wanted: Sequence[FrameId]) -> dict[FrameId, Recording]:
    """The clip of each frame. A set is read in one go, so that its stored arrays are opened once."""
    videos: dict[FrameId, Recording] = {}
    for clips in sorted({frame.clips for frame in wanted}):
        of_set = [frame for frame in wanted if frame.clips == clips]
        with suppress(ClipError, VidmemError):  # the cells say that a file is gone or has changed
            by_id = frames.recordings(clips, {frame.clip_id for frame in of_set})
            videos |= {frame: by_id[frame.clip_id] for frame in of_set}
    return videos


def _thumbnail(video: Recording, number: int, side: int) -> dict[str, Any] | None:
    try:
        images = [image for _, image, _ in video.pictures([max(0, min(number, video.frames - 1))])]
    except ClipError, VidmemError:
        return None
    if not images:
        return None
    scale = min(1.0, side / max(images[0].shape[:2]))
    height, width = (max(1, round(length * scale)) for length in images[0].shape[:2])
    image = cv2.resize(images[0], (width, height), interpolation=cv2.INTER_AREA)
    ending = ".png" if width * height <= MAX_LOSSLESS_PIXELS else ".jpg"
    content = cv2.imencode(ending, image[..., ::-1], JPEG_OPTIONS if ending == ".jpg" else ())[1]
    return {"bytes": content.ravel(), "ending": ending, "width": width, "height": height}
