"""Training sources from a column of a list of files, or of a table in the folder, such as metadata.csv."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import groupby
from operator import itemgetter
from pathlib import Path, PurePosixPath
from typing import Any

from ..._base.lists.list_cells import cell_text
from ..._base.lists.list_columns import find_columns
from ..._base.lists.list_files import Rows, open_list, own_reader
from ..._base.packed import PackedSort
from ..._base.where import InFile
from ...errors import VidmemError
from ..datasets.formats.cells import holds_media
from ..datasets.items.places import Row
from ..datasets.layouts import LAYOUTS
from .folders.caption_lists import ENDINGS, FILES, MOST, key_of
from .folders.named_files import walk_source

FILE_COLUMN = f"path|{FILES}"


def tables_of(dataset: Mapping[str, Any]) -> list[Path]:
    """The files that may have the column: the list itself, or the tables in the folder, the outermost first."""
    root = Path(dataset["path"])
    paths = [entry.path for entry in walk_source(dataset) if not entry.problem] if root.is_dir() else [root]
    tables = [path for path in paths if path.suffix.lower() in ENDINGS]
    # A folder may have a JSON file beside each of its videos.
    return sorted(tables, key=lambda path: (path.suffix.lower() == ".json", len(path.parts)))[:MOST]


def column_values(files: Iterable[tuple[str, Any]], column: str, dataset: Mapping[str, Any]) -> Iterator[tuple[Any, str]]:
    """Yield the key of each file that has a value in a column, and that value.

    A table may name a file by its path, or by a name or stem that only it has. Files and rows are sorted together by the start
    of their names, so that only namesakes are unpacked at once.

    Args:
        files: paths as the folder or the list of the data set states them, each with a key that PackedSort can hold.

    Raises:
        VidmemError: a file has two different values, or a table with the column has a row that cannot be read.
    """
    of_parts = _in_own_rows(_parts(dataset), column)
    entries = PackedSort()
    for file, key in files:
        if file in of_parts:
            yield key, of_parts[file]
        else:
            entries.extend([[_start_of_name(file), "file", file, key]])
    root = Path(dataset["path"])
    for table in tables_of(dataset):
        folder = str(table.parent.relative_to(root)) if root.is_dir() else ""
        for where, stated, value in _rows(table, column):
            entries.extend(
                [[_start_of_name(os.path.join(folder, stated)), "row", len(entries), [where, folder, stated, value]]]
            )
    for _, group in groupby(entries, key=itemgetter(0)):
        namesakes = list(group)
        own = [(file, key) for _, kind, file, key in namesakes if kind == "file"]
        values = _by_file([file for file, _ in own], [row for _, kind, _, row in namesakes if kind == "row"], column)
        yield from ((key, values[file]) for file, key in own if file in values)


def _start_of_name(path: str) -> str:
    return os.path.basename(key_of(path.replace("\\", "/"))).partition(".")[0]


def _parts(dataset: Mapping[str, Any]) -> dict[str, Row]:
    """Name -> row of the segments and the items of Parquet files, which no table names by their names."""
    if dataset.get("kind") not in ("folder", "images", "list") or dataset.get("repository"):
        return {}
    return {item.name: item.row for item in LAYOUTS[dataset["kind"]].items(dict(dataset)) if item.row and item.example}


def _in_own_rows(rows: Mapping[str, Row], column: str) -> dict[str, str]:
    cells: dict[Row, str] = {}
    for table in {row.table for row in rows.values()}:
        names, read = _opened(Path(table))
        if name := _named(column, names):
            cells |= {
                Row(table, line): cell_text(row.get(name), InFile(table, f"line {line}")).strip() for line, row in read([name])
            }
    return {name: cells[row] for name, row in rows.items() if row in cells}


def _opened(table: Path) -> tuple[list[str], Callable[[Sequence[str]], Rows]]:
    return open_list(table, lambda names: len(find_columns(names, [FILE_COLUMN])), own_reader(table))


def _named(column: str, names: Sequence[str]) -> str | None:
    return next((name for name in names if name.strip().casefold() == column.casefold()), None)


def _by_file(files: Collection[str], rows: Iterable[Sequence[str]], column: str) -> dict[str, str]:
    by_path = {key_of(file.replace("\\", "/")): file for file in files}
    short_names = _short_names([*by_path])
    values: dict[str, str] = {}
    by_short_name = defaultdict[str, set[str]](set)
    for where, folder, stated, value in rows:
        if file := by_path.get(key_of(os.path.join(folder, stated))) or by_path.get(key_of(stated)):
            if values.setdefault(file, value) != value:
                got = f"{values[file]!r} and {value!r}"
                raise VidmemError(f"one {column} for {stated!r}", got, where, "a file belongs to one source")
        elif path := short_names.get(key_of(PurePosixPath(stated).name)):
            by_short_name[by_path[path]].add(value)  # the row may also be of an absent file with the same name
    return {file: min(found) for file, found in by_short_name.items() if len(found) == 1} | values


def _short_names(paths: Sequence[str]) -> dict[str, str]:
    """Name or stem -> the only path that has it."""
    found = defaultdict[str, set[str]](set)
    for path in paths:
        found[Path(path).name].add(path)
        found[Path(path).stem].add(path)
    return {name: min(own) for name, own in found.items() if len(own) == 1}


def _rows(table: Path, column: str) -> Iterator[tuple[str, str, str]]:
    """Place, file and value of each row that has both; nothing for a table without the two columns."""
    try:
        names, rows = _opened(table)
    except VidmemError:  # a side file of some tool
        return
    path_name = find_columns(names, [FILE_COLUMN]).get("path")
    value_name = _named(column, names)
    if path_name is None or value_name is None or holds_media(table):
        return
    for line, row in rows([*dict.fromkeys((path_name, value_name))]):
        where = InFile(table, f"line {line}")
        stated = cell_text(row.get(path_name), where).strip().replace("\\", "/")
        value = cell_text(row.get(value_name), where).strip()
        if stated and value:
            yield where, stated, value
