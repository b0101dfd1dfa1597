"""List a user's own footage: a folder, or a list with a row for each file.

This module uses the standard library only, because the workflow lists a corpus to know which of its shards changed.

Special cases:
    * With the kind `images`, a text file becomes a `skipped` row, so point `path` at the images.
    * Third-party copies of CelebA-HQ differ in their encoding. If that matters, give their hashes in a source of the kind
      `list`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

from ..._base.lists.list_cells import not_negative, real_number, whole_number
from ..._base.lists.list_columns import count_columns, find_columns
from ..._base.lists.list_faults import Faults, each_made
from ..._base.where import InFile
from ...errors import VidmemError
from ..datasets.items.item import (
    HASHES,
    IMAGE_SUFFIXES,
    VIDEO_SUFFIXES,
    Item,
    make_item,
    stem_of,
)
from ..datasets.items.part_ids import PartIds
from ..datasets.items.places import Row, resolve_path
from ..datasets.items.segments import ALREADY_CUT, WRONG_TIMES, TimeColumns, segment_of
from .folders.captions import CAPTION
from .folders.episode_lists import chosen_items, is_episode_list
from .folders.folder import Folder
from .folders.media_tables import LABEL
from .folders.tiff_pages import as_pages
from .list_root import OTHER_ROOT, PATH, root_of_list
from .stored_samples import has_stored_samples, stored_samples

MOST_COPIES = 10**9
"""Copies of a clip that a list may state: more is a slip of the pen, and no table could hold it."""
COLUMNS = ("path", "caption", "copies", "split", "start_s", "crop", "url", "sha256", "md5", "bytes", "seconds")
SPLITS = ("member", "heldout", "image")


def list_folder(source: dict, wanted: frozenset[str] = VIDEO_SUFFIXES | IMAGE_SUFFIXES) -> Iterator[Item]:
    """Images and videos below a folder, sorted by name; docs/reference/folders.md says what is read.

    Every other file becomes an item with a problem. So does a folder that may not be entered, and a link that points nowhere.

    Raises:
        VidmemError: no such folder, or it may not be entered.
    """
    if source.get("of_samples") and has_stored_samples(source["path"]):
        yield from (sample.item for sample in stored_samples(source["name"], source["path"]))
    elif is_episode_list(Path(source["path"])):
        yield from chosen_items(source, lambda whole: Folder(whole, wanted).items())
    else:
        yield from Folder(source, wanted).items()


def list_images(source: dict) -> Iterator[Item]:
    """Images below a folder. Every other file, including a video, becomes an item with a problem."""
    return list_folder(source, IMAGE_SUFFIXES)


def list_csv(source: dict) -> Iterator[Item]:
    """Lines of a list with the column path and any further ones of COLUMNS. With a start and an end they are segments.

    Raises:
        VidmemError: no such file, no path, or misspelt columns. At the end: all values that do not fit their columns.
    """
    folder = root_of_list(Path(source["path"]), source["split"])
    files = _listed(source, lambda name: (str(resolve_path(name, folder)), ""))
    if folder != Path(source["path"]).parent:
        files = (replace(item, read_as=(*item.read_as, OTHER_ROOT)) for item in files)
    return (page for item in files for page in as_pages(item))


def list_games(source: dict) -> Iterator[Item]:
    """Lines of a list with COLUMNS, in which the column path names a game or a drawing. Only that name enters the clip id.

    Raises:
        VidmemError: see list_csv.
    """
    return _listed(source, lambda name: (name, stem_of(name)))


def _listed(source: dict, placed: Callable[[str], tuple[str, str]]) -> Iterator[Item]:
    """Items of a list; `placed` takes a listed path, and gives the place and the second half of the clip id or ''."""
    from ..._base.lists.list_files import open_list, own_reader, read_list

    path = source["path"]
    optional = [*CAPTION, *COLUMNS[2:]]
    names = open_list(path, lambda names: count_columns(names, PATH, optional), own_reader(Path(path)))[0]
    label = [f"label|{name}" for name in find_columns(names, [LABEL]).values()]
    if _are_readable(path, label):
        optional += label
    times = TimeColumns(names)
    has_times = _are_readable(path, times.wanted)
    ids = PartIds()
    is_cut = False
    if has_times:
        optional = [column for column in optional if column != "start_s"] + times.wanted
        is_cut = not times.are_ours and times.evidence(read_list(path, PATH, optional), lambda name: Path(placed(name)[0])) < 0

    def make(listed: tuple[int, dict[str, str]]) -> Item:
        line, row = listed
        file, identity = placed(row["path"])
        if not has_times:
            return _row_item(source, row, line, file, identity)
        marks = [ALREADY_CUT] if is_cut else []
        try:
            span = None if is_cut else times.span(row, Path(file))
        except ValueError:
            span = None
            marks.append(WRONG_TIMES)
        start = str(span.start_s) if span else row["start_s"]
        whole = _row_item(source, row | {"start_s": start if times.are_ours else ""}, line, file, identity)
        if span:
            return segment_of(whole, span, ids)
        return replace(whole, clip_id=ids.of(whole.clip_id), read_as=(*whole.read_as, *marks))

    return each_made(read_list(path, PATH, optional), make, path)


def _are_readable(path: str, columns: list[str]) -> bool:
    """Whether a list has some optional columns once each, with cells that can be text. Else they are left alone."""
    from ..._base.lists.list_files import read_list

    try:
        return bool(columns and next(read_list(path, PATH, columns), None))
    except VidmemError:
        return False


def _row_item(source: dict, row: dict, line: int, path: str, identity: str) -> Item:
    where = InFile(source["path"], f"line {line}")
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
        "label": row.get("label", ""),
        "row": Row(str(source["path"]), line),
        "noticed": row.get("noticed", ""),
    }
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
