"""The features and frames of a growing set of samples in a few shards, and their matches in one part.

One shard would be written again for each new sample, and a shard for each would slow every reader down.
So new samples join the last shard, and that is merged into the one before it once it is large enough.
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from itertools import count
from pathlib import Path

import pandas as pd

from ..._base.shards import LISTED, load_shards, save_shards
from ..._base.store import ArrayWriter, load_array, load_table, save_table, stacked
from ..._config.audit import Audit
from ..._inputs.video.stored_frames import writing_frames
from ..._metrics.registry import KINDS
from ..._run import paths

SMALL_SHARD = 32
"""A shard with fewer samples always takes the new ones."""
SIZE_RATIO = 8
"""Any other shard stays as it is while it has more than so many times the samples of those after it."""
NEW = 0
"""The shard and the part to which the stages save the new samples."""

Names = Mapping[str, str]
"""The stored id of each sample that stays -> its id from now on."""


class SampleShards:
    """The shards of the set `name` of an audit with one shard of samples."""

    def __init__(self, audit: Audit, name: str) -> None:
        self._folder = paths.SET.below(audit.root, set=name)
        self._lists = {kind: audit.shard_list(kind, name) for kind in ("clips", "frames", *KINDS)}
        self._groups = {kind: audit.listed_shards(name, kind) for kind in self._lists}
        self._size = audit.frame_size(name)
        self._numbers = count(NEW + 1)
        self._clips: dict[int, pd.DataFrame] = {}
        tables = [*(paths.MATCHES(kind=kind) for kind in KINDS), paths.VERIFIED, *([paths.SEGMENTS] if audit.whole else [])]
        self._matches: dict[str, list[pd.DataFrame]] = {audit.path(table, set=name, part=NEW): [] for table in tables}

    def update(self, kept: Names, has_new: bool) -> None:
        """Keep some of the stored samples, add those of the shard NEW, and list the result as the shards of the set."""
        merged: dict[int, Names] = {}
        if has_new:
            self._clips[NEW] = load_table(self._files("content", "clips", [NEW])[0])
            merged[NEW] = {name: name for name in self._clips[NEW]["clip_id"]}
        for shard in sorted(self._clips.keys() - {NEW}, reverse=True):
            names = list(self._clips[shard]["clip_id"])
            is_small = len(names) < max(SMALL_SHARD, SIZE_RATIO * sum(map(len, merged.values())))
            if (merged and is_small) or any(kept.get(name) != name for name in names):
                merged[shard] = {name: kept[name] for name in names if name in kept}
        if any(merged.values()):
            self._merge(dict(reversed(merged.items())), next(self._numbers))
        for shard in merged:
            del self._clips[shard]
        for kind, groups in self._groups.items():
            save_shards(self._lists[kind], {group: self._files(kind, group, list(self._clips)) for group in groups})
        self._delete_unlisted()
        self._join_matches(kept, has_new)

    def _join_matches(self, kept: Names, has_new: bool) -> None:
        """Save the matches of the samples that stay together with those of the new ones, in whose place they come."""
        for path, earlier in self._matches.items():
            tables = [renamed(table, "query", kept) for table in earlier]
            if has_new:
                tables.append(load_table(path))
            joined = stacked(tables).sort_values("query", kind="stable", ignore_index=True) if earlier else tables[0]
            save_table(path, joined)
            self._matches[path] = [joined]

    def _files(self, kind: str, group: str, shards: list[int]) -> list[str]:
        """The files of some shards in a group of LISTED_SHARDS; none for frames that are not stored."""
        endings = [Path(file).name.partition(".")[2] for file in self._groups[kind][group]]
        return [str(self._folder / f"{shard}.{ending}") for shard in shards for ending in endings]

    def _merge(self, shards: Mapping[int, Names], target: int) -> None:
        self._merge_features("content", "content", shards, target)
        self._merge_features("motion", "motion", shards, target)
        if self._groups["motion"]["pooled"] != self._groups["motion"]["flows"]:
            self._merge_features("motion", "pooled", shards, target)
        tables = {shard: renamed(self._clips[shard], "clip_id", names) for shard, names in shards.items()}
        for path in self._files("frames", "frames", [target]):
            arrays = [load_array(file) for file in self._files("frames", "frames", list(shards))]
            with writing_frames(path, self._size) as append:
                for frames, table in zip(arrays, tables.values()):
                    for first, length in zip(table["first"], table["count"]):
                        append(frames[first : first + length])
        clips = stacked(list(tables.values()))
        self._clips[target] = clips.assign(first=clips["count"].cumsum() - clips["count"])
        save_table(self._files("content", "clips", [target])[0], self._clips[target])

    def _merge_features(self, kind: str, features: str, shards: Mapping[int, Names], target: int) -> None:
        _, array_group, row_group = LISTED[features]
        arrays = [load_array(file) for file in self._files(kind, array_group, list(shards))]
        tables = [load_table(file) for file in self._files(kind, row_group, list(shards))]
        tables = [renamed(table, "clip_id", names) for table, names in zip(tables, shards.values())]
        with ArrayWriter(self._files(kind, array_group, [target])[0], arrays[0].shape[1:], "float16") as writer:
            for array, table in zip(arrays, tables):
                writer.append(array[table.index.to_numpy(int)])
        save_table(self._files(kind, row_group, [target])[0], stacked(tables))

    def _delete_unlisted(self) -> None:
        listed = {Path(file) for files in load_shards(*self._lists.values()).values() for file in files}
        for path in set(self._folder.glob("[0-9]*")) - listed:
            with suppress(PermissionError):  # Windows keeps a mapped file; the next update deletes it
                path.unlink()


def renamed(table: pd.DataFrame, column: str, names: Names) -> pd.DataFrame:
    """The rows of the samples that stay, with their new ids in a column. The rows keep their index."""
    rows = table[table[column].isin(names.keys())]
    return rows.assign(**{column: rows[column].map(names).astype("str")})
