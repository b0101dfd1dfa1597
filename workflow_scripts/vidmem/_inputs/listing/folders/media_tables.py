"""The Parquet files of a folder that hold images or videos, as the Hub stores data sets. Each row is an example.

Special cases:
    * A column is read if one of its first 16 files is an image or a video. A cell may hold bytes, a struct with `bytes`, or a
      list of these.
    * Rows are counted from 0. If a file has several such columns, an item is named with its column:
      `train-0.parquet#7 (source)`.
    * The class comes from a column `label`, `class` or `category`, with the names in the Hub's metadata.
    * A column such as `mask` or `annotation` is ignored if its first image looks like a mask. `--include COLUMN` reads it.
    * Folders named `test`, `validation` or `dev` are held out as such files are. `vidmem duplicates` reports their leaks.
    * A cell with only a path is `missing`, and the path is not opened. A row without any file is `missing`, too.
    * A Parquet file counts as not read if it is damaged, lies inside an archive, or has over 1 GB in a column of a row group.
    * A single Parquet file whose first row names a file beside it is read as a list of files.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ...._base.lists.list_cells import caption_text, cell_text
from ...._base.lists.list_columns import find_columns
from ....errors import ClipError
from ...datasets.formats.cells import PARQUET, Address, files_in, media_columns, open_table, values_of
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import Item, Place, make_item, not_read, readable, scene_of
from ...datasets.items.places import CELL, Row, part_text
from ...datasets.items.roles import Assigned
from ..roles.sides import Entry
from ..roles.vocabulary import MASK_COLUMN
from .caption_lists import CAPTIONS
from .captions import LISTS
from .masks import looks_like_mask
from .tree import Tree

TABLES = "tables"
MASK_COLUMNS = "mask_columns"
"""Marks in Item.read_as: of all these items, and of those with ignored masks."""
CAPTION = f"{CAPTIONS}|description|edit_prompt|instruction|edit_instruction|en_text"
LABEL = "label|labels|fine_label|class|class_name|category"
MAX_GROUP_BYTES = 10**9
"""A column of a row group is read as a whole, so it has the limit of an archive's member."""


class Column(NamedTuple):
    """A column with images or videos.

    Attributes:
        files: row and address of each of them; None if each row has exactly one.
    """

    name: str
    has_videos: bool
    is_mask: bool
    files: list[tuple[int, Address]] | None


class MediaTables:
    """The tables with images or videos among some files of a tree.

    Attributes:
        paths: these tables, and the Parquet files that are damaged.
    """

    def __init__(self, source: dict, tree: Tree, files: Iterable[Path], guesses: Guesses) -> None:
        self._source = source
        self._tree = tree
        self._surveys: dict[Path, dict[str, Any]] = {}
        for path in files:
            if path.suffix.lower() == PARQUET and (survey := guesses.of("table", [path], lambda: _survey(path))):  # noqa: B023
                self._surveys[path] = survey
        self.paths = self._surveys.keys()

    def entries(self) -> list[Entry]:
        """The columns with images or videos, and the damaged tables."""
        columns = ((path, column) for path, survey in self._surveys.items() for column, *_ in survey.get("columns", [[""]]))
        return [Entry(readable(self._tree.name(path)), column) for path, column in columns]

    def items(self, path: Path, role_of: Callable[[str], Assigned]) -> Iterator[Item]:
        """The items of one of `paths`, column by column. Every row has at least one. `role_of` takes the path of an entry."""
        name = readable(self._tree.name(path))
        survey = self._surveys[path]
        columns = [Column(*values) for values in survey.get("columns", ())]
        try:
            if "problem" in survey:
                raise ClipError(survey["status"], survey["problem"])
            yield from self._rows(path, name, columns, role_of)
        except ClipError as error:
            split = role_of(f"{name}/{columns[0].name}" if columns else name).split
            about: dict[str, Any] = {"problem": not_read(error.reason), "status": error.status}
            yield make_item(self._source, name, str(path), split=split, read_as=("unread_files",), **about)

    def _rows(self, path: Path, name: str, columns: Sequence[Column], role_of: Callable[[str], Assigned]) -> Iterator[Item]:
        read = [one for one in columns if not one.is_mask or self._tree.included(f"{name}/{one.name}")] or columns
        marks = []
        if len(read) < len(columns):
            marks.append(MASK_COLUMNS)
        texts = _texts(path)
        for column, row, address in _files(read, len(texts)):
            caption, noticed, label = texts[row]
            example = f"{name}#{row}"
            role = " ".join(map(str, address)) if len(read) > 1 or len(address) > 1 else ""
            assigned = role_of(f"{name}/{column.name}")
            yield make_item(
                self._source,
                f"{example} ({role})" if role else example,
                str(path),
                split=assigned.split,
                problem=assigned.problem,
                part=part_text(CELL, column.has_videos, row, address),
                caption="" if self._source["captions"] == "none" else caption or label,
                noticed=noticed,
                scene=scene_of(self._source, example) if role else "",
                example=example,
                role=role,
                label=label,
                row=Row(str(path), row + 1),
                read_as=(TABLES, *assigned.marks, *marks),
            )


def _files(columns: Sequence[Column], rows: int) -> Iterator[tuple[Column, int, Address]]:
    """Column, row and address of each file. An empty cell counts only in a row without any file, which reading reports."""
    empty = set(range(rows))
    for column in columns:
        files = [(row, [column.name]) for row in range(rows)] if column.files is None else column.files
        for row, address in files:
            empty.discard(row)
            yield column, row, address
    for row in sorted(empty):
        yield columns[0], row, [columns[0].name]


def _survey(path: Path) -> dict[str, Any]:
    """The `columns` of a table; or its `problem` and `status`; or nothing, if it has no images or videos."""
    try:
        with open_table(path) as table:
            chunks = _binary_chunks(table)
            if any(chunk.total_uncompressed_size > MAX_GROUP_BYTES for own in chunks.values() for chunk in own):
                hint = "write it with a smaller row_group_size"
                raise ClipError("skipped", f"a row group of more than {MAX_GROUP_BYTES / 1e9:g} GB: {hint}")
            columns = []
            for name, has_videos in media_columns(path).items():
                files = None
                if not _is_full(chunks.get(name) or chunks.get(f"{name}.bytes", [])):
                    cells = enumerate(values_of(table, name))
                    files = [(row, address) for row, value in cells for address, _ in files_in(value, [name])]
                first = Place(str(path), part_text(CELL, has_videos, *(files[0] if files else (0, [name]))))
                columns.append(Column(name, has_videos, bool(MASK_COLUMN.search(name)) and looks_like_mask(first), files))
    except ClipError as error:
        # A damaged list of captions hides no image.
        return {} if path.name.lower() in LISTS else {"problem": error.reason, "status": error.status}
    return {"columns": columns} if columns else {}


def _binary_chunks(table: Any) -> dict[str, list[Any]]:
    """Dotted path of each column of bytes -> what the footer says of it in each row group."""
    chunks = defaultdict[str, list[Any]](list)
    for index, column in enumerate(table.schema):
        if column.physical_type == "BYTE_ARRAY" and column.logical_type.type == "NONE":
            chunks[column.path] += [table.metadata.row_group(group).column(index) for group in range(table.num_row_groups)]
    return chunks


def _is_full(chunks: Sequence[Any]) -> bool:
    """Whether the footer says that no cell is empty. Then a listing need not read the column."""
    return bool(chunks) and all(chunk.statistics is not None and chunk.statistics.null_count == 0 for chunk in chunks)


def _texts(path: Path) -> list[tuple[str, str, str]]:
    """The caption of each row, what was noticed of it, and the row's class."""
    from ...datasets.formats.parquet import class_names  # a folder without tables loads no reader of lists

    with open_table(path) as table:
        plain = [field.name for field in table.schema_arrow if not re.search("binary|struct|map", str(field.type))]
        found = find_columns(plain, (CAPTION, LABEL))
        cells = table.read(columns=[*found.values()], use_threads=False).to_pydict()
        nothing = [None] * table.metadata.num_rows
    classes = class_names(path, found["label"]) if "label" in found else {}
    captions = [caption_text(value, str(path)) for value in cells.get(found.get("caption"), nothing)]
    labels = [cell_text(value, str(path)) for value in cells.get(found.get("label"), nothing)]
    return [(*caption, classes.get(label, label)) for caption, label in zip(captions, labels)]
