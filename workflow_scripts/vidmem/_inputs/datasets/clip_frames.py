"""Frames of clips by set and clip id. If a corpus stores no frames, they are read again from its footage."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property, lru_cache
from pathlib import Path
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.array_rows import ArrayRows
from ..._base.clip_shards import ClipShards
from ..._base.shards import load_shards
from ..._base.store import CheckedArray, stacked
from ...errors import USABLE, ClipError, VidmemError
from ..video.stored_frames import at_set_size, is_small
from .listing_calls import find_items
from .reading import read_clips
from .recording import Recording

_SHOWN = 16
"""Frames of a whole video that are shown around a match."""

NOTED_AHEAD = 5000
"""So many clips of a corpus are looked up at the start, and the others when they are needed."""
KEPT_ARRAYS = 256
"""Arrays of which it is remembered which blocks have been checked."""


def _span(video: Recording, frame: int, length: int) -> range:
    first = max(0, min(frame - length // 4, video.frames - length))
    return range(first, min(video.frames, first + length))


class _Clip(NamedTuple):
    """What is needed of a row of a clip table. `place` has the array, first row and number of rows of its stored frames."""

    n_frames: int
    fps: float
    pixels: str
    provenance: str
    place: tuple[str, int, int] | None


class Frames:
    """Frames of many clips. The rows of a large corpus are read when they are first asked for.

    Args:
        clips: paths of clip tables, a table for each shard of each set.
        frames: paths of the frame arrays beside the tables. A corpus with keep_frames: false has no arrays.
        corpora: entries of the configuration by name. Corpora with keep_frames: false are read again.

    Raises:
        VidmemError: a table without a frame array whose corpus is not to be read again, or an array without a table.
    """

    def __init__(self, clips: Sequence[str], frames: Sequence[str], corpora: Mapping[str, dict] | None = None):
        self.frames: dict = {}
        self._known: dict[tuple[str, str], _Clip] = {}
        self._open: dict = {}
        self._rows_of = lru_cache(KEPT_ARRAYS)(ArrayRows)
        self._kept: dict[tuple[str, int, int], Recording] | None = None
        self._windows: dict[tuple, np.ndarray] = {}
        self.lost: dict[tuple[str, str], str] = {}  # videos that could not be read again, with the reason
        self.corpora = {f"corpus-{name}": corpus for name, corpus in (corpora or {}).items() if not corpus["keep_frames"]}
        self._arrays = {path.removesuffix(".frames.npy") + ".clips.parquet": path for path in frames}
        if stray := self._arrays.keys() - set(clips):
            raise VidmemError("a clip table beside every frame array", "none", self._arrays[min(stray)])
        tables: dict[str, list[str]] = {}
        for path in clips:
            tables.setdefault(Path(path).parent.name, []).append(path)
        self.sets = {name: ClipShards(paths, with_set_aside=True) for name, paths in tables.items()}
        for name, shards in self.sets.items():
            if shards.is_held:
                clip_ids = next(shards.each())["clip_id"]
                self._note(name, (clip_ids[:NOTED_AHEAD] if name.startswith("corpus-") else clip_ids).tolist())

    @cached_property
    def clips(self) -> pd.DataFrame:
        """The whole clip table of all sets. For a corpus that may be large, use `sets`."""
        return stacked([clips.assign(set=name) for name, shards in self.sets.items() for clips in shards.each()])

    def look_up(self, name: str, clip_ids: Iterable[str]) -> None:
        """Read the rows of many clips of a set together, which is faster than one by one."""
        new = [clip_id for clip_id in clip_ids if (name, clip_id) not in self._known]
        if new and name in self.sets:
            self._note(name, new)

    def _note(self, name: str, clip_ids: list[str]) -> None:
        for row in self.sets[name].located(clip_ids).itertuples():
            table = self.sets[name].paths[row.shard]
            place = None
            if row.status in USABLE:
                if table in self._arrays:
                    place = self._arrays[table], int(row.first), int(row.count)
                elif name not in self.corpora and '"recording": {' not in row.provenance:
                    raise VidmemError("the frames of every set", "none", table, "keep_frames: true")
            self._known[name, row.clip_id] = _Clip(int(row.count), float(row.fps), row.pixels, row.provenance, place)

    def _clip(self, name: str, clip_id: str) -> _Clip | None:
        self.look_up(name, [clip_id])
        return self._known.get((name, clip_id))

    @classmethod
    def listed(cls, paths: Sequence[Path | str], corpora: Mapping[str, dict] | None = None) -> Frames:
        """Frames of the clips of all shards that some shard lists name.

        Args:
            paths: shard lists, as load_shards reads them.
            corpora: as for the class.
        """
        files = load_shards(*paths)
        return cls(files["clips"], files["frames"], corpora)

    def read(self, name: str, clip_ids: Iterable[str], threads: int = 1) -> None:
        """Load the frames of some clips of a set. The lists of the corpus are read once for all these clips.

        Raises:
            VidmemError: the footage has changed since its descriptors were computed.
        """
        wanted = sorted({clip_id for clip_id in clip_ids if (name, clip_id) not in self.frames})
        self.look_up(name, wanted)
        absent = {}
        for clip_id in wanted:
            if not (clip := self._known.get((name, clip_id))):
                continue
            if clip.place and is_small(clip.provenance):
                self.frames[name, clip_id] = self._one_frame(clip.place, clip.provenance)
            elif clip.place:
                path, first, count = clip.place
                if path not in self._open:
                    self._open[path] = CheckedArray(path)
                self.frames[name, clip_id] = self._open[path][first : first + count]
            elif (video := self.recording(name, clip_id)) and (name not in self.corpora or not clip.pixels):
                self.frames[name, clip_id] = np.stack([video.fitted(one) for _, one, _ in video.pictures(range(clip.n_frames))])
            else:
                absent[clip_id] = clip.pixels
        if not absent or name not in self.corpora:
            return
        corpus = self.corpora[name]
        read = read_clips(corpus, name.removeprefix("corpus-"), find_items(corpus["sources"], absent), threads=threads)
        again = {row["clip_id"]: (row["pixels"], pictures) for row, pictures in read}
        for clip_id, pixels in absent.items():
            found, pictures = again.get(clip_id, ("", None))
            if not pixels or found != pixels:
                hint = "the footage changed while the audit ran: run it again"
                raise VidmemError(f"frames of digest {pixels!r}", found, f"{clip_id} of {name}", hint)
            self.frames[name, clip_id] = pictures

    def _one_frame(self, place: tuple[str, int, int], provenance: str) -> np.ndarray:
        """The middle one of some stored frames, uint8 [1, H, W, 3]. With a map, all blocks around it would stay in memory."""
        path, first, count = place
        middle = first + count // 2
        return at_set_size(self._rows_of(path)[middle : middle + 1], provenance)

    def of(self, name: str, clip_id: str) -> np.ndarray:
        """Frames of a clip of the set `name`, uint8 [T, H, W, 3]."""
        self.read(name, [clip_id])
        return np.asarray(self.frames[name, clip_id])

    def each(self, name: str, clip_ids: Sequence[str], at_once: int = 64, threads: int = 1) -> Iterator[tuple[str, np.ndarray]]:
        """Id and frames of clips, one after another; see `of`. Memory holds the frames of `at_once` clips at most."""
        for first in range(0, len(clip_ids), at_once):
            group = clip_ids[first : first + at_once]
            self.read(name, group, threads)
            yield from ((clip_id, self.of(name, clip_id)) for clip_id in group)
            self.frames.clear()

    def pairs(
        self, pairs: Sequence[tuple[tuple[str, str], tuple[str, str]]], at_once: int = 64, threads: int = 1
    ) -> Iterator[tuple]:
        """Frames of both clips of each pair, one pair after another. Memory holds the frames of `at_once` pairs at most.

        Args:
            pairs: set and clip id of both clips.
        """
        for first in range(0, len(pairs), at_once):
            group = pairs[first : first + at_once]
            clips = {clip for pair in group for clip in pair}
            for name in sorted({name for name, _ in clips}):
                self.read(name, [clip_id for own, clip_id in clips if own == name], threads)
            yield from ((self.of(*one), self.of(*other)) for one, other in group)
            self.frames.clear()

    def recording(self, name: str, clip_id: str) -> Recording | None:
        """The source of a video that was searched whole; None for any other clip."""
        clip = self._clip(name, clip_id)
        return Recording.of_provenance(clip.provenance) if clip and not clip.place else None

    def recordings(self, name: str, clip_ids: Iterable[str]) -> dict[str, Recording]:
        """The footage of clips of a set: the source of a whole video, or the frames of a window. Errors: see `read`."""
        clip_ids = list(clip_ids)
        self.look_up(name, clip_ids)
        videos = {clip_id: self._kept_window(name, clip_id) or self.recording(name, clip_id) for clip_id in clip_ids}
        self.read(name, [clip_id for clip_id, video in videos.items() if not video])
        found = {clip_id: video or self._held(name, clip_id) for clip_id, video in videos.items()}
        self.frames.clear()
        if self._kept is None:  # an array then stays mapped only as long as these recordings live
            self._open.clear()
        return found

    def keep_windows_in(self, kept: dict[tuple[str, int, int], Recording]) -> None:
        """Share the recordings of stored windows with later objects, which then need not check and hash their frames again.

        The arrays stay mapped, and must not be overwritten. Windows of arrays that are no longer listed are dropped.
        """
        for place in kept.keys() - {clip.place for clip in self._known.values()}:
            del kept[place]
        self._kept = kept

    def _kept_window(self, name: str, clip_id: str) -> Recording | None:
        clip = self._clip(name, clip_id)
        return self._kept.get(clip.place) if self._kept and clip and clip.place else None

    def _held(self, name: str, clip_id: str) -> Recording:
        frames = self.of(name, clip_id)
        video = Recording.of_frames(frames, self.fps(name, clip_id) if len(frames) > 1 else 0.0, frames.shape[1:3])
        clip = self._known[name, clip_id]
        if self._kept is not None and clip.place and not is_small(clip.provenance):  # enlarged images would fill the memory
            self._kept[clip.place] = video
        return video

    def read_around(self, name: str, places: Iterable[tuple[str, int]], length: int = _SHOWN, fitted: bool = False) -> None:
        """Load what around gives for some clip ids and frames of a set. Each video is read once."""
        wanted: dict[str, set[int]] = {}
        for clip_id, frame in places:
            wanted.setdefault(clip_id, set()).add(frame)
        self.look_up(name, wanted)
        videos = {clip_id: self.recording(name, clip_id) for clip_id in wanted}
        self.read(name, [clip_id for clip_id, video in videos.items() if not video])
        for clip_id, video in ((clip_id, video) for clip_id, video in videos.items() if video):
            spans = {_span(video, frame, length) for frame in wanted[clip_id]}
            spans = {span for span in spans if (name, clip_id, span, fitted) not in self._windows}
            numbers, shown = sorted({number for span in spans for number in span}), {}
            try:
                shown = video.kept_frames(numbers, video.fitted if fitted else video.padded)
            except ClipError as error:
                self.lost[name, clip_id] = error.reason
            grey = np.full((*video.size, 3), 128, np.uint8)
            self._windows |= {(name, clip_id, span, fitted): np.stack([shown.get(one, grey) for one in span]) for span in spans}

    def around(self, name: str, clip_id: str, frame: int, length: int = _SHOWN, fitted: bool = False) -> tuple[np.ndarray, int]:
        """Frames of a clip to show around one of them, uint8 [T, H, W, 3], and the place of that one among them.

        A whole video gives `length` frames: padded, or `fitted` as they are compared. They are grey if its file is lost.
        """
        if (video := self.recording(name, clip_id)) is None:
            return self.of(name, clip_id), frame
        self.read_around(name, [(clip_id, frame)], length, fitted)
        span = _span(video, frame, length)
        return self._windows[name, clip_id, span, fitted], frame - span.start

    def middle_frames(self, name: str, clip_ids: Sequence[str]) -> list[np.ndarray]:
        """The middle frame of some clips of a set, uint8 [H, W, 3] each."""
        self.look_up(name, clip_ids)
        found = {}
        for clip_id in clip_ids:
            if (clip := self._known.get((name, clip_id))) and clip.place:
                found[clip_id] = self._one_frame(clip.place, clip.provenance)[0]
        videos = {clip_id: self.recording(name, clip_id) for clip_id in clip_ids if clip_id not in found}
        places = [(clip_id, video.frames // 2 if video else 0) for clip_id, video in videos.items()]
        self.read_around(name, places, 1, True)
        for clip_id, frame in places:
            own, _ = self.around(name, clip_id, frame, 1, True)
            found[clip_id] = own[len(own) // 2]
        return [found[clip_id] for clip_id in dict.fromkeys(clip_ids)]

    def fps(self, name: str, clip_id: str) -> float:
        """Frames per second of a clip."""
        self.look_up(name, [clip_id])
        return self._known[name, clip_id].fps
