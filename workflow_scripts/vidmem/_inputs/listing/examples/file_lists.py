"""The lists among the files of a set, and the files that each of their rows names."""

from __future__ import annotations

import csv
import os
import posixpath
import re
import unicodedata
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import cache, cached_property, partial
from pathlib import Path
from typing import NamedTuple

from ...._base.lists.list_cells import listed_key
from ...._base.lists.list_columns import find_columns
from ...._base.lists.workbooks import WORKBOOKS
from ...._base.machine.faults import suppress_file_faults
from ....errors import VidmemError
from ..folders.caption_lists import FILES, PATH_LISTS, PROMPT_LISTS
from .list_rows import ENDINGS, ParquetRows, Row, Rows, TextRows, WorkbookRows
from .part_names import ending_of
from .set_files import SetFiles, is_footage

MAX_LIST_BYTES = 10**9
"""A list lies in memory as a whole. The largest of COCO has half of this."""
MAX_PATH_LENGTH = 1024
TAIL_PARTS = 4
"""A path of another machine or folder is known by at most so many of its last parts."""
ID_COLUMNS = f"{FILES}|id|key|__key__|name|uid|image_id|img_id|clip|clip_id|clip_name|episode|train|val|test|unnamed"
"""Columns that may name a file without its ending."""
MIN_ID_SHARE = 0.5
"""Such names count if they are in this share of the rows, or name this share of the items."""
NO_LISTS = re.compile(
    r"(class(es|names)|requirements|prompts?)\.txt|(readme|licen[cs]e).*|.*(config|settings|workflow)\.json", re.I
)
"""Files that are needed whole. The class `cat` does not name cat.jpg, and settings may name an image for validation."""
ABSOLUTE = re.compile(r"/|[A-Za-z]:/")


class Mention(NamedTuple):
    """A cell that names a file. A bare name may fit several `names`."""

    column: str
    text: str
    names: tuple[str, ...]


@dataclass(frozen=True)
class FileList:
    """A list that names files of the set.

    Attributes:
        mentions: for each row of `table`, its cells that name a file.
        stale: the numbers of the rows that are about a file which is not in the set.
    """

    table: Rows
    mentions: list[list[Mention]]
    stale: frozenset[int]


class ListReader:
    """Finds lists. `footage` has the images and videos of the set, including those that are not compared."""

    def __init__(self, files: SetFiles, footage: Collection[str]) -> None:
        self._files = files
        self._footage = {*footage, *files.videos_of_frames}

    def lists_among(self, names: Iterable[str]) -> dict[str, FileList]:
        """Name -> list, for those of some files that name files of the set, and for the prompts that go with them."""
        candidates = [name for name in names if ending_of(name) in ENDINGS]
        found = {}
        for name in candidates:
            if not NO_LISTS.fullmatch(posixpath.basename(name)) and (listed := self._read(name)):
                found[name] = listed
        of_paths = {posixpath.dirname(name): found[name] for name in found if posixpath.basename(name).lower() in PATH_LISTS}
        for name in candidates:
            folder, file = posixpath.split(name)
            if file.lower() in (*PROMPT_LISTS, "labels.txt") and folder in of_paths:
                if (table := self._table(name)) and (listed := _line_by_line(table, of_paths[folder])):
                    found[name] = listed
        return found

    def _table(self, name: str) -> Rows | None:
        ending = ending_of(name)
        place = self._files.places[name]
        with suppress(ValueError, RecursionError, csv.Error, VidmemError):  # the file of another tool
            if ending in WORKBOOKS:
                return None if place.part else WorkbookRows(Path(place.file))
            content = self._files.read(name, MAX_LIST_BYTES)
            if ending != ".parquet":
                return TextRows(content, ending, partial(self._names_file, name))
            with suppress_file_faults(OSError, NotImplementedError):
                return ParquetRows(content)
        return None

    def _names_file(self, listed: str, text: str) -> bool:
        return bool(self._by_path(listed, text) or self._by_id(listed, text) or self._by_stem(listed, text))

    def _read(self, name: str) -> FileList | None:
        table = self._table(name)
        if table is None:
            return None
        by_path = cache(partial(self._by_path, name))
        mentions = [[_mention(cell, found, row) for cell in row if (found := by_path(cell[1]))] for row in table.rows]
        columns: Collection[str] = ()
        if not any(self._footage.intersection(mention.names) for row in mentions for mention in row):
            columns = self._id_columns(name, table.rows)
            for row, own in zip(table.rows, mentions):
                own += [_mention(cell, ids, row) for cell in row if cell[0] in columns and (ids := self._by_id(name, cell[1]))]
        if not any(mentions):
            by_stem = cache(partial(self._by_stem, name))
            mentions = [[_mention(cell, found, row) for cell in row if (found := by_stem(cell[1]))] for row in table.rows]
        if not any(mentions) and name != self._files.subject:
            return None
        others = (number for number, own in enumerate(mentions) if not own)
        stale = (
            number for number in others if any(is_footage(text) or (key and key in columns) for key, text in table.rows[number])
        )
        return FileList(table, mentions, frozenset(stale))

    def _id_columns(self, name: str, rows: list[Row]) -> list[str]:
        """The column that names most files without their endings, or the arrays of a stated split; [] if none does."""
        sizes = Counter(column for row in rows for column, _ in row)
        columns = {column for column in sizes if not column or find_columns([column], [ID_COLUMNS])}
        hits = Counter(column for row in rows for column, text in row if column in columns and self._by_id(name, text))
        # A counter of rows fits numbered files by chance, so a column with a plainer name comes first.
        ranked = sorted(hits, key=lambda column: (column.lower() in ("id", "unnamed"), -hits[column]))
        found = [column for column in ranked if hits[column] >= MIN_ID_SHARE * min(sizes[column], len(self._files.items))]
        return [column for column in found if column in ("train", "val", "test")] or found[:1]

    @cached_property
    def _paths(self) -> _Tails:
        return _Tails((name, name) for name in self._files.places)

    @cached_property
    def _ids(self) -> _Tails:
        videos = self._files.videos_of_frames
        return _Tails((name if name in videos else posixpath.splitext(name)[0], name) for name in sorted(self._footage))

    @cached_property
    def _stems(self) -> _Tails:
        return _Tails((posixpath.splitext(name)[0].casefold(), name) for name in sorted(self._footage))

    def _by_stem(self, listed: str, text: str) -> list[str]:
        """The footage that a path or an address means, if it was converted to another format or differs in case."""
        stated = text.replace("\\", "/")
        if not is_footage(stated) or os.path.isfile(self._files.root / posixpath.dirname(listed) / stated):
            return []
        return self._stems.ending_in(posixpath.splitext(stated)[0].casefold())

    def _by_path(self, listed: str, text: str) -> list[str]:
        if not ending_of(text)[1:2].strip() or len(text) > MAX_PATH_LENGTH or "\0" in text or "://" in text:
            return []
        return [name for name in self._look_up(self._paths, listed, text) if name != listed]

    def _by_id(self, listed: str, text: str) -> list[str]:
        if not 0 < len(text) <= MAX_PATH_LENGTH or "\0" in text:
            return []
        return self._look_up(self._ids, listed, listed_key(text))

    def _look_up(self, known: _Tails, listed: str, text: str) -> list[str]:
        """The files that a path means: as seen from its list, from the top of the set, or else by its last parts."""
        stated = posixpath.normpath(text.replace("\\", "/"))
        folder = posixpath.dirname(listed)
        file = os.path.join(self._files.root, folder, stated)
        leads_out = ABSOLUTE.match(stated) or ".." in stated or ".." in folder
        direct = self._files.name_of(file) if leads_out else posixpath.join(folder, stated)
        if found := known.whole(direct) or known.whole(stated):
            return found
        if os.path.isfile(file):
            if self._files.is_list:
                return [self._files.add(file)]
            real = os.path.relpath(os.path.realpath(file), os.path.realpath(self._files.root))
            if found := known.whole(real.replace(os.sep, "/")):
                return found
            if not ABSOLUTE.match(stated):  # another file of the same name
                return []
        found = known.ending_in(stated)
        # The list 00001.parquet is about the shard 00001.tar, and train.json about the folder train.
        stem = posixpath.splitext(posixpath.basename(listed))[0]
        below = [name for name in found if name.startswith(f"{folder}/")] or found
        return [name for name in below if any(part.split(".")[0] in stem for part in name.split("/")[-2:-1])] or below


class _Tails:
    """Names by their paths, and by the last parts of these."""

    def __init__(self, named: Iterable[tuple[str, str]]) -> None:
        self._whole = defaultdict[str, list[str]](list)
        self._tails = defaultdict[str, list[str]](list)
        self._folders: set[str] = set()
        for path, name in named:
            self._whole[unicodedata.normalize("NFC", path)].append(name)
            self._folders.update(path.split("/")[-2:-1])
            for tail in _tails_of(path):
                self._tails[tail].append(name)

    def whole(self, path: str) -> list[str]:
        """The names at a path."""
        return self._whole.get(unicodedata.normalize("NFC", path), [])

    def ending_in(self, path: str) -> list[str]:
        """The names that share most of a path's last parts. A lost dog/1.jpg does not mean cat/1.jpg."""
        has_known_folder = posixpath.basename(posixpath.dirname(path)) in self._folders
        for tail in _tails_of(path):
            if tail in self._tails and ("/" in tail or not has_known_folder):
                return self._tails[tail]
        return []


def _tails_of(path: str) -> Iterator[str]:
    parts = unicodedata.normalize("NFC", path).split("/")[-TAIL_PARTS:]
    return ("/".join(parts[start:]) for start in range(len(parts)))


def _mention(cell: tuple[str, str], names: list[str], row: Row) -> Mention:
    """Another cell of the row, such as its class, may tell in which folder a bare name lies."""
    if len(names) > 1:
        texts = {text for _, text in row}
        names = [name for name in names if not texts.isdisjoint(name.split("/")[:-1])] or names
    return Mention(*cell, tuple(names))


def _line_by_line(prompts: Rows, paths: FileList) -> FileList | None:
    """A text whose lines go with those of a list of paths, with or without the empty ones; None if their numbers differ."""
    own = [number for number, row in enumerate(prompts.rows) if row]
    listed = [number for number, row in enumerate(paths.table.rows) if row]
    if own[-1:] == listed[-1:] or (len(own) != len(listed) and len(prompts.rows) == len(paths.table.rows)):
        own = listed
    if len(own) != len(listed):
        return None
    other = dict(zip(own, listed))
    mentions = [paths.mentions[other[number]] if number in other else [] for number in range(len(prompts.rows))]
    return FileList(prompts, mentions, frozenset(number for number in own if other[number] in paths.stale))
