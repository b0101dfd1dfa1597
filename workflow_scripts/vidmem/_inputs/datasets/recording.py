"""A whole video, or a still, whose frames are read from the source whenever they are needed."""

from __future__ import annotations

import hashlib
import json
import math
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from itertools import chain, groupby, takewhile
from typing import Any

import av
import cv2
import numpy as np
from av.video.reformatter import VideoReformatter

from ..._base.cache import PIECES_TOGETHER, Entry, array_hash, load_all, save_all
from ..._base.identity import hash_text
from ..._base.machine.threads import while_awaited
from ...errors import ClipError
from ..video.container import main_stream, open_container, stored_size
from ..video.decode import converted_frame, is_picture, read_image
from ..video.display import pixel_aspect, upright
from ..video.files import File, check_file, open_content
from ..video.frames import crop_fraction, fit_frames
from ..video.headers import is_animated
from ..video.images import USUAL, Look
from ..video.reader import Shown, Video
from ..video.reels import Reel, ReelVideo, open_footage
from ..video.sampling import delay_s, frames_until
from .availability import locate_item
from .contents import Content
from .items.item import Item, Place
from .layouts import LAYOUTS, is_still
from .reading import Wanted, content_key, content_of, record_footage
from .recent_frames import RECENT

BLOCKS, BLOCK = 64, 2**16
"""A fingerprint hashes the size of a file and so many evenly spread blocks of bytes: all of a file up to 4 MiB."""
CHANGED = "the file has changed since it was searched"
SLACK_S = 0.5
"""A header may state so much more than the frames last, without a sign of damage."""


@dataclass(frozen=True)
class Recording:
    """Footage at a fixed rate. Frame n is the one that is shown (offset + n) / fps seconds after start_s.

    Attributes:
        file, part, kind: where it lies, and the name of the layout that reads the part.
        fps: sampling rate in Hz; 0 for a still.
        size, fit: height and width, and the fit, of the frames of its set.
        frames: number of frames; 0 while it is not known.
        crop: as in Item.
        fingerprint: of the source when it was first read; '' before that.
        look: how transparency and levels of more than 8 bits are read.
        held: frames uint8 [T, H, W, 3] that stand for the source, such as those of a model that ran here.
        offset: frames before an excerpt.
        end_s: as in Item.
    """

    file: str
    part: str
    kind: str
    fps: float
    size: tuple[int, int]
    fit: str = "crop"
    start_s: float = 0.0
    frames: int = 0
    crop: tuple[float, float, float, float] | None = None
    fingerprint: str = ""
    look: Look = USUAL
    held: np.ndarray | None = field(default=None, compare=False, repr=False)
    offset: float = 0
    end_s: float | None = None

    @classmethod
    def of_item(cls, item: Item, wanted: Wanted) -> Recording:
        """The footage of a listed item. Raises ClipError if it is not there."""
        place, recorded = locate_item(item)[0], LAYOUTS[item.kind].recorded
        found = cls(*place, item.kind, wanted.fps, wanted.size, wanted.fit, item.start_s, wanted.frames * recorded, item.crop)
        if recorded:
            from .formats.gameplay import FRAMES_PER_SECOND

            return replace(found, fps=FRAMES_PER_SECOND / found._skip)
        found = replace(found, look=wanted.look, end_s=item.end_s)
        content = found.content()
        found = replace(found, fingerprint=found.fingerprint_of(content))
        if isinstance(content, np.ndarray):
            return replace(found, frames=len(content), fps=0.0)
        return (
            replace(found, frames=1, fps=0.0)
            if not isinstance(content, Reel) and is_picture(content, is_still(item))
            else found
        )

    @classmethod
    def of_frames(cls, frames: np.ndarray, fps: float, size: tuple[int, int], fit: str = "crop") -> Recording:
        """Frames uint8 [T, H, W, 3] that are in memory."""
        return cls("", "", "", fps, size, fit, frames=len(frames), held=frames)

    @classmethod
    def of_provenance(cls, provenance: str) -> Recording | None:
        """The recording that a row of a clip table states; None for a row that states none."""
        stated = json.loads(provenance).get("recording")
        if not stated:
            return None
        crop, look = stated["crop"] and tuple(stated["crop"]), Look.of(stated.get("look", {}))
        return cls(**stated | {"size": tuple(stated["size"]), "crop": crop, "look": look})

    def stated(self) -> dict[str, Any]:
        """What of_provenance reads, under the key 'recording'."""
        names = [one.name for one in fields(self) if one.name not in ("held", "offset")]
        if self.end_s is None:
            names.remove("end_s")
        return {name: getattr(self, name) for name in names} | {"look": self.look._asdict()}

    def fingerprint_of(self, content: Content) -> str:
        """Its fingerprint if its source has this content. Each segment of a file has its own."""
        whole = content_fingerprint(content)
        return whole if self.end_s is None else hash_text(whole, self.start_s, self.end_s)[:16]

    def source_key(self) -> tuple:
        """What determines the frames of the whole video, for an Entry of the cache. Its path does not."""
        content = content_key(self.kind, Place(self.file, self.part), self.look) if self.held is None else self._held_hash
        return content, self.fingerprint, self.fps, self.size, self.fit, self.start_s, self.crop, self.look

    def key(self) -> tuple:
        """What determines the frames of this excerpt; see source_key."""
        return self.source_key(), self.offset, self.frames

    @cached_property
    def _held_hash(self) -> str:
        return array_hash(np.asarray(self.held))

    def excerpt(self, first: float, count: int) -> Recording:
        """So many frames from a frame on. A fraction of a frame gives other pictures, where the source has a higher rate."""
        if (first, count) == (0, self.frames):
            return self
        if self.held is not None or not self.fps or LAYOUTS[self.kind].recorded:
            taken = np.stack([picture for _, picture, _ in self.pictures(range(int(first), int(first) + count))])
            return replace(self, held=taken, frames=len(taken))
        return replace(self, offset=self.offset + first, frames=count)

    def fitted(self, picture: np.ndarray) -> np.ndarray:
        """One of its pictures at the size of its set: uint8 [H, W, 3]."""
        return fit_frames(picture[None], self.size, self.fit)[0]

    def padded(self, frame: np.ndarray) -> np.ndarray:
        """All of one of its frames at the size of its set, between black bars: uint8 [H, W, 3]."""
        scale = min(side / own for side, own in zip(self.size, frame.shape))
        height, width = (max(1, round(own * scale)) for own in frame.shape[:2])
        padded, top, left = np.zeros((*self.size, 3), np.uint8), (self.size[0] - height) // 2, (self.size[1] - width) // 2
        padded[top : top + height, left : left + width] = fit_frames(frame[None], (height, width), "stretch")[0]
        return padded

    def pictures(self, numbers: Iterable[int]) -> Iterator[tuple[int, np.ndarray, bool]]:
        """Yield number, picture and whether it is damaged, for ascending numbers of frames, until the footage ends.

        A picture is the whole frame, upright and with square pixels, uint8 [h, w, 3]. Large ones shrink to cover `size`.

        Raises:
            ClipError: the source is gone, has changed, or cannot be decoded.
        """
        wanted = takewhile(lambda number: not self.frames or number < self.frames, while_awaited(numbers))
        if not self.is_kept:
            yield from self._recent_or_decoded(wanted)
            return
        entry, kept = self._frames_entry(), dict[int, Any]()
        for number in wanted:
            if number not in kept:  # each visit to the cache opens a file, so the next frames of a span come along
                ahead = numbers[numbers.index(number) :][:PIECES_TOGETHER] if isinstance(numbers, range) else [number]
                kept = dict(zip(ahead, load_all([entry.piece(int(self.offset) + one) for one in ahead])))
            if kept[number] is None:  # it was evicted
                yield from (frame[:3] for frame in self._decoded(chain([number], wanted)))
                return
            picture, is_damaged = kept[number]
            yield number, picture, is_damaged

    def still(self) -> np.ndarray:
        """The first of its `pictures`, without the cache, in which a look-up costs more than decoding a small image."""
        return next(self._decoded([0]))[1]

    def _recent_or_decoded(self, numbers: Iterator[int]) -> Iterator[tuple[int, np.ndarray, bool]]:
        """What `pictures` gives without the cache. The file is opened for the first frame that is not in memory."""
        recent = RECENT.get()
        if recent is None or self.held is not None or not self.fps:
            yield from (frame[:3] for frame in self._decoded(numbers))
            return
        video = repr(replace(self, offset=0, frames=0))
        asked: list[int] = []
        decoder = self._decoded(iter(asked.pop, None))
        for number in numbers:
            key = (video, self.offset + number)
            if (frame := recent.get(key)) is None:
                asked.append(number)
                if (decoded := next(decoder, None)) is None:
                    return
                frame = decoded[1:3]
                recent.add(key, frame)
            yield number, *frame

    def kept_picture(self, number: int) -> np.ndarray | None:
        """One of its `pictures`; None if that would have to be decoded."""
        if self.held is not None or self.offset % 1 or not (entry := self._frames_entry()).is_complete():
            return None
        return kept[0] if (kept := entry.piece(int(self.offset) + number).load()) else None

    def first_pictures(self, count: int, has_room: Callable[[int], bool]) -> Iterator[tuple[int, np.ndarray, bool]]:
        """The first `pictures` of a whole video. They are kept for the later steps of the run, unless it is a small image.

        Args:
            has_room: whether they may, asked with the bytes of one picture.
        """
        entry, keeps = self._frames_entry(), None
        for _, frames in groupby(self._decoded(while_awaited(range(count))), lambda frame: frame[0] // PIECES_TOGETHER):
            kept = []
            for number, picture, damaged, pixels in frames:
                if keeps is None:
                    keeps = bool(entry.key) and bool(self.fps or 3 * pixels > picture.size) and has_room(picture.nbytes)
                kept += [(entry.piece(number), (picture, damaged))] if keeps else []
                yield number, picture, damaged
            save_all(kept)
        if keeps:
            entry.save(True)

    def _frames_entry(self) -> Entry:
        return Entry(self.source_key, "frames", are_frames=True, raw=True)

    @property
    def is_kept(self) -> bool:
        """Whether its frames were left in the cache. Some may have been evicted since."""
        return self.held is None and not self.offset % 1 and self._frames_entry().is_complete()

    def _decoded(self, numbers: Iterable[int]) -> Iterator[tuple[int, np.ndarray, bool, int]]:
        """What `pictures` gives, from the source, and the pixels of each frame there."""
        with self._opened() as source:
            if isinstance(source, np.ndarray):
                for number in takewhile(lambda number: number < len(source), numbers):
                    yield number, self.shaped(np.asarray(source[number]), 1.0), False, source[number].size // 3
                return
            asked, reformatter = [], VideoReformatter()
            first_s = self.start_s + self.offset / self.fps if self.fps else self.start_s
            count = frames_until(first_s, self.end_s, self.fps)
            delay = delay_s(self.end_s)

            def times() -> Iterator[float]:
                for number in takewhile(lambda number: number < count, numbers):
                    asked.append(number)
                    yield self.start_s + (self.offset + number) / self.fps + delay

            before, picture = None, np.zeros(0)
            for shown, _ in source.shown_at(times(), (first_s + delay, self.fps) if self.fps else None):
                if shown is not before:  # a video with a low frame rate repeats its frames
                    before, picture = shown, self._painted(source, shown, reformatter)
                yield asked.pop(), picture, shown.damaged, shown.frame.height * shown.frame.width

    def kept_frames(self, numbers: Sequence[int], shape: Callable[[np.ndarray], np.ndarray]) -> dict[int, np.ndarray]:
        """Some frames by their ascending numbers, through the cache. Frames past the end are left out. Errors: see pictures.

        Args:
            shape: brings a whole frame to the size of the set. Its name tells it apart in the cache.
        """
        if numbers and (first := self.kept_picture(numbers[0])) is not None:
            rest = self.pictures(numbers[1:]) if numbers[1:] else ()
            return {numbers[0]: shape(first)} | {number: shape(frame) for number, frame, _ in rest}
        entries = [Entry(self.key, shape.__name__, number, are_frames=True, raw=True) for number in numbers]
        found = {number: frame for number, frame in zip(numbers, load_all(entries)) if frame is not None}
        if missing := [number for number in numbers if number not in found]:
            decoded = {number: shape(frame) for number, frame, _ in self.pictures(missing)}
            save_all([(entry, decoded[number]) for number, entry in zip(numbers, entries) if number in decoded])
            found |= decoded
        return dict(sorted(found.items()))

    def seconds(self) -> tuple[float, float] | None:
        """Seconds of frames from start_s on, and seconds that the file says it has; None if neither is known.

        Raises:
            ClipError: see pictures.
        """
        if not self.fps or self.frames:
            return (self.frames / self.fps,) * 2 if self.fps else (0.0, 0.0)
        with open_footage(self._file(), self.look) as video:
            length, stated = video.length, _stated_seconds(video.stream) if isinstance(video, Video) else 0.0
        if length is None and not stated:
            return None
        length = stated if length is None else length
        return self._seconds_within(length), self._seconds_within(stated if stated > length + SLACK_S else length)

    def _seconds_within(self, length: float) -> float:
        """How long it lasts in a file of so many seconds."""
        return max(0.0, min(length, self.end_s or length) - self.start_s)

    def by_header(self) -> tuple[float, float] | None:
        """Seconds from start_s on, and pixels that a second has in the source, 0 if not known. It decodes less than `seconds`.

        Raises:
            ClipError: see pictures.
        """
        pixels = 0.0
        if self.fps and not self.frames and not isinstance(file := self._file(), Reel) and not is_animated(file):
            with open_container(file) as container:
                stream = main_stream(container)
                pixels = math.prod(stored_size(stream)) * float(stream.average_rate or stream.guessed_rate or 25)
                if stated := _stated_seconds(stream):
                    return self._seconds_within(stated), pixels
        return (seconds := self.seconds()) and (seconds[0], pixels)

    @property
    def _skip(self) -> int:
        from .formats.gameplay import FRAMES_PER_SECOND

        return max(1, round(FRAMES_PER_SECOND / self.fps))

    def content(self) -> Content:
        return content_of(self.kind, Place(self.file, self.part), self.look)

    def _file(self) -> File | Reel:
        content = self.content()
        if isinstance(content, np.ndarray):
            raise ClipError("mismatch", CHANGED)
        return content

    @contextmanager
    def _opened(self) -> Iterator[np.ndarray | Video | ReelVideo]:
        if self.held is not None:
            yield self.held
        elif LAYOUTS[self.kind].recorded:
            yield record_footage(self.kind, self.file, self.frames, self._skip)[0]
        elif self.fingerprint_of(content := self.content()) != self.fingerprint:
            raise ClipError("mismatch", CHANGED)
        elif isinstance(content, np.ndarray):
            yield content
        elif not self.fps and not isinstance(content, Reel):
            yield read_image(content, self.look).frames
        else:
            with open_footage(content, self.look) as video:
                yield video

    def _painted(self, video: Video | ReelVideo, shown: Shown, reformatter: VideoReformatter) -> np.ndarray:
        """FFmpeg shrinks the frame while it converts the colours, which is several times faster than doing so afterwards."""
        frame, (left, top, right, bottom) = shown.frame, video.margins
        kept = min(self.crop[2:]) if self.crop else 1.0
        scale = 1.0 if any(video.margins) else min(1.0, max(self.size) / (kept * min(frame.height, frame.width)))
        height, width = max(1, round(frame.height * scale)), max(1, round(frame.width * scale))
        pixels = converted_frame(reformatter, shown, self.look, width=width, height=height, interpolation="BILINEAR")[0]
        visible = upright(pixels[top : height - bottom, left : width - right], frame)
        return self.shaped(visible, pixel_aspect(video.stream, frame))

    def shaped(self, picture: np.ndarray, aspect: float) -> np.ndarray:
        picture = crop_fraction(picture[None], self.crop)[0] if self.crop and self.held is None else picture
        height, width = picture.shape[0], picture.shape[1] * aspect
        scale = min(1.0, max(self.size) / min(height, width))
        shape = max(1, round(width * scale)), max(1, round(height * scale))
        return picture if shape == picture.shape[1::-1] else cv2.resize(picture, shape, interpolation=cv2.INTER_AREA)


Recordings = Callable[[Collection[str]], Mapping[str, Recording]]
"""Gives the footage of some clip ids. It may raise VidmemError or ClipError."""


def _stated_seconds(stream: av.VideoStream) -> float:
    """Length of the video track by the header of its file; 0 if that says nothing. Sound may last longer."""
    container = stream.container
    if stream.duration:
        return float(stream.duration * stream.time_base)
    with suppress(KeyError, ValueError):  # Matroska
        hours, minutes, seconds = map(float, stream.metadata["DURATION"].split(":"))
        if math.isfinite(end := 3600 * hours + 60 * minutes + seconds):
            return end - float((stream.start_time or 0) * stream.time_base)
    return (container.duration or 0) / av.time_base if len(container.streams) == 1 else 0.0


def content_fingerprint(content: Content) -> str:
    if isinstance(content, Reel):
        return content.mark().hex()[:16]
    if isinstance(content, np.ndarray):
        return hashlib.sha256(content.tobytes()).hexdigest()[:16]
    check_file(content)
    with open_content(content) as file:
        size = file.seek(0, 2)
        digest = hashlib.sha256(str(size).encode())
        for place in np.linspace(0, max(0, size - BLOCK), min(BLOCKS, size // BLOCK + 1)):
            file.seek(int(place))
            digest.update(file.read(BLOCK))
    return digest.hexdigest()[:16]
