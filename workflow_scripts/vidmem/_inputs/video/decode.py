"""Decoding of video and image files: the wanted frames as pixels, upright, and what was noticed about them.

If a file cannot be used, a ClipError says with which status and reason its row enters the clip table.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any

import numpy as np
from av.video.reformatter import VideoReformatter
from PIL import Image, UnidentifiedImageError

from ..._base.machine.faults import raise_if_machine_fault
from ..._base.reasons import Code, Reason, caused_by, joined
from ...errors import ClipError
from .container import short_text
from .display import has_alpha, pixel_aspect, traits_of, upright
from .files import File, check_file, open_content
from .headers import is_animated
from .images import FORMATS, USUAL, Look, on_background, open_picture, still_of
from .reader import GAP_S, Shown, Video
from .reels import Reel, ReelVideo, open_footage
from .sampling import delay_s, frames_until
from .size_limits import MAX_IMAGE_PIXELS, too_large


@dataclass(frozen=True)
class Footage:
    """Decoded frames of a video or image.

    Attributes:
        frames: uint8 [T, H, W, 3], RGB.
        fps: frames per second; 0 for an image.
        reason: what was noticed, such as missing frames; '' if nothing was.
        start_s: time of the first frame, in seconds from the beginning of the video.
        small: the same frames before they were enlarged; None unless they are those of a small image.
    """

    frames: np.ndarray
    fps: float
    reason: str = ""
    start_s: float = 0.0
    small: np.ndarray | None = None


Fit = Callable[[np.ndarray, float], np.ndarray]
"""Brings a picture uint8 [H, W, 3] to its stored size. Its second argument is width / height of a pixel."""


@dataclass(frozen=True)
class Window:
    """A clip that is wanted of a video.

    Attributes:
        start_s: where the windows of the video begin, seconds from its first frame.
        fit: what brings each of its frames to the stored size.
        number, most: it is window `number` of at most `most`, counted from 1; see window_start.
        end_s: where the windows end; None for the end of the video.
    """

    start_s: float
    fit: Fit
    number: int = 1
    most: int = 1
    end_s: float | None = None


PICTURE_FORMATS = FORMATS
JPEG = 2**25
"""Bytes in which the first JPEG of a stream ends."""


def is_picture(file: File, by_name: bool) -> bool:
    """Whether a file is a still picture, by its content. Its name decides if it is a GIF or a row of JPEGs, or cannot be read.

    FFmpeg would open a HEIC or AVIF as a video, and show a tile of it.
    """
    if is_animated(file):
        return False
    try:
        with open_picture(file) as image:
            return by_name or not (image.format == "GIF" or (image.format in ("JPEG", "MPO") and _has_several(file)))
    except Image.DecompressionBombError:
        return True
    except (OSError, ValueError, SyntaxError) as error:
        raise_if_machine_fault(error)
        return by_name


def _has_several(file: File) -> bool:
    """Whether another JPEG follows the first one of a file at once, as in a raw stream of them."""
    with open_content(file) as content:
        return b"\xff\xd9\xff\xd8" in content.read(JPEG)


def read_image(path: File, look: Look = USUAL) -> Footage:
    """Read a still image as a clip of one frame, turned upright by its EXIF orientation.

    Args:
        path: image file, or its content.

    Raises:
        ClipError: missing, empty, too large, or not an image of PICTURE_FORMATS that Pillow can decode.
    """
    check_file(path)
    try:
        pixels, told = still_of(path, look)
        return Footage(pixels[None], 0.0, joined(*told))
    except Image.DecompressionBombError as error:
        raise too_large(f"more than {MAX_IMAGE_PIXELS / 1e6:g} megapixels") from error
    except UnidentifiedImageError as error:
        raise ClipError("undecodable", "image: none of the formats that are read") from error
    except (OSError, ValueError) as error:
        raise_if_machine_fault(error)
        raise ClipError("undecodable", f"image: {short_text(error)}") from error


FIRST_ONLY = Reason(Code.NO_FURTHER_WINDOW, "the file does not say how long it lasts: only its first window is read")
FEWER = Reason(Code.NO_FURTHER_WINDOW, "fewer windows cover the video")
"""Why a further window of a video is no clip."""
WORTH = 0.05
"""A further window is taken only if at least this fraction of it is new footage."""


def read_windows(
    file: File | Reel, windows: Sequence[Window], frames: int, fps: float, max_damaged: float = 1.0, look: Look = USUAL
) -> list[Footage | ClipError]:
    """Sample clips of a video at a stated rate, by presentation time, in one pass over the video.

    For n = 0, 1, ... the frame that is shown at time start + n / fps is taken. A file with a variable frame rate is therefore
    sampled evenly in time. A clip near the end has fewer frames; its reason says how many, and why.

    Args:
        file: video file, or its content.
        windows: the wanted clips.
        frames: number of frames of a clip at most.
        fps: sampling rate in Hz.
        max_damaged: a clip with a larger share of damaged frames is undecodable, 0 to 1.

    Returns:
        For each window its clip, or the error with its status and reason.

    Raises:
        ClipError: missing, empty, no footage, without a video stream, or without a frame that can be decoded.
    """
    with open_footage(file, look) as video:
        clips = [_begin(video, window, frames, fps) for window in windows]
        begun = [clip for clip in clips if isinstance(clip, _Clip)]
        times = ((clip.start_s + n / fps + clip.delay_s, clip) for clip in begun for n in range(clip.frames))
        wanted = sorted(times, key=lambda pair: pair[0])
        painter = Painter(video, look)
        for (_, clip), (shown, until) in zip(wanted, video.shown_at(target for target, _ in wanted)):
            clip.add(painter.paint(shown, clip.fit), shown, until)
            clip.traits |= dict.fromkeys(painter.done)
        return [clip.finish(video, fps, max_damaged) if isinstance(clip, _Clip) else clip for clip in clips]


def _begin(video: Video | ReelVideo, window: Window, frames: int, fps: float) -> _Clip | ClipError:
    try:
        start = window_start(video, window, frames / fps)
        return _Clip(window.fit, start, int(min(frames, frames_until(start, window.end_s, fps))), delay_s(window.end_s))
    except ClipError as error:
        return error


def window_start(video: Video | ReelVideo, window: Window, span_s: float) -> float:
    """Time in seconds at which a window of a video begins.

    The windows lie evenly between window.start_s and the end of the video or segment, and are as many as cover that time.

    Args:
        span_s: length of a window in seconds.

    Raises:
        ClipError: fewer windows cover the video, or its length is not known.
    """
    if window.number == 1:
        return window.start_s
    end = min((time for time in (video.length, window.end_s) if time is not None), default=None)
    if end is None:
        raise ClipError("skipped", FIRST_ONLY)
    count = min(window.most, math.ceil((end - window.start_s) / span_s - WORTH))
    if window.number > count:
        raise ClipError("skipped", FEWER)
    return window.start_s + (window.number - 1) * (end - window.start_s - span_s) / (count - 1)


@dataclass
class _Clip:
    """A clip of which frames are being collected."""

    fit: Fit
    start_s: float
    frames: int  # wanted
    delay_s: float = 0.0
    count: int = 0
    damaged: int = 0
    longest: tuple[float, float] = (0.0, 0.0)  # how long the longest repeated frame is shown, and from when, seconds
    latest: tuple[float, bool] | None = None  # start and damage of its last frame, whose pixels must not be kept
    traits: dict[str, None] = field(default_factory=dict)
    pictures: np.ndarray = field(default_factory=lambda: np.zeros((0, 1, 1, 3), np.uint8))

    def add(self, picture: np.ndarray, shown: Shown, until: float) -> None:
        if not self.count:
            self.pictures = np.empty((self.frames, *picture.shape), np.uint8)
        self.pictures[self.count] = picture
        self.count += 1
        self.damaged += shown.damaged
        self.traits |= dict.fromkeys(traits_of(shown.frame))
        if self.latest == (shown.start, shown.damaged):
            self.longest = max(self.longest, (until - shown.start, shown.start))
        self.latest = shown.start, shown.damaged

    def finish(self, video: Video | ReelVideo, fps: float, max_damaged: float) -> Footage | ClipError:
        damage = Reason(Code.DAMAGED_FRAMES, f"{self.damaged} of {self.count} frames are damaged")
        if not self.count:
            ends = f"no frame at {self.start_s:g} s: the video ends at {video.end:.3f} s"
            return ClipError("undecodable", video.damage or ends)
        if self.damaged > max_damaged * self.count:
            return ClipError("undecodable", damage)
        reasons = [*([damage] if self.damaged else []), *self.traits, *video.traits]
        if self.longest[0] > GAP_S:
            reasons.append(f"a gap: one frame stands for {self.longest[0]:.3f} s, from {self.longest[1]:.3f} s on")
        if self.count < self.frames:
            ended = video.damage or f"the video ends at {video.end:.3f} s"
            reasons.append(caused_by(ended, Code.OTHER, f"{self.count} of {self.frames} frames"))
        return Footage(self.pictures[: self.count], fps, joined(*reasons), self.start_s)


def converted_frame(reformatter: VideoReformatter, shown: Shown, look: Look, **size: Any) -> tuple[np.ndarray, list[str]]:
    """A decoded frame as uint8 [H, W, 3], and what was done to it. `size` has arguments of the reformatter."""
    if has_alpha(shown.frame):
        rgba = reformatter.reformat(shown.frame, format="rgba", threads=1, **size).to_ndarray()
        if rgba[..., 3].min() < 255 and (found := on_background(rgba[..., :3], rgba[..., 3], look))[1]:
            return found
    colours = reformatter.reformat(shown.frame, format="rgb24", threads=1, **size).to_ndarray()
    if shown.alpha is not None:
        from .alpha_tracks import opacity_of

        if (alpha := opacity_of(shown.alpha, *colours.shape[:2])).min() < 255:
            return on_background(colours, alpha, look)
    return colours, []


class Painter:
    """Turns decoded frames into fitted pictures. Clips that share a frame share its conversion."""

    def __init__(self, video: Video | ReelVideo, look: Look) -> None:
        self._video, self._look, self._reformatter = video, look, VideoReformatter()
        self.done: list[str] = []  # to the latest frame
        self._frame: Shown | None = None
        self._pixels = np.zeros((0, 0, 3), np.uint8)
        self._fitted: dict[Fit, np.ndarray] = {}

    def paint(self, shown: Shown, fit: Fit) -> np.ndarray:
        if shown is not self._frame:
            self._pixels = np.zeros((0, 0, 3), np.uint8)  # frees the frame before
            converted, self.done = converted_frame(self._reformatter, shown, self._look)
            self.done += self._video.lost_alpha(shown) if isinstance(self._video, Video) else []
            left, top, right, bottom = self._video.margins
            pixels = converted[top : shown.frame.height - bottom, left : shown.frame.width - right]
            self._pixels, self._frame, self._fitted = upright(pixels, shown.frame), shown, {}
        if fit not in self._fitted:
            self._fitted[fit] = fit(self._pixels, pixel_aspect(self._video.stream, shown.frame))
        return self._fitted[fit]
