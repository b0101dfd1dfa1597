"""Layouts for a user's own footage: a folder of files, or a CSV file that lists files or games.

Standard library only: the workflow lists a corpus to know which of its shards changed.
"""

from __future__ import annotations

import importlib.util
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from ..base.list_cells import not_negative, real_number, whole_number
from ..base.list_faults import Faults, each_made
from ..base.list_files import read_list
from ..errors import VidmemError
from ._folders import FORKED as FORKED
from ._folders import NO_FOOTAGE as NO_FOOTAGE
from ._folders import PREVIEW as PREVIEW
from ._folders import Folder
from .folder_captions import CAPTION
from .item import HASHES, IMAGE_SUFFIXES, VIDEO_SUFFIXES, Item, make_item, stem_of

MOST_COPIES = 10**9
"""Copies of a clip that a list may state: more is a slip of the pen, and no table could hold it."""
COLUMNS = ("path", "caption", "copies", "split", "start_s", "crop", "url", "sha256", "md5", "bytes", "seconds")
PATH = ("path|file_name|filename|file|video|image",)
"""The first of COLUMNS, with the names that other tools give it."""
SPLITS = ("member", "heldout", "image")


def list_folder(source: dict, wanted: frozenset[str] = VIDEO_SUFFIXES | IMAGE_SUFFIXES) -> Iterator[Item]:
    """Images and videos below a folder, sorted by name; docs/reference/folders.md has the rules.

    Every other file becomes an item with a problem. So does a folder that may not be entered, and a link that points nowhere.

    Raises:
        VidmemError: no such folder, or it may not be entered.
    """
    yield from Folder(source, wanted).items()


def list_images(source: dict) -> Iterator[Item]:
    """Images below a folder. Every other file, including a video, becomes an item with a problem."""
    return list_folder(source, IMAGE_SUFFIXES)


def list_csv(source: dict) -> Iterator[Item]:
    """Lines of a list with the column path and any further ones of COLUMNS.

    Raises:
        VidmemError: no such file, no path, or misspelt columns. At the end: all values that do not fit their columns.
    """
    folder = Path(source["path"]).parent
    return _listed(source, lambda name: (str(resolve_path(name, folder)), ""))


def list_games(source: dict) -> Iterator[Item]:
    """Lines of a list with COLUMNS, in which the column path names a game or a drawing. Only that name enters the clip id.

    Raises:
        VidmemError: see list_csv.
    """
    return _listed(source, lambda name: (name, stem_of(name)))


def _listed(source: dict, placed: Callable[[str], tuple[str, str]]) -> Iterator[Item]:
    """Items of a list; `placed` takes a listed path, and gives the place and the second half of the clip id or ''."""
    path = source["path"]

    def make(row: tuple[int, dict[str, str]]) -> Item:
        return _row_item(source, row[1], f"{path}, line {row[0]}", *placed(row[1]["path"]))

    return each_made(read_list(path, PATH, CAPTION + COLUMNS[2:]), make, path)


def _row_item(source: dict, row: dict, where: str, path: str, identity: str) -> Item:
    faults = Faults()

    def cell(column: str, expected: str, read: Callable[[str], Any], otherwise: Any) -> Any:
        return faults.read(row, column, where, expected, read, otherwise)

    start = cell("start_s", "a number of seconds >= 0", lambda text: not_negative(real_number(text)), 0.0)
    copies = cell("copies", "a whole number >= 0", lambda text: not_negative(whole_number(text)), 1)
    if copies > MOST_COPIES:
        faults.add(VidmemError(f"at most {MOST_COPIES:,} in column copies", copies, where))
    crop = cell("crop", "four fractions 'x y width height'", _crop, None)
    split = cell("split", f"{', '.join(SPLITS[:-1])} or {SPLITS[-1]}", _split, source["split"])
    faults.check(source["path"])
    expect = tuple((key, row[key].lower()) for key in (*HASHES, "bytes", "seconds") if row[key])
    about = {
        "caption": row["caption"],
        "url": row["url"],
        "expect": expect,
        "copies": copies,
        "noticed": row.get("noticed", ""),
    }
    about["_read_as"] = (row["_further"],) if "_further" in row else ()
    about["packaged"] = row["path"].startswith("package:")
    return make_item(source, row["path"], path, start, crop, split, identity=identity, **about)


def _crop(text: str) -> tuple[float, ...]:
    crop = tuple(not_negative(real_number(part)) for part in text.split())
    if len(crop) != 4:
        raise ValueError("")
    return crop


def _split(text: str) -> str:
    if text.lower() not in SPLITS:
        raise ValueError("what the model was trained on is member, other clips are heldout")
    return text.lower()


def resolve_path(name: str, folder: Path) -> Path:
    """Path of a listed file.

    Args:
        name: an absolute path, a path relative to `folder`, or 'package:NAME/...' for a file inside an installed package.
        folder: folder of the list.

    Raises:
        VidmemError: no such package. The package is located, but not imported.
    """
    if not name.startswith("package:"):
        return folder / name
    package, _, inner = name.removeprefix("package:").partition("/")
    found = importlib.util.find_spec(package) if package.isidentifier() else None
    if found is None or not found.submodule_search_locations:
        raise VidmemError("an installed package", package, name, f"pip install {package}")
    return Path(next(iter(found.submodule_search_locations))) / inner
