"""Reading of listed items: each becomes frames of one size and a row of the clip table."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import groupby, islice
from pathlib import Path
from typing import Any

import numpy as np

from ..._base.cache import Entry, array_hash, content_hash
from ..._base.hashes import hash_file, hash_frames
from ..._base.identity import hash_text
from ..._base.logs import LOGGER
from ..._base.machine.faults import raise_if_machine_fault, with_patience
from ..._base.machine.installed import full_install
from ..._base.machine.threads import in_order
from ..._base.plugins import LAYOUT_GROUP, digest_plugin
from ..._base.reasons import Code, Reason, code_of, joined, restored, storable
from ...errors import USABLE, ClipError, VidmemError
from ..video.decode import Fit, Footage, Window, is_picture, read_image, read_windows
from ..video.frames import crop_fraction, crop_to_aspect, fit_frames
from ..video.images import USUAL, Look
from ..video.information import frame_information, why_empty
from ..video.internal_errors import PROGRAMMING, InternalErrors, as_failure, is_internal
from ..video.reels import Reel
from ..video.stored_frames import ENLARGED_TO, MIN_ENLARGEMENT
from .arrays.listed_stacks import read_stack
from .arrays.range_words import range_of_item
from .availability import locate_item
from .contents import Content, content_at
from .items.item import Item, Place, not_read
from .items.places import CELL, PAGE, files_of, parse_part
from .layouts import LAYOUTS, is_still


@dataclass(frozen=True)
class ClipRecord:
    """Outcome of reading one item.

    Attributes:
        frames: uint8 [T, H, W, 3]; T = 0 if the item could not be read.
        fps: frames per second; 0 for an image or if nothing was read.
        information: of frame_information, bits per pixel.
        status: 'ok', 'recovered', or the status of a ClipError.
        reason: what was noticed, or why the item could not be read; '' for nothing.
        found: path of the file if it was recovered by its hash, else ''.
        start_s: where the frames begin in the video, seconds.
        summary: count and hash of the frames, and why they show nothing, if the frames themselves are left out.
        small: as in Footage.
    """

    frames: np.ndarray
    fps: float
    information: float
    status: str
    reason: str
    found: str = ""
    start_s: float = 0.0
    summary: Sequence[Any] = ()
    small: np.ndarray | None = None

    def to_store(self, keeps_small: bool) -> tuple[np.ndarray, dict[str, Any]]:
        """Its frames, or with `keeps_small` those of a small image as it is; and what its provenance must then say."""
        if keeps_small and self.small is not None:
            return self.small, {ENLARGED_TO: list(self.frames.shape[1:3])}
        return self.frames, {}

    def fields(self) -> dict:
        """Columns of the clip table that describe the outcome."""
        count, pixels = self.summary[:2] or (len(self.frames), hash_frames(self.frames))
        return {
            "count": count,
            "fps": float(self.fps),
            "information": self.information,
            "pixels": pixels,
            "status": self.status,
            "reason": self.reason,
        }

    def why_empty(self) -> str:
        return self.summary[2] if self.summary else why_empty(self.frames) if len(self.frames) else ""


@dataclass(frozen=True)
class Wanted:
    """What the clips of a set are to be.

    Attributes:
        frames: number of frames at most.
        size: (height, width) of the frames in pixels.
        fps: sampling rate, Hz.
        fit: 'crop' or 'stretch', as in fit_frames.
        min_information: a clip with less information than so many bits per pixel is skipped.
        max_damaged: a clip with a larger share of damaged frames is undecodable, 0 to 1.
        look: how transparency and levels of more than 8 bits are read.
        with_frames: false where only the row of a clip is needed.
        every_frame: whether each frame of a stack is a keyframe; see is_stack.
    """

    frames: int
    size: tuple[int, int]
    fps: float
    fit: str
    min_information: float = 0.0
    max_damaged: float = 1.0
    look: Look = USUAL
    with_frames: bool = True
    every_frame: bool = False


def read_item(item: Item, *wanted: Any, **named: Any) -> ClipRecord:
    """Read one item, as read_items does. The further arguments are those of Wanted."""
    return read_items([item], Wanted(*wanted, **named))[0]


def read_items(items: Sequence[Item], wanted: Wanted) -> list[ClipRecord]:
    """Read items of one file. If anything is wrong with one, its status and reason say so.

    Raises:
        MachineError: a fault of the machine, such as full memory, which is no item's.
    """
    return [_with_noticed(record, item) for item, record in zip(items, _records(items, wanted))]


def _with_noticed(record: ClipRecord, item: Item) -> ClipRecord:
    """The record with what the listing noticed of its item. Why a clip cannot be read comes first."""
    is_lost = record.status == "undecodable" or code_of(record.reason) is Code.TOO_LARGE
    if is_lost and parse_part(item.place.part)[0] == PAGE:
        record = replace(record, reason=not_read(record.reason))
    told = (item.noticed, record.reason) if record.status in USABLE else (record.reason, item.noticed)
    return replace(record, reason=joined(*told))


def _records(items: Sequence[Item], wanted: Wanted) -> list[ClipRecord]:
    try:
        place, recovered, noticed = locate_item(items[0])
        found = with_patience(partial(_kept_records, [replace(item, place=place) for item in items], wanted))
    except ImportError as error:  # no item is to blame, and all would be lost
        where, hint = f"{items[0].kind} {items[0].place}", full_install()
        raise VidmemError("packages that read this footage", error, where, hint) from error
    except Exception as error:  # decoders may raise anything on a damaged file; other items go on
        raise_if_machine_fault(error, str(items[0].place))
        if len(items) > 1:
            return [record for item in items for record in _records([item], wanted)]
        return [failed_record(error, wanted.size)]

    def as_located(record: ClipRecord) -> ClipRecord:
        record = replace(record, reason=joined(recovered, noticed, record.reason))
        return replace(record, status="recovered", found=str(place)) if recovered else record

    return [as_located(record) if record.status == "ok" else record for record in found]


def _kept_records(items: Sequence[Item], wanted: Wanted) -> list[ClipRecord]:
    """Records of located items of one file. Rows and images are cached; the frames of windows lie among the results."""

    def read() -> list[ClipRecord]:
        return [_record(footage, wanted) for footage in _read(items, wanted)]

    first = items[0]
    if wanted.with_frames and wanted.frames > 1 and not is_still(first):
        return read()
    source = partial(content_key, first.kind, first.place, wanted.look)
    windows = [(item.start_s, item.end_s, item.crop, item.window) for item in items]
    entry = Entry(source, is_still(first), windows, vars(wanted), are_frames=wanted.with_frames)
    if kept := entry.load():
        return [*map(_restored_record, kept)]
    records = read() if wanted.with_frames else [*map(_without_frames, read())]
    # A failure may be one of the disk, and a small image is decoded faster than it is looked up.
    if all(record.status in ("ok", "skipped") and record.small is None for record in records):
        entry.save([storable(vars(record)) for record in records])
    return records


def _restored_record(fields: dict[str, Any]) -> ClipRecord:
    """A record from the cache, which holds its reasons as `storable` made them."""
    record = ClipRecord(**fields)
    return replace(record, reason=restored(record.reason), summary=[*map(restored, record.summary)])


def _without_frames(record: ClipRecord) -> ClipRecord:
    summary = len(record.frames), hash_frames(record.frames), record.why_empty()
    return replace(record, frames=record.frames[:0].copy(), summary=summary, small=None)


Box = tuple[float, float, float, float]
NOTHING = ClipRecord(np.zeros((0, 1, 1, 3), np.uint8), 0.0, 0.0, "ok", "")


def failed_record(error: Exception, size: tuple[int, int]) -> ClipRecord:
    message = f"{type(error).__name__}: {_line(error)}"
    if type(error) in PROGRAMMING:
        message = Reason(Code.MISFILED_ERROR, message)
    if is_internal(error):
        LOGGER.info("an internal error while a file was read", exc_info=error)
        error = as_failure(error, message)
    known = error if isinstance(error, ClipError) else ClipError("undecodable", message)
    return ClipRecord(np.zeros((0, *size, 3), np.uint8), 0.0, 0.0, known.status, known.reason)


def _record(footage: Footage | ClipError, wanted: Wanted) -> ClipRecord:
    if isinstance(footage, ClipError):
        return failed_record(footage, wanted.size)
    information = frame_information(footage.frames)
    if information < wanted.min_information:
        low = Reason(Code.LOW_INFORMATION, f"information {information:.2f} bits, below {wanted.min_information:g}")
        return failed_record(ClipError("skipped", low), wanted.size)
    return ClipRecord(
        footage.frames, footage.fps, information, "ok", footage.reason, start_s=footage.start_s, small=footage.small
    )


TOGETHER = 32  # clips of one file that are read in one pass; their frames are in memory at once


def _file_of(pair: tuple[dict, Item]) -> tuple:
    """What the items of one file have in common. A group of them is read in one pass."""
    source, item = pair
    return id(source), item.place, item.others, item.expect, item.recover, item.url, item.problem, item.status


def together(work: Iterable[tuple[dict, Item]]) -> Iterator[list[tuple[dict, Item]]]:
    """Consecutive items of one file, at most TOGETHER at a time."""
    for _, group in groupby(work, _file_of):
        while part := list(islice(group, TOGETHER)):
            yield part


def read_clips(
    corpus: dict,
    name: str,
    work: Iterable[tuple[dict, Item]],
    with_frames: bool = True,
    threads: int = 1,
    keeps_small: bool = False,
) -> Iterator[tuple[dict, np.ndarray]]:
    """Read listed items, those of one file together.

    Args:
        corpus: entry of the corpus in the configuration; name: its name.
        work: items with their sources, as list_corpus returns them.
        threads: files that are decoded at once.
        keeps_small: whether small images keep their size; see at_set_size.

    Yields:
        The row of the clip table, and the frames uint8 [T, H, W, 3]; T = 0 if the item could not be read.

    Raises:
        VidmemError: our own code fails on several files; see InternalErrors.
    """

    def read(group: list[tuple[dict, Item]]) -> tuple[list[tuple[dict, Item]], list[ClipRecord]]:
        wanted = replace(wanted_of(corpus, group[0][0]), with_frames=with_frames)
        return group, read_items([item for _, item in group], wanted)

    first, errors = 0, InternalErrors()
    groups = together(work)
    for group, records in in_order(read, groups, threads) if threads > 1 else map(read, groups):
        errors.see(_own_file(group[0][1]), [record.reason for record in records])
        for (_, item), record in zip(group, records):
            frames, noted = record.to_store(keeps_small)
            yield (row := _row(f"corpus-{name}", item, record, first, noted)), frames
            first += row["count"]
    errors.end()


def _own_file(item: Item) -> str:
    """The file of an item. A member of a tar or a row of a table is a file of its own; a picture of a stack is not."""
    return str(item.place) if LAYOUTS[item.kind].container or parse_part(item.place.part)[0] == CELL else item.place.file


def wanted_of(corpus: dict, source: dict) -> Wanted:
    """What the clips of a source are to be, as the configuration of its corpus says."""
    about = (corpus["frames"], tuple(corpus["size"]), source["fps"], source["fit"])
    limits = corpus["min_information"], corpus.get("max_damaged", 1.0)
    return Wanted(*about, *limits, Look.of(source), every_frame=source.get("every_frame", False))


def _row(name: str, item: Item, record: ClipRecord, first: int, noted: dict[str, Any]) -> dict:
    from ..._base.clip_table import clip_row  # it loads pandas, which reading a header does not need

    return clip_row(
        _provenance(item, record) | noted,
        clip_id=item.clip_id,
        set=name,
        source=item.source,
        caption=item.caption,
        split=item.split,
        copies=item.copies,
        first=first,
        **record.fields(),
    )


def _provenance(item: Item, record: ClipRecord) -> dict:
    """How a clip came about. Facts that only few clips have are left out of the others."""
    known: dict[str, object] = {
        "file": item.name,
        "scene": item.scene,
        "end_s": item.end_s,
        "url": item.url,
        "listed": dict(item.expect),
        "found": record.found,
        "read_as": list(item.read_as),
        "value_range": range_of_item(item),
    }
    about = {"kind": item.kind, "start_s": record.start_s or item.start_s, "crop": item.crop}
    known["window"] = list(item.window) if item.window[1] > 1 else []
    return about | {name: value for name, value in known.items() if value}


def _read(items: Sequence[Item], wanted: Wanted) -> list[Footage | ClipError]:
    """Fitted frames of items of one file."""
    layout = LAYOUTS[items[0].kind]
    fits = {item.crop: partial(_fit, item.crop, wanted) for item in items}
    if layout.recorded:
        from .formats.gameplay import FRAMES_PER_SECOND

        skip = max(1, round(FRAMES_PER_SECOND / wanted.fps))
        return [
            _fitted(Footage(*record_footage(item.kind, item.place.file, wanted.frames, skip)), fits[item.crop])
            for item in items
        ]
    content = content_of(items[0].kind, items[0].place, wanted.look)
    if isinstance(content, np.ndarray) or (not isinstance(content, Reel) and is_picture(content, is_still(items[0]))):
        still = Footage(content, 0.0) if isinstance(content, np.ndarray) else read_image(content, wanted.look)
        return [replace(_fitted(still, fits[item.crop]), small=_small(still.frames, item.crop, wanted)) for item in items]
    windows = [Window(item.start_s, fits[item.crop], *item.window, item.end_s) for item in items]
    return read_windows(content, windows, wanted.frames, wanted.fps, wanted.max_damaged, wanted.look)


def content_of(kind: str, place: Place, look: Look) -> Content:
    """The footage at a place of a layout."""
    if not place.part or parse_part(place.part)[0]:
        return content_at(place, look)
    if container := LAYOUTS[kind].container:
        return container.read(Path(place.file), place.part)
    return read_stack(Path(place.file), place.part, look)


def content_key(kind: str, place: Place, look: Look) -> str:
    """Hash of all bytes of the footage at a place, and of the ending by which decoders may choose a format.

    Raises:
        OSError, ClipError: it cannot be read, or lies in no file.
    """
    files = files_of(*place)

    def compute() -> str:
        content = content_of(kind, place, look)
        if isinstance(content, Path | Reel):
            whole = content_hash(files, "", lambda: hash_text(*map(hash_file, files)))  # once for all clips of an archive
            return hash_text(whole, ascii((place.part, Path(place.file).suffix.lower())))
        return array_hash(np.frombuffer(content, np.uint8) if isinstance(content, bytes) else content)

    return content_hash(files, f"{kind} {digest_plugin(LAYOUT_GROUP, kind)} {place.part} {look}", compute)


def record_footage(kind: str, name: str, frames: int, stride: int) -> tuple[np.ndarray, float]:
    """Footage of a layout without files; see record_game."""
    from .formats.gameplay import record_game
    from .formats.shapes import draw_shapes

    return (draw_shapes if kind == "shapes" else record_game)(name, frames, stride)


def _fit(
    crop: tuple[float, float, float, float] | None, wanted: Wanted, picture: np.ndarray, pixel_aspect: float
) -> np.ndarray:
    """A picture [H, W, 3], cut as its item says and brought to the wanted size."""
    pictures = picture[None] if crop is None else crop_fraction(picture[None], crop)
    return fit_frames(pictures, wanted.size, wanted.fit, pixel_aspect)[0]


def _small(frames: np.ndarray, crop: Box | None, wanted: Wanted) -> np.ndarray | None:
    """The part of an image [1, h, w, 3] that _fit enlarges; None unless it is small."""
    height, width = wanted.size
    part = frames if crop is None else crop_fraction(frames, crop)
    part = crop_to_aspect(part, height / width) if wanted.fit == "crop" else part
    is_small = MIN_ENLARGEMENT * part.shape[1] <= height and MIN_ENLARGEMENT * part.shape[2] <= width
    return np.array(part) if is_small and len(part) == 1 else None


def _fitted(footage: Footage, fit: Fit) -> Footage:
    return replace(footage, frames=np.stack([fit(picture, 1.0) for picture in footage.frames]))


def _line(error: Exception) -> str:
    return " ".join(str(error).split())[:160] or "no message"
