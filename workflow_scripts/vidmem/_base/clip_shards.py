"""The clip table of a set without holding it: a stream of its shards, and its rows by id."""

from __future__ import annotations

import os
import threading
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from pathlib import Path

import numpy as np
import pandas as pd

from .clip_table import usable
from .identity import shard_of, video_of
from .packed import PackedSort
from .set_aside import is_set_aside, without_set_aside
from .shards import load_shards
from .store import load_table, load_tables, stacked

BATCH_BYTES = 2_000_000
"""Shards are read together while their files stay below this size, which is that of about 10,000 rows."""


class ClipShards:
    """The clip tables of the shards of one set. Callers must not change the tables that they get.

    A set that fits into one batch is read once, and then stays in memory. So do samples and controls, because the id of a
    sample does not tell its shard.

    Args:
        with_set_aside: whether the table has the files that are set aside; see set_aside.py.

    Attributes:
        batches: the numbers of the shards in each table that `each` yields.
    """

    def __init__(self, paths: Iterable[Path | str], with_set_aside: bool = False) -> None:
        self.paths = [str(path) for path in paths]
        self._with_set_aside = with_set_aside
        self._is_corpus = any(Path(path).parent.name.startswith("corpus-") for path in self.paths)
        self.batches = _batches(self.paths) if self._is_corpus else [list(range(len(self.paths)))]
        self._lock = threading.Lock()
        self._found: dict[int, pd.DataFrame] = {}
        self._shard_of: dict[str, int | None] = {}

    @classmethod
    def listed(cls, path: Path | str) -> ClipShards:
        """The shards of a list; see load_shards."""
        return cls(load_shards(path)["clips"])

    @classmethod
    def of(cls, clips: pd.DataFrame | ClipShards) -> ClipShards:
        """A clip table that is in memory already, as one shard."""
        if isinstance(clips, ClipShards):
            return clips
        shards = cls([])
        shards._held = clips.assign(shard=0).reset_index(drop=True)
        return shards

    @property
    def is_held(self) -> bool:
        """Whether the whole table stays in memory."""
        return len(self.batches) == 1

    @cached_property
    def _stored(self) -> pd.DataFrame:
        return stacked([load_table(path).assign(shard=number) for number, path in enumerate(self.paths)])

    @cached_property
    def _held(self) -> pd.DataFrame:
        return self._stored if self._with_set_aside else without_set_aside(self._stored, "clip_id")

    @property
    def has_set_aside(self) -> bool:
        """Whether a set of samples has files that are set aside."""
        return bool(is_set_aside(self._stored["clip_id"]).any())

    @cached_property
    def _held_ids(self) -> pd.Index:
        return pd.Index(self._held["clip_id"], dtype=object)

    def each(self, *columns: str) -> Iterator[pd.DataFrame]:
        """Yield the table in parts, in the order of the shards. A part has at least the named columns; without names, all."""
        for batch in self.batches:
            if self.is_held:
                yield self._held.drop(columns="shard")
            else:
                yield load_tables([self.paths[number] for number in batch], columns or None)

    def where(self, test: Callable[[pd.DataFrame], pd.Series], *columns: str) -> pd.DataFrame:
        """The rows that pass a test, from one pass over all shards."""
        return stacked([clips[test(clips)] for clips in self.each(*columns)])

    @cached_property
    def held_out(self) -> pd.DataFrame:
        """The rows of the held-out items, usable or not."""
        return self.where(lambda clips: clips["split"] == "heldout")

    def queries(self) -> pd.DataFrame:
        """The rows of the clips that can be searched for: all samples or controls, but only the held-out items of a corpus."""
        return self.held_out if self._is_corpus else next(self.each())

    @cached_property
    def has_videos(self) -> bool:
        """Whether some clip has more than one frame."""
        return any((clips["count"] > 1).any() for clips in self.each("count"))

    def ids(self, splits: Sequence[str] = ()) -> Iterator[str]:
        """Yield the ids of the usable clips, from the given splits or from all."""
        for clips in self.each("clip_id", "split", "status"):
            yield from usable(clips, splits)["clip_id"].tolist()

    def sample(self, count: int, stream: np.random.Generator) -> list[str]:
        """The ids of at most `count` usable clips, in the order in which they are drawn. They do not depend on the shards."""
        ids = PackedSort(self.ids())
        drawn = dict.fromkeys(stream.permutation(len(ids))[:count].tolist(), "")
        drawn |= {place: name for place, name in enumerate(ids) if place in drawn}
        return list(drawn.values())

    def rows(self, clip_ids: Iterable[str]) -> pd.DataFrame:
        """The rows of some clips, in the order of the table. An unknown id has none.

        Only the shards of new ids are read, each once. So ask for many ids together.
        """
        return self.located(clip_ids).drop(columns="shard")

    def located(self, clip_ids: Iterable[str]) -> pd.DataFrame:
        """The same rows with the column `shard`, which is a place in `paths`."""
        wanted = set(clip_ids) - {""}
        if self.is_held:
            with self._lock:  # an index builds its hash table at the first call
                places = self._held_ids.get_indexer_for(pd.Index([*wanted], dtype=object))
            return self._held.take(np.sort(places[places >= 0])).reset_index(drop=True)
        with self._lock:
            self._look_up({name for name in wanted if name not in self._shard_of})
        numbers = {number for name in wanted if (number := self._shard_of[name]) is not None}
        return stacked([self._no_rows, *(rows_with(self._found[number], wanted) for number in sorted(numbers))])

    @cached_property
    def _no_rows(self) -> pd.DataFrame:
        return load_table(self.paths[0]).assign(shard=0).take([])

    def _look_up(self, new: set[str]) -> None:
        expected = defaultdict[int, set[str]](set)
        for name in new:
            expected[shard_of(video_of(name), len(self.paths))].add(name)
        for number, names in expected.items():
            self._keep(number, names)
        # `paths` may be only some of the shards. An id then does not tell its place among them.
        if absent := {name for name in new if name not in self._shard_of}:
            for number, path in enumerate(self.paths):
                if names := absent.intersection(load_table(path, ["clip_id"])["clip_id"].tolist()):
                    self._keep(number, names)
            for name in absent:
                self._shard_of.setdefault(name, None)

    def _keep(self, number: int, names: set[str]) -> None:
        earlier = self._found[number]["clip_id"].tolist() if number in self._found else []
        rows = rows_with(load_table(self.paths[number]), names.union(earlier))
        self._found[number] = rows.assign(shard=number)
        self._shard_of |= dict.fromkeys(rows["clip_id"].tolist(), number)


def rows_with(clips: pd.DataFrame, clip_ids: set[str]) -> pd.DataFrame:
    """The rows with some ids. Unlike `isin`, it takes no time for each id, and its result is no view of the whole table."""
    return clips.take([place for place, name in enumerate(clips["clip_id"].tolist()) if name in clip_ids])


def _batches(paths: Sequence[str]) -> list[list[int]]:
    batches: list[list[int]] = []
    room = 0
    for number, size in enumerate(map(os.path.getsize, paths)):
        if size > room or not batches:
            batches.append([])
            room = BATCH_BYTES
        batches[-1].append(number)
        room -= size
    return batches
