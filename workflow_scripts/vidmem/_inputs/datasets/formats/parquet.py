"""Parquet files as the hub stores data sets: a column of pictures or videos, and a column of captions or labels.

Listing reads only names and captions. A job later reads the bytes of its own items from the Parquet file. Nothing is unpacked
to disk. Standard library and pyarrow only.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from ...._base.folder_walk import known_files, walk_folder
from ...._base.lists.list_cells import caption_text
from ...._base.lists.list_files import Rows, open_list
from ...._base.where import InFile, OfSource
from ....errors import VidmemError
from ..items.item import Item, make_item
from .cells import PICTURE_COLUMNS, cell_bytes

CAPTION_COLUMNS = ("caption", "text", "prompt", "label", "fine_label")


def list_parquet(source: dict) -> Iterator[Item]:
    """Rows of Parquet files as the hub stores them.

    Special cases:
        * The kind `parquet` reads one column, while a folder reads all. It is `image`, `img`, `jpg`, `png`, `webp`, `video`
          or `mp4`, and holds bytes or structs with `bytes`.
        * Captions are in `caption`, `text`, `prompt`, `label` or `fine_label`. Numeric labels become the class names in the
          Hub's metadata.
        * A file is training data if its name starts with `train`, and held out if it starts with `test` or `val`.
        * Otherwise the innermost folder with the name of a split decides, up to `path`. These names are `train`, `training`,
          `test`, `testing`, `val`, `valid` and `validation`, also after `partial-`. Without such a folder, the source's
          `split` applies.

    Raises:
        VidmemError: no such file, a damaged file, a file without a known column of footage, or a folder that may not be
            entered.
    """
    root = Path(source["path"])
    inside = os.path.isdir(root)
    paths = [path for path in known_files(walk_folder(root)) if path.name.endswith(".parquet")] if inside else [root]
    if not paths:
        raise VidmemError("Parquet files", "none", OfSource(root, source["name"]))
    for path in paths:
        names, rows = open_list(path)
        footage = next((name for name in PICTURE_COLUMNS if name in names), None)
        if footage is None:
            raise VidmemError(f"a column of {', '.join(PICTURE_COLUMNS)}", names, str(path))
        told = next((name for name in CAPTION_COLUMNS if name in names), None)
        classes = class_names(path, told)
        name = path.relative_to(root).as_posix() if inside else path.name
        split = _split_of([*path.relative_to(root.parent).parts] if inside else path.parts[-2:], source["split"])
        for index, caption, noticed in _captions(path, rows, told):
            caption = classes.get(caption, caption)
            part = f"{index}:{footage}"
            yield make_item(source, f"{name}/{index}", str(path), part=part, split=split, caption=caption, noticed=noticed)


def _captions(path: Path, rows: Callable[[Sequence[str]], Rows], column: str | None) -> Iterator[tuple[int, str, str]]:
    """Index, caption and what was noticed of every row. Without captions only the number of rows is read."""
    if column is None:
        import pyarrow.parquet

        yield from ((index, "", "") for index in range(pyarrow.parquet.ParquetFile(path).metadata.num_rows))
        return
    for line, row in rows([column]):
        yield line - 1, *caption_text(row.get(column), InFile(path, f"row {line}"))


MEMBERS, HELD_OUT = ("train",), ("test", "val")
SPLIT_FOLDER = re.compile(r"(?:partial-)?(?:(train|training)|(test|testing|val|valid|validation))")
"""Names of folders that hold a split. The hub's own conversion to Parquet writes partial- before some of them."""


def _split_of(parts: Sequence[str], split: str) -> str:
    """Split of a file: by its name, else by its innermost folder that is named after a split, else `split`.

    >>> _split_of(["default", "train", "test-0.parquet"], "member"), _split_of(["test", "0000.parquet"], "member")
    ('heldout', 'heldout')
    """
    *folders, name = parts
    if name.startswith((*MEMBERS, *HELD_OUT)):
        return "member" if name.startswith(MEMBERS) else "heldout"
    found = next(filter(None, map(SPLIT_FOLDER.fullmatch, reversed(folders))), None)
    return split if found is None else "member" if found[1] else "heldout"


def class_names(path: Path, column: str | None) -> Mapping[str, str]:
    """Names of the classes in a column by their numbers, as the hub notes them in the file; empty if it notes none."""
    import pyarrow.parquet

    noted = (pyarrow.parquet.read_schema(path).metadata or {}).get(b"huggingface", b"{}")
    try:
        about = json.loads(noted)["info"]["features"][column]["names"]
    except ValueError, KeyError, TypeError:
        return {}
    return {str(number): str(name) for number, name in enumerate(about)} if isinstance(about, list) else {}


def read_cell(path: Path, part: str) -> bytes:
    """Read the bytes of a cell of a Parquet file. The cell may hold bytes, or a struct with bytes.

    Args:
        path: the Parquet file.
        part: row:column.

    Raises:
        ClipError: no such file, no such row, or a cell without bytes.
    """
    row, _, column = part.partition(":")
    return cell_bytes(path, int(row), [column])


def is_picture(part: str) -> bool:
    """Whether a cell is a picture and not a video, by the name of its column."""
    return not re.search("video|mp4|webm", part)
