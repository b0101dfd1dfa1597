"""What lies at a place that a folder has listed: a file, the bytes of a member, an image of an array, or a reel."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import lru_cache
from pathlib import Path
from typing import Any

import cv2
import numpy as np

from ..._base.machine.faults import raise_if_machine_fault, suppress_file_faults
from ..._base.store import CheckedArray
from ...errors import ClipError, VidmemError
from ..video.decode import Painter, is_picture, read_image
from ..video.files import LOADING, File, check_file, open_content, state_of
from ..video.images import USUAL, Look, open_picture
from ..video.reader import Video
from ..video.reels import Reel, digest_of, open_footage
from ..video.tiff_extraction import page_file
from ..video.tiff_pages import Page
from .formats.cells import cell_bytes
from .formats.event_files import image_bytes
from .items.guesses import spread
from .items.item import Place, names_image
from .items.places import (
    ARRAY,
    CELL,
    CELL_FRAMES,
    EVENT,
    FRAMES,
    MEMBER,
    PAGE,
    STORED,
    Runs,
    files_of,
    frames_from,
    parse_part,
    runs_of,
)

Content = File | np.ndarray | Reel
"""An array is an image, uint8 [1, H, W, 3]."""
MARKED = 16
"""Frames of a reel that enter its fingerprint."""
MOMENTS = np.linspace(0, 1, 64).tolist()
"""Fractions of its length at which a video is compared with another form of it."""
MEAN_THUMBNAIL_DIFFERENCE = 5
"""Grey levels by which the thumbnails of two encodings of a frame may differ on average."""
MAX_THUMBNAIL_DIFFERENCE = 32
"""Grey levels by which the thumbnails of two encodings of a frame may differ at any pixel."""


def content_at(place: Place, look: Look = USUAL) -> Content:
    """The footage at a place whose part is '' or of part_text. Raises ClipError if it is not there."""
    path, (kind, *values) = Path(place.file), parse_part(place.part)
    if kind == MEMBER:
        from .formats.archives import read_member

        return read_member(path, values[0])
    if kind == PAGE:
        return _of_page(path, *values[1:])
    if kind == EVENT:
        return image_bytes(path, *values[1:])
    if kind == CELL:
        return cell_bytes(path, *values[1:])
    if kind == CELL_FRAMES:
        return _of_cells(path, look, *values)
    if kind == STORED:
        return _of_run(path, *values)
    if kind == FRAMES:
        return _frames(place, look, *values)
    return _of_array(path, look, *values) if kind == ARRAY else path


def stored_frames(place: Place) -> Iterator[File | np.ndarray]:
    """The frames at a place with all their bits and channels: one file, a file for each, or arrays [H, W, C].

    Raises:
        ClipError: they are not there.
    """
    kind, *values = parse_part(place.part)
    # With a rate, a single image is a reel, too.
    content = _of_array(Path(place.file), USUAL, 1.0, *values[1:]) if kind == ARRAY else content_at(place)
    if not isinstance(content, Reel):
        yield content
    elif content.stored:
        yield from map(content.stored, range(len(content.seconds)))


def _of_page(path: Path, offset: int, plane: int, member: str) -> bytes:
    check_file(path)
    with LOADING:
        file = _stack_in(path, member, state_of(path)) if member else path
    return page_file(file, Page(offset, plane))


@lru_cache(maxsize=2)
def _stack_in(archive: Path, member: str, state: tuple[int, ...]) -> bytes:
    """A member is unpacked once for all its pages."""
    from .formats.archives import read_member

    return read_member(archive, member)


@lru_cache(maxsize=4)
def _runs_in(archive: Path, state: tuple[int, ...]) -> Runs:
    from .formats.archives import open_archive

    return runs_of(open_archive(archive).members)


def _frames(place: Place, look: Look, rate: float, last: int, skipped: list[int], member: str) -> Reel:
    from .formats.archives import read_member

    path = Path(place.file)
    check_file(path)
    names = frames_from(member, last, skipped, _runs_in(path, state_of(path))) if member else files_of(*place)

    def file(number: int) -> File:
        return read_member(path, names[number]) if member else Path(names[number])

    def start(number: int) -> bytes:
        try:
            with open_content(file(number)) as content:
                return content.read(2**16)
        except (ClipError, OSError) as error:  # reading tells of it
            raise_if_machine_fault(error)
            return b""

    return _of_images(len(names), rate, look, file, start, f"numbered frames: read as a video of {rate:g} Hz")


def _of_cells(path: Path, look: Look, rate: float, column: str, first: int, count: int) -> Reel:
    def content(number: int) -> bytes:
        return cell_bytes(path, first + number, [column])

    content(0)  # a table without the images gets that reason, and not one of damaged frames
    return _of_images(count, rate, look, content, content)


def _of_images(
    count: int, rate: float, look: Look, content: Callable[[int], File], marked: Callable[[int], bytes], *notes: str
) -> Reel:
    """A video of encoded images. `marked` gives the bytes of an image that enter the fingerprint."""

    def frame(number: int) -> tuple[np.ndarray, list[str]]:
        still = read_image(content(number), look)
        return still.frames[0], [still.reason] if still.reason else []

    def mark() -> bytes:
        return digest_of([str(count).encode(), *map(marked, spread(range(count), MARKED))])

    return Reel([1 / rate] * count, frame, mark, [*notes], stored=content)


def _of_array(
    path: Path, look: Look, rate: float, key: str, item: int, black: Any, white: Any, where: dict[str, Any] | None = None
) -> np.ndarray | Reel:
    from .arrays.listed_arrays import open_batch
    from .arrays.value_range import to_rgb

    array, layout = open_batch(str(path), key, where or {})
    if item >= layout.size("N"):
        raise ClipError("missing", "no such item of its array")
    count = layout.size("N" if item < 0 else "T")

    def stored(number: int) -> np.ndarray:
        return layout.frame(array, number) if item < 0 else layout.frame(array, item, number)

    def frame(number: int) -> tuple[np.ndarray, list[str]]:
        return to_rgb(stored(number), black, white, look)

    def mark() -> bytes:
        return digest_of(stored(number).tobytes() for number in spread(range(count), MARKED))

    return Reel([1 / rate] * count, frame, mark, stored=stored) if rate else frame(0)[0][None]


def _of_run(path: Path, rate: float, first: int, count: int) -> np.ndarray | Reel:
    """A sample in the frames that a run has stored."""
    check_file(path)
    try:
        frames = CheckedArray(path)[first : first + count]
    except VidmemError as error:
        raise ClipError("undecodable", "the stored frames are damaged") from error

    def mark() -> bytes:
        return digest_of(frames[number].tobytes() for number in spread(range(count), MARKED))

    if not rate:
        return np.array(frames)
    return Reel([1 / rate] * count, lambda number: (np.array(frames[number]), []), mark, stored=frames.__getitem__)


def glimpses(place: Place, times: tuple[float, ...] = (0.0,), look: Look = USUAL) -> list[np.ndarray]:
    """An image, or the frames of a video at some seconds: uint8 [H, W, 3] each; [] if it cannot be read."""
    return _decoded(place, lambda length: times, look, lambda frame: frame)


def first_frame(place: Place) -> np.ndarray | None:
    """The first of `glimpses`, or None."""
    return next(iter(glimpses(place)), None)


def all_frames(place: Place) -> Iterator[np.ndarray | None]:
    """An image, or every frame of a reel, as uint8 [H, W, 3]; None for what cannot be read."""
    if names_image(place):
        yield first_frame(place)
        return
    try:
        video = content_at(place)
        yield from (video.frame(number)[0] for number in range(len(video.seconds))) if isinstance(video, Reel) else [None]
    except ClipError:
        yield None


def thumbnails(place: Place, moments: Sequence[float] = (0.0,)) -> list[np.ndarray]:
    """What frames_at gives, as uint8 [16, 16, 3]."""
    return frames_at(place, moments, lambda frame: cv2.resize(frame, (16, 16), interpolation=cv2.INTER_AREA))


def frames_at(place: Place, moments: Sequence[float], keep: Callable[[np.ndarray], np.ndarray]) -> list[np.ndarray]:
    """What `keep` makes of an image, or of a video's frames at fractions of its length; [] if it cannot be read."""

    def times(length: float) -> list[float]:
        return [min(length * moment, max(0.0, length - 0.005)) for moment in moments]

    return _decoded(place, times, USUAL, keep)


def extent_at(place: Place) -> tuple[int, ...]:
    """Height, width and about the number of frames, from the header where there is one; () if it cannot be read."""
    with suppress_file_faults(Exception):  # decoders may raise anything on a damaged file
        content = content_at(place)
        if isinstance(content, np.ndarray):
            return *content.shape[1:3], 1
        if not isinstance(content, Reel) and is_picture(content, names_image(place)):
            with open_picture(content) as image:
                return image.height, image.width, 1
        with open_footage(content) as video:
            shown, following = next(video.shown_at([0.0]))
            seconds = following - shown.start
            if isinstance(video, Video) and video.stream.average_rate:
                seconds = 1 / float(video.stream.average_rate)
            return shown.frame.height, shown.frame.width, max(1, round((video.length or 0.0) / seconds))
    return ()


def look_alike(one: Sequence[np.ndarray], other: Sequence[np.ndarray]) -> bool:
    """Whether two series of thumbnails differ only as scaling and lossy compression make them."""

    def is_among(frame: np.ndarray, others: Sequence[np.ndarray]) -> bool:
        differences = (cv2.absdiff(frame, candidate) for candidate in others)
        return any(own.max() <= MAX_THUMBNAIL_DIFFERENCE and own.mean() <= MEAN_THUMBNAIL_DIFFERENCE for own in differences)

    # Files round their times, so a moment between two frames may give either.
    return 0 < len(one) == len(other) and all(is_among(frame, other[max(0, at - 1) : at + 2]) for at, frame in enumerate(one))


def _decoded(
    place: Place, times: Callable[[float], Sequence[float]], look: Look, keep: Callable[[np.ndarray], np.ndarray]
) -> list[np.ndarray]:
    """`times` takes the length of a video in seconds, and `keep` gives what is kept of a frame."""
    try:
        content = content_at(place, look)
        if isinstance(content, np.ndarray):
            return [keep(content[0])]
        if not isinstance(content, Reel) and is_picture(content, names_image(place)):
            return [keep(read_image(content, look).frames[0])]
        with open_footage(content, look) as video:
            painter = Painter(video, look)
            frames = video.shown_at(times(video.length or 0.0))
            return [keep(painter.paint(shown, _as_it_is)) for shown, _ in frames if not shown.damaged]
    except ImportError:
        raise
    except Exception as error:  # decoders may raise anything on a damaged file
        raise_if_machine_fault(error)
        return []


def _as_it_is(picture: np.ndarray, pixel_aspect: float) -> np.ndarray:
    return picture
