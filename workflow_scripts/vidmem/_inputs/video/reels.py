"""Videos that are no video files: animated images, folders of frames and arrays. They are read as a Video is."""

from __future__ import annotations

import hashlib
from bisect import bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from contextvars import ContextVar
from dataclasses import dataclass
from functools import lru_cache
from itertools import accumulate
from pathlib import Path

import av
import numpy as np
from PIL import Image

from ..._base.cache import note_fault
from ..._base.machine.faults import raise_if_machine_fault, suppress_file_faults
from ..._base.reasons import Code, Reason, code_of
from ...errors import ClipError
from .container import short_text
from .files import File, state_of
from .headers import is_animated
from .images import USUAL, Look, open_picture, pixels_of
from .reader import EARLY_S, Shown, Video, open_video
from .size_limits import MAX_FRAME_PIXELS, check_size, too_large

ANIMATION = Reason(Code.ANIMATION, "an animated image: read as a video")
FAULTS = (OSError, ValueError, EOFError, SyntaxError, RuntimeError, Image.DecompressionBombError)
"""What Pillow raises on a damaged image."""


@dataclass(frozen=True)
class Reel:
    """Frames that are decoded one by one.

    Attributes:
        seconds: how long each frame is shown.
        frame: takes the number of a frame and gives it as uint8 [H, W, 3], with notes on it. It may raise ClipError.
        mark: gives bytes that change when the frames do.
        traits: notes on all frames.
        damage: why there may be more frames; '' if there are none.
        stored: gives a frame with all its bits and channels, as its image file or as an array [H, W, C].
    """

    seconds: Sequence[float]
    frame: Callable[[int], tuple[np.ndarray, list[str]]]
    mark: Callable[[], bytes] = bytes
    traits: Sequence[str] = ()
    damage: str = ""
    stored: Callable[[int], File | np.ndarray] | None = None


class ReelVideo:
    """A reel with the attributes and methods of a Video."""

    margins, stream = (0, 0, 0, 0), None

    def __init__(self, reel: Reel) -> None:
        self._reel, self._starts = reel, [0.0, *accumulate(reel.seconds)]
        self.length = self.end = self._starts[-1]
        self.traits, self.damage = [*reel.traits], reel.damage

    def shown_at(self, targets: Iterable[float], grid: object = None) -> Iterator[tuple[Shown, float]]:
        """See Video.shown_at. A frame that cannot be decoded is black, and damaged."""
        shown, before = None, -1
        for target in targets:
            number = bisect_right(self._starts, target + EARLY_S) - 1
            if number >= len(self._reel.seconds):
                return
            if shown is None or number != before:
                shown, before = self._shown(number), number
            yield shown, shown.end

    def _shown(self, number: int) -> Shown:
        try:
            (pixels, told), damaged = self._reel.frame(number), False
        except ClipError as error:
            note_fault(error.__cause__)
            pixels, told, damaged, self.damage = np.zeros((16, 16, 3), np.uint8), [], True, error.reason
        kinds = {*map(code_of, self.traits)}  # each frame has other levels
        self.traits += [note for note in told if code_of(note) not in kinds]
        frame = av.VideoFrame.from_ndarray(np.ascontiguousarray(pixels), format="rgb24")
        return Shown(self._starts[number], self._starts[number + 1], frame, damaged, False, False)


class _OpenVideo(ExitStack):
    """The video file that was opened last, as long as its reading can go on; see Video.shown_at."""

    video: Video | None = None
    file_state: tuple = ()

    @contextmanager
    def of(self, file: File) -> Iterator[Video]:
        video, self.video = self.video, None  # after an error it is opened anew
        state: tuple = ()
        with suppress_file_faults(OSError):  # open_video tells of it
            state = file, state_of(file) if isinstance(file, Path) else ()
        if video is None or video.remembered is None or video.damage or state != self.file_state:
            self.close()
            video = self.enter_context(open_video(file))
            video.remembered = {}
        yield video
        self.video, self.file_state = video, state


_OPEN: ContextVar[_OpenVideo | None] = ContextVar("open video", default=None)


@contextmanager
def decoding_once() -> Iterator[None]:
    """In this block, the first window of a video and then all of it, at the same start and rate, take one decoding."""
    with _OpenVideo() as kept:
        token = _OPEN.set(kept)
        try:
            yield
        finally:
            _OPEN.reset(token)


@contextmanager
def open_footage(content: File | Reel, look: Look = USUAL) -> Iterator[Video | ReelVideo]:
    """Open a video of any kind. Raises ClipError as open_video does."""
    if isinstance(content, Reel):
        yield ReelVideo(content)
    elif is_animated(content):
        seconds, first, damage = _timing(content, state_of(content) if isinstance(content, Path) else ())
        with open_picture(content) as image:

            def frame(number: int) -> tuple[np.ndarray, list[str]]:
                try:
                    image.seek(first + number)
                    return pixels_of(image, look)
                except FAULTS as error:
                    raise_if_machine_fault(error)
                    raise ClipError("undecodable", f"image: {short_text(error)}") from error

            yield ReelVideo(Reel(seconds, frame, traits=[ANIMATION], damage=damage))
    else:
        with open_video(content) if (kept := _OPEN.get()) is None else kept.of(content) as video:
            yield video


@lru_cache(maxsize=2)
def _timing(file: File, state: tuple[int, ...]) -> tuple[list[float], int, str]:
    """Seconds of each frame of an animated image, the number of its first frame, and its damage. All frames are decoded."""
    seconds, first, damage = list[float](), 0, ""
    try:
        with open_picture(file) as image:
            check_size(*image.size, MAX_FRAME_PIXELS)
            first = int(bool(image.info.get("default_image")))  # an APNG may have a still for programs that play none
            for number in range(first, getattr(image, "n_frames", 1)):
                image.seek(number)
                image.load()
                milliseconds = image.info.get("duration") or 0
                seconds.append(milliseconds / 1000 if milliseconds > 10 else 0.1)  # as browsers do
    except Image.DecompressionBombError as error:
        raise too_large(f"more than {MAX_FRAME_PIXELS / 1e6:g} megapixels") from error
    except FAULTS as error:
        raise_if_machine_fault(error)
        note_fault(error)
        damage = f"image: {short_text(error)}"
    if not seconds:
        raise ClipError("undecodable", damage or "no decodable frame")
    return _even(seconds), first, damage


def _even(seconds: list[float]) -> list[float]:
    """Durations without their rounding to milliseconds, by which frames of 8 or 24 Hz would drift from the sampling times."""
    with suppress(ZeroDivisionError):
        rate = round(len(seconds) / sum(seconds))
        if all(abs(one - 1 / rate) < 0.001 for one in seconds):
            return [1 / rate] * len(seconds)
    return seconds


def digest_of(parts: Iterable[bytes]) -> bytes:
    """SHA-256 of some contents."""
    digest = hashlib.sha256()
    for part in parts:
        digest.update(part)
    return digest.digest()
