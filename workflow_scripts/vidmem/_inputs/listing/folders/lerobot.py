"""Robot data sets in LeRobot's layouts. Each camera of each episode is an item.

The formats are those of lerobot/datasets/utils.py. In version 2 (lerobot 0.3), each episode has its own files. In version 3
(lerobot 0.4), a file holds many, and meta/episodes says where each lies. Cameras of the type 'image' lie in the data tables.

Special cases:
    * A data set may lie at any depth, but not inside an archive. The cameras of an episode stay together in a split.
    * Cameras of the type `image` are read as videos at the data set's rate. The frames that a recording leaves in `images/`
      are ignored, as LeRobot's loader ignores them.
    * An absent camera is `missing`. In version 2, an episode without any file counts as not downloaded, and is not listed.
    * If the folder `meta` is wrong, incomplete or excluded, the videos are read as plain files, and the inventory says so.
"""

from __future__ import annotations

import math
import os
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import groupby
from pathlib import Path
from typing import Any

from ...._base.lists.caption_text import no_caption
from ...._base.lists.list_cells import caption_text
from ...._base.reasons import Code, Reason, reworded
from ....errors import ClipError, VidmemError
from ...datasets.formats.cells import PARQUET, open_table
from ...datasets.items.item import Item, make_item, not_read, place_inside, readable, scene_of
from ...datasets.items.part_ids import PartIds
from ...datasets.items.places import CELL_FRAMES, Episode, part_text
from .caption_lists import json_of
from .tree import Tree

EPISODES = "episodes"
"""Mark of these items in Item.read_as."""
UNKNOWN_EPISODES = "unknown_episodes"
"""Mark of a video that is read whole, because the folder meta does not say where its episodes lie."""
NO_EPISODE = Reason(Code.NO_EPISODE, "LeRobot's folder meta names no episode for it")
"""How the reason begins for which a split leaves out other footage in a data set."""
RECORDED_FRAME = re.compile(r"images/.+/episode[-_][0-9]+/frame[-_][0-9]+\.\w+")
INFO = ("meta", "info.json")
FIELD = re.compile(r"\{(\w+)(?::(0\d)?d)?\}")
"""A gap in the pattern of a path. The patterns are untrusted, so str.format never sees them."""
PATTERNS = {
    2: {
        "video_path": "videos/chunk-{episode_chunk:03d}/{video_key}/episode_{episode_index:06d}.mp4",
        "data_path": "data/chunk-{episode_chunk:03d}/episode_{episode_index:06d}.parquet",
    },
    3: {
        "video_path": "videos/{video_key}/chunk-{chunk_index:03d}/file-{file_index:03d}.mp4",
        "data_path": "data/chunk-{chunk_index:03d}/file-{file_index:03d}.parquet",
    },
}
"""Version -> LeRobot's own patterns, for an info.json that states none."""
CHUNK_EPISODES = 1000
"""LeRobot's default for the episodes in one folder of version 2."""
REMEDY = "fetch the data set's folder meta again"


class Dataset:
    """What meta/info.json says of a data set.

    Attributes:
        version: 2 or 3; 0 if the folder is no data set of these versions.
        fault: why `episodes` may lack some, once it was read; '' if it is whole.
    """

    def __init__(self, root: Path) -> None:
        self.root = root
        self.fault = ""
        info = json_of(root.joinpath(*INFO))
        self._info = info if isinstance(info, dict) and isinstance(info.get("features"), dict) else {}
        stated = re.match(r"v?([23])\.", str(self._info.get("codebase_version")))
        self.version = int(stated[1]) if stated else 0

    def cameras(self, dtype: str) -> list[str]:
        """The features of the type 'video' or 'image'."""
        return [
            name for name, about in self._info["features"].items() if isinstance(about, dict) and about.get("dtype") == dtype
        ]

    def number(self, key: str, otherwise: float = 0) -> float:
        """A positive number of info.json. Raises VidmemError if there is none."""
        value = self._info.get(key, otherwise)
        if not isinstance(value, int | float) or not 0 < value < math.inf:
            raise VidmemError(f"a number above 0 as {key}", repr(self._info.get(key)), str(self.root.joinpath(*INFO)), REMEDY)
        return value

    def _pattern(self, key: str) -> str:
        return str(self._info.get(key) or PATTERNS[self.version][key])

    def path(self, key: str, **values: object) -> Path:
        """The file that the pattern 'video_path' or 'data_path' names. Raises VidmemError if it lies outside the data set."""
        name = FIELD.sub(lambda gap: str(values.get(gap[1], gap[0])).zfill(int(gap[2] or 0)), self._pattern(key))
        if not place_inside(self.root, name):
            raise VidmemError(f"a {key} inside the data set", repr(name), str(self.root.joinpath(*INFO)), REMEDY)
        return self.root / name

    def episode_of(self, file: Path) -> int | None:
        """The episode of a video or a data table of version 2; None for any other file below the root."""
        name = file.relative_to(self.root).as_posix()
        for number in map(int, reversed(re.findall(r"[0-9]+", name))):
            if file in self.files_of(number).values():
                return number
        return None

    def files_of(self, episode: int) -> dict[str, Path]:
        """Camera -> its video of an episode of version 2, and '' -> the data table."""
        values = {"episode_index": episode, "episode_chunk": int(episode // self.number("chunks_size", CHUNK_EPISODES))}
        videos = {camera: self.path("video_path", video_key=camera, **values) for camera in self.cameras("video")}
        return videos | {"": self.path("data_path", **values)}

    @cached_property
    def episodes(self) -> dict[int, Mapping[str, Any]]:
        """Number -> row of each episode that the folder meta lists, without its statistics.

        Raises:
            VidmemError: a list is damaged, or those of version 3 are incomplete.
        """
        from ...._base.lists.list_files import open_list

        lists = sorted(self.root.glob("meta/episodes.jsonl" if self.version == 2 else "meta/episodes/**/[!.]*.parquet"))
        found: dict[int, Mapping[str, Any]] = {}
        for path in lists:
            try:
                names, rows = open_list(path)
                for _, row in rows([name for name in names if not name.startswith("stats")]):
                    found[int(_stated(row, "episode_index", str(path)))] = row
            except VidmemError as error:
                if self.version == 3:
                    raise VidmemError(error.expected, error.got, error.where, REMEDY) from error
                self.fault = "meta/episodes.jsonl is damaged"  # version 2 needs it only for the tasks
        total = self._info.get("total_episodes", 1)
        if self.version == 3 and isinstance(total, int) and len(found) < total:  # footage of the others would not be compared
            raise VidmemError("a row for each episode", f"only {len(found):,}", str(self.root / "meta/episodes"), REMEDY)
        return found


def _stated(row: Mapping[str, Any], column: str, where: str) -> float:
    value = row.get(column)
    if not isinstance(value, int | float) or not 0 <= value < math.inf:
        raise VidmemError(f"a number >= 0 in column {column}", repr(value), where, REMEDY)
    return value


class Episodes:
    """The episodes of all data sets among some files of a tree.

    Attributes:
        items: file -> its items. A file that an episode lacks is among them, and reading reports it.
        tables: the Parquet files of the data sets. None of them is a table of examples.
        leftovers: the files with the problem LEFTOVER.
        faults: each file of a data set whose folder meta is wrong -> what is wrong. These are plain files.
    """

    def __init__(self, source: dict, tree: Tree, files: Sequence[Path]) -> None:
        self._source = source
        self._tree = tree
        self.items: dict[Path, list[Item]] = {}
        self.tables: set[Path] = set()
        self.leftovers: set[Path] = set()
        self.faults: dict[Path, str] = {}
        datasets = [Dataset(path.parent.parent) for path in files if path.parts[-2:] == INFO and path.parent != tree.root]
        below: dict[Path, list[Path]] = {dataset.root: [] for dataset in datasets if dataset.version}
        for path in files if below else ():
            if root := next((parent for parent in path.parents if parent in below), None):
                below[root].append(path)
        for dataset in datasets:
            if dataset.version:
                try:
                    self._add(dataset, below[dataset.root])
                except VidmemError as error:
                    fault = f"its episodes are unknown: expected {error.expected} in the folder meta, got {error.got}"
                    self.faults |= dict.fromkeys(below[dataset.root], fault)

    def _add(self, dataset: Dataset, files: Sequence[Path]) -> None:
        if dataset.version == 2:
            # LeRobot downloads only the episodes that are asked for, so an episode without any file is not lost.
            numbers = sorted({number for number in map(dataset.episode_of, files) if number is not None})
            videos = self._own_videos(dataset, numbers)
            tables = {dataset.files_of(number)[""] for number in numbers}
        else:
            videos = self._shared_videos(dataset)
            tables = {path for path in files if path.suffix == PARQUET and path.is_relative_to(dataset.root / "data")}
            if dataset.cameras("image"):
                tables |= {_file_of(dataset, number, "data") for number in dataset.episodes}
        items = [*videos, *self._images(dataset, sorted(tables))]  # any fault shows before something is added
        self.tables |= tables
        frames = (path for path in files if RECORDED_FRAME.fullmatch(path.relative_to(dataset.root).as_posix()))
        self.leftovers |= {path for path in frames if not self._tree.included(self._tree.name(path))}
        for item in items:
            path = Path(item.place.file)
            if not self._tree.is_excluded(self._tree.name(path)):
                self.items.setdefault(path, []).append(item)

    def _own_videos(self, dataset: Dataset, numbers: Iterable[int]) -> Iterator[Item]:
        for number in numbers:
            for camera, path in dataset.files_of(number).items():
                if camera:
                    yield self._item(dataset, number, camera, path, "")

    def _shared_videos(self, dataset: Dataset) -> Iterator[Item]:
        ids = PartIds()
        for number, row in dataset.episodes.items():
            where = f"{dataset.root / 'meta/episodes'}, episode {number}"
            for camera in dataset.cameras("video"):
                start = round(float(_stated(row, f"videos/{camera}/from_timestamp", where)), 6)
                end = round(float(_stated(row, f"videos/{camera}/to_timestamp", where)), 6)
                if end <= start:
                    raise VidmemError("an end after the start", f"{start:g} to {end:g} s", where, REMEDY)
                path = _file_of(dataset, number, f"videos/{camera}")
                whole = make_item(self._source, readable(self._tree.name(path)), str(path))
                item = self._item(dataset, number, camera, path, f" (episode {number})", start=start, end_s=end)
                yield replace(item, clip_id=ids.of(whole.clip_id, number))

    def _images(self, dataset: Dataset, tables: Iterable[Path]) -> Iterator[Item]:
        cameras = dataset.cameras("image")
        for path in tables if cameras else ():
            try:
                runs = _episode_rows(path)
            except ClipError as error:
                name = readable(self._tree.name(path))
                yield make_item(self._source, name, str(path), problem=not_read(error.reason), status=error.status)
                continue
            for camera in cameras:
                for number, rows in runs.items():
                    part = part_text(CELL_FRAMES, dataset.number("fps"), camera, rows.start, len(rows))
                    yield self._item(dataset, number, camera, path, f" ({camera}, episode {number})", part=part)

    def _item(self, dataset: Dataset, number: int, camera: str, path: Path, suffix: str, **about: Any) -> Item:
        example = readable(self._tree.name(dataset.root / f"episode {number}"))
        if self._source["captions"] != "none":
            tasks = dataset.episodes.get(number, {}).get("tasks")
            about["caption"], noticed = caption_text(tasks, f"{dataset.root}, tasks of episode {number}")
            about["noticed"] = noticed if tasks else no_caption(dataset.fault)
        return make_item(
            self._source,
            readable(self._tree.name(path) + suffix),
            str(path),
            scene=scene_of(self._source, example),
            example=example,
            role=camera,
            episode=Episode(str(dataset.root), number),
            read_as=(EPISODES,),
            **about,
        )


def strays_among(items: Iterable[Item], files: Iterable[Path]) -> dict[str, str]:
    """Clip id -> reason, for the items that lie in a data set and are of no episode. Each may show any of its episodes.

    Args:
        files: absolute paths of the files of the set, without the excluded ones.
    """
    roots = {path.parent.parent for path in files if path.parts[-2:] == INFO and Dataset(path.parent.parent).version}
    found: dict[str, str] = {}
    for item in items if roots else ():
        if not item.episode and not roots.isdisjoint(Path(os.path.abspath(item.place.file)).parents):
            why = f" ({item.noticed})" if UNKNOWN_EPISODES in item.read_as else ""
            found[item.clip_id] = reworded(NO_EPISODE, NO_EPISODE + why)
    return found


def _file_of(dataset: Dataset, episode: int, prefix: str) -> Path:
    """The file of an episode of version 3, by the columns that begin with 'data' or with 'videos/CAMERA'."""
    where = f"{dataset.root / 'meta/episodes'}, episode {episode}"
    values = {key: int(_stated(dataset.episodes[episode], f"{prefix}/{key}", where)) for key in ("chunk_index", "file_index")}
    return dataset.path("data_path" if prefix == "data" else "video_path", video_key=prefix.partition("/")[2], **values)


def _episode_rows(path: Path) -> dict[int, range]:
    """Episode -> its rows in a data table. Raises ClipError if they are not known."""
    with open_table(path) as table:
        numbers = table.read(columns=["episode_index"], use_threads=False).to_pydict().get("episode_index", [None])
    found: dict[int, range] = {}
    first = 0
    for number, rows in groupby(numbers):
        if not isinstance(number, int) or number in found:
            raise ClipError("undecodable", "its rows are not grouped by a column episode_index")
        found[number] = range(first, first + len([*rows]))
        first = found[number].stop
    return found
