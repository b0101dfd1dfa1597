"""Feature shards: descriptors and flows, with a row table that names the clip of each."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, fields, replace
from functools import cached_property
from itertools import accumulate
from pathlib import Path

import numpy as np
import pandas as pd

from ..._base.array_rows import ArrayRows
from ..._base.clip_table import REFERENCE_SPLITS, query_clips, usable
from ..._base.set_aside import without_set_aside
from ..._base.shards import LISTED, load_shards
from ..._base.store import load_array, load_table, load_tables, stacked
from ..._inputs.datasets.items.item import shard_of_clip
from ..._video_paper.method.flow_measures import FlowFeatures, angle_entropy
from ...errors import VidmemError
from .scale import Scale, scale_of

ShardFiles = Sequence[str | Path]
"""Files of the shards of a set, in shard order."""
MAX_MAPPED_BYTES = 250_000_000
MAX_MAPPED_SHARDS = 64
"""The arrays of a set up to this size are checked whole, and may all stay mapped. Those of a larger one are read by the row."""


@dataclass
class ClipFeatures:
    """Features of the clips of one set. Arrays are memory-mapped, not loaded.

    Attributes:
        clips: clip table, one row a clip.
        spans: clip id -> (shard, first row, row after the last) of its descriptors or flows in the array of the shard.
        arrays: one mapped array a shard.
        rows: row table, one row for each descriptor or flow: of all shards, or of the clips in `places` only.
        provenance: what computed the features: preset or estimator, and the hash of its weights.
        places: clip id -> its first row in `rows`. None if `rows` holds the row tables of all shards, one after another.
    """

    clips: pd.DataFrame
    spans: dict[str, tuple[int, int, int]]
    arrays: list[np.ndarray | ArrayRows]
    rows: pd.DataFrame
    provenance: str
    places: dict[str, int] | None = None

    @property
    def scale(self) -> Scale:
        """The scale of the cosines, if the features are descriptors."""
        return scale_of(self.provenance)

    def of(self, clip_id: str) -> np.ndarray:
        """Features of one clip: [n, ...]; n = 0 for a clip without features."""
        if clip_id not in self.spans:
            return self.arrays[0][:0]
        shard, first, last = self.spans[clip_id]
        return np.asarray(self.arrays[shard][first:last])

    def seen(self, clip_id: str, place: int) -> tuple[int, str]:
        """Frame and box that a feature of a clip shows; the box is '' for the whole frame.

        Args:
            place: number of the feature in the clip; -1 for none.
        """
        if "box" not in self.rows or place < 0:
            return place, ""
        row = self._first_row(clip_id) + place
        return int(self.rows["frame"].iat[row]), str(self.rows["box"].iat[row])

    def all_seen(self, clip_ids: np.ndarray, places: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
        """Frames and boxes that features of many clips show; see seen.

        Args:
            clip_ids: str [n].
            places: number of the feature in its clip, int [n]; -1 for none.
        """
        if "box" not in self.rows:
            return places, np.full(len(places), "")
        names, number = np.unique(clip_ids, return_inverse=True)
        rows, known = np.array([self._first_row(name) for name in names.tolist()])[number] + places, places >= 0
        frames, boxes = (self.rows[name].to_numpy()[np.where(known, rows, 0)] for name in ("frame", "box"))
        return np.where(known, frames, places), np.where(known, boxes.astype(str), "")

    def _first_row(self, clip_id: str) -> int:
        """Place of the first feature of a clip in `rows`."""
        if self.places is not None:
            return self.places[clip_id]
        shard, first, _ = self.spans[clip_id]
        return sum(len(array) for array in self.arrays[:shard]) + first

    def table_of(self, clip_ids: Sequence[str]) -> pd.DataFrame:
        """Feature rows of several clips, in the order of `select`."""
        return self.rows.iloc[self._places_of(clip_ids)]

    def measures_of(self, clip_ids: Sequence[str], per_frame: bool = False) -> FlowFeatures:
        """The motion_features of several clips, in the order of `select`. A search asks for them once for each candidate.

        Args:
            per_frame: that of the NaturalMotionFilter. Its entropy is not stored, and so is computed from the flows.
        """
        stored = FlowFeatures(*self._measures[:, self._places_of(clip_ids)])
        if not per_frame or not len(stored.entropy):
            return stored
        return replace(stored, entropy=np.concatenate([angle_entropy(self.of(clip_id)) for clip_id in clip_ids]))

    @cached_property
    def _measures(self) -> np.ndarray:
        return np.stack(list(vars(motion_features(self.rows)).values()))

    def _places_of(self, clip_ids: Sequence[str]) -> np.ndarray:
        places = [np.zeros(0, int)]
        for clip_id in (clip_id for clip_id in clip_ids if clip_id in self.spans):
            _, first, last = self.spans[clip_id]
            begin = self._first_row(clip_id)
            places.append(np.arange(begin, begin + last - first))
        return np.concatenate(places)

    def select(self, clip_ids: Sequence[str]) -> tuple[np.ndarray, np.ndarray]:
        """Features of several clips, concatenated along the first axis, and the number of features of each clip."""
        features = [self.of(clip_id) for clip_id in clip_ids]
        counts = np.array([len(own) for own in features], dtype=np.int64)
        return (np.concatenate(features) if features else self.arrays[0][:0]), counts

    def only(self, clip_ids: Sequence[str]) -> ClipFeatures:
        """The features of some clips of the set. Their row table is in memory; their arrays stay mapped."""
        spans = {name: self.spans[name] for name in clip_ids if name in self.spans}
        counts = [last - first for _, first, last in spans.values()]
        places = dict(zip(spans, (np.cumsum(counts) - counts).tolist()))
        clips = self.clips[self.clips["clip_id"].isin(set(clip_ids))]
        return ClipFeatures(clips, spans, self.arrays, self.table_of(list(spans)), self.provenance, places)

    def cut(self, parts: Iterable[tuple[str, int, int]]) -> ClipFeatures:
        """Parts of some clips, each given by clip id, first feature and end. A clip whose part is empty has no features."""
        spans, places = {}, {}
        for name, first, stop in parts:
            shard, begin, end = self.spans.get(name, (0, 0, 0))
            if (last := min(end, begin + stop)) > begin + first:
                spans[name], places[name] = (shard, begin + first, last), self._first_row(name) + first
        return replace(self, spans=spans, places=places)


def load_features(clips: ShardFiles, arrays: ShardFiles, rows: ShardFiles) -> ClipFeatures:
    """Open the shards of a set.

    Args:
        clips, arrays, rows: files of the clip tables, the arrays and their row tables; all three list the shards in one order.

    Raises:
        VidmemError: shards of different presets or estimators, or a row table that does not fit its array.
    """
    return joined([open_features(*files) for files in zip(clips, arrays, rows, strict=True)])


def listed_features(path: Path | str, kind: str, chosen: Collection[str] | None = None) -> ClipFeatures:
    """Open the shards of a list; see load_features.

    Args:
        kind: 'content' or 'motion'.
        chosen: clip ids that are opened; None for all that are not set aside. Only their rows are held in memory.
    """
    listed = load_shards(path)
    clips, arrays, rows = (listed[name] for name in LISTED[kind])
    if chosen is not None:
        return load_chosen(clips, arrays, rows, chosen)
    features = load_features(clips, arrays, rows)
    counted = without_set_aside(features.clips, "clip_id")
    return features if len(counted) == len(features.clips) else features.only(counted["clip_id"].tolist())


def listed_clips(path: Path | str, columns: Sequence[str] | None = None) -> pd.DataFrame:
    """Clip table of all shards of a list, with all columns or some, and without the files that are set aside."""
    return without_set_aside(load_tables(load_shards(path)["clips"], columns), "clip_id")


def can_stay_mapped(arrays: ShardFiles) -> bool:
    """Whether the arrays of a set are within MAX_MAPPED_BYTES and MAX_MAPPED_SHARDS."""
    sizes = accumulate(Path(array).stat().st_size for array in arrays)
    return len(arrays) <= MAX_MAPPED_SHARDS and all(size <= MAX_MAPPED_BYTES for size in sizes)


def open_features(clips: Path | str, array: Path | str, rows: Path | str, verify: bool = True) -> ClipFeatures:
    """Open one shard; see load_features.

    Args:
        verify: whether the whole array is read and compared with its checksums.
    """
    table, mapped = load_table(rows), load_array(array, verify=verify)
    if len(table) != len(mapped):
        raise VidmemError(f"{len(table)} rows as in its table", len(mapped), str(array), "delete both, run again")
    spans = {clip_id: (0, first, last) for clip_id, first, last in _runs(table["clip_id"])}
    return ClipFeatures(load_table(clips), spans, [mapped], table, same_provenance(table["computed_by"].unique(), str(array)))


def joined(parts: Sequence[ClipFeatures]) -> ClipFeatures:
    """Join shards to one set, in the order given.

    Raises:
        VidmemError: shards of different presets or estimators.
    """
    provenance = same_provenance([part.provenance for part in parts], "features of a set")
    spans = {name: (shard, first, last) for shard, part in enumerate(parts) for name, (_, first, last) in part.spans.items()}
    clips, rows = (stacked(tables) for tables in zip(*((part.clips, part.rows) for part in parts)))
    starts = np.cumsum([0, *(len(part.rows) for part in parts)])
    chosen = [(part.places, int(start)) for part, start in zip(parts, starts) if part.places is not None]
    places = {name: start + place for own, start in chosen for name, place in own.items()} if chosen else None
    return ClipFeatures(clips, spans, [array for part in parts for array in part.arrays], rows, provenance, places)


def load_queries(
    clips: ShardFiles, arrays: ShardFiles, rows: ShardFiles, chosen: Collection[str] | None = None
) -> ClipFeatures:
    """Load the query clips of a set; see load_features. A shard without a query clip is not opened.

    Args:
        chosen: clip ids to choose the query clips from; None for all.
    """

    def names_of(table: pd.DataFrame) -> list[str]:
        return [name for name in query_clips(table) if chosen is None or name in chosen]

    return _load_some(clips, arrays, rows, names_of, range(len(clips)))


def load_chosen(clips: ShardFiles, arrays: ShardFiles, rows: ShardFiles, chosen: Collection[str]) -> ClipFeatures:
    """Load the clips of a set that have the chosen ids; see load_features.

    A shard without a chosen clip is not opened: its features may come from another preset.
    """
    if not can_stay_mapped(arrays) and Path(clips[0]).parent.name.startswith("corpus-"):  # samples are sharded by their prompts
        numbers = sorted({shard_of_clip(name, len(clips)) for name in chosen}) or [0]
    else:
        numbers = list(range(len(clips)))
    return _load_some(
        clips, arrays, rows, lambda table: [name for name in table["clip_id"].tolist() if name in chosen], numbers
    )


def _load_some(
    clips: ShardFiles,
    arrays: ShardFiles,
    rows: ShardFiles,
    names_of: Callable[[pd.DataFrame], list[str]],
    numbers: Iterable[int],
) -> ClipFeatures:
    """Load the clips that `names_of` chooses from the clip table of each of some shards."""
    stays_mapped = can_stay_mapped(arrays)
    shards = []
    for number in numbers:
        if names := names_of(load_table(clips[number], ["clip_id", "set", "split", "status"])):
            shard = open_features(clips[number], arrays[number], rows[number], verify=stays_mapped).only(names)
            shards.append(shard if stays_mapped else replace(shard, arrays=[ArrayRows(arrays[number])]))
    return joined(shards or [_no_features(clips[0], arrays[0], rows[0])])


def _no_features(clips: Path | str, array: Path | str, rows: Path | str) -> ClipFeatures:
    """A set without clips, whose array and tables have the shapes and columns of a shard."""
    return ClipFeatures(load_table(clips)[:0], {}, [load_array(array, verify=False)[:0]], load_table(rows)[:0], "", {})


def _runs(names: pd.Series) -> Iterator[tuple[str, int, int]]:
    """Runs of equal names: the name, the place of its first row, and the place after its last row."""
    if not len(names):
        return
    firsts = [0, *(np.flatnonzero(names.array[1:] != names.array[:-1]) + 1).tolist()]
    yield from zip(names.iloc[firsts].tolist(), firsts, [*firsts[1:], len(names)])


def clip_blocks(features: ClipFeatures, clip_ids: Sequence[str], rows: int) -> Iterator[tuple[np.ndarray, np.ndarray]]:
    """Features of whole clips, as ClipFeatures.select returns them, in blocks of at least `rows` rows.

    The last block may be smaller.
    """
    waiting: list[str] = []
    size = 0
    for clip_id in clip_ids:
        _, first, last = features.spans[clip_id]
        waiting.append(clip_id)
        size += last - first
        if size >= rows:
            yield features.select(waiting)
            waiting, size = [], 0
    if waiting:
        yield features.select(waiting)


def motion_features(rows: pd.DataFrame) -> FlowFeatures:
    """The measures that the natural motion filter looks at, from rows of a flow table. A measure that it lacks is NaN."""
    return FlowFeatures(*rows.reindex(columns=[field.name for field in fields(FlowFeatures)]).to_numpy(np.float64).T)


def same_provenance(found: Iterable[str], where: str) -> str:
    """The preset or estimator that computed several sets of features; '' if no set has any features.

    Args:
        found: provenance of each set of features; '' for a shard without rows.

    Raises:
        VidmemError: the features come from more than one preset or estimator.
    """
    names = sorted({name for name in found if name})
    if len(names) > 1:
        hint = "scores of different presets do not compare: compute one of them again"
        raise VidmemError("features of one preset", names, where, hint)
    return names[0] if names else ""


def check_same_preset(first: ClipFeatures, second: ClipFeatures) -> str:
    """The preset or estimator of two sets that are to be compared.

    Raises:
        VidmemError: they differ.
    """
    return same_provenance([first.provenance, second.provenance], "features of two sets")


def reference_clips(features: ClipFeatures) -> list[str]:
    """Clip ids of the references that have features, sorted, so that ties do not depend on how the shards were cut."""
    chosen = set(usable(features.clips, REFERENCE_SPLITS)["clip_id"].tolist())
    return sorted(name for name in features.spans if name in chosen)


def reference_rows(features: ClipFeatures, theirs: Sequence[str]) -> np.ndarray:
    """Rows of some clips in the array of their shard, in the order of the array.

    Args:
        features: features of one shard.
        theirs: clip ids, each with features.

    Returns:
        int64 [n].
    """
    spans = sorted(features.spans[name][1:] for name in theirs)
    return np.concatenate([np.arange(first, last) for first, last in spans]) if spans else np.zeros(0, np.int64)


def frame_rows(clips: pd.DataFrame, path: Path | str) -> dict[str, np.ndarray]:
    """Frames of the usable clips of a shard: clip id -> uint8 [T, H, W, 3], memory-mapped; see at_set_size."""
    frames = load_array(path)
    return {row.clip_id: frames[row.first : row.first + row.count] for row in usable(clips).itertuples()}
