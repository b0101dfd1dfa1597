"""Layouts of corpora: one record for each kind of source that a configuration may name, and those of a user's own footage.

A new layout needs a function that lists its items, and a record here. If its items lie inside larger files, it also needs a
module that reads them. Standard library only: the workflow lists a corpus to know which of its shards changed.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path, PurePath
from types import SimpleNamespace
from typing import TYPE_CHECKING, Any, NamedTuple

from .._base.lists.list_cells import not_negative, real_number, whole_number
from .._base.lists.list_columns import count_columns, find_columns
from .._base.lists.list_faults import Faults, each_made
from .._base.plugins import LAYOUT_GROUP
from .._base.registry import Registry
from .._compat.part_ids import PartIds
from .._video.headers import ANIMATED, is_animated
from ..errors import VidmemError
from .folders.captions import CAPTION
from .folders.episode_lists import chosen_items, is_episode_list
from .folders.folder import Folder
from .folders.media_tables import LABEL
from .items.item import (
    DOWNLOAD_COLUMNS,
    HASHES,
    IMAGE_SUFFIXES,
    OWN,
    VIDEO_SUFFIXES,
    Item,
    Place,
    make_item,
    names_image,
    stem_of,
)
from .items.places import Row, parse_part, resolve_path
from .items.segments import ALREADY_CUT, WRONG_TIMES, TimeColumns, segment_of

if TYPE_CHECKING:
    import numpy as np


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
    if is_episode_list(Path(source["path"])):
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
    from .._base.lists.list_files import open_list, own_reader, read_list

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
    from .._base.lists.list_files import read_list

    try:
        return bool(columns and next(read_list(path, PATH, columns), None))
    except VidmemError:
        return False


def _row_item(source: dict, row: dict, line: int, path: str, identity: str) -> Item:
    where = f"{source['path']}, line {line}"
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
    about["read_as"] = (row["_further"],) if "_further" in row else ()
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


class Columns(NamedTuple):
    """Columns that a published list must have, and columns that it may have.

    Attributes:
        required: columns that must be there. 'URL|url' is a column with several names; a row has its cell under the first.
        optional: columns that may be absent, written likewise. An absent cell reads as ''.
        caption: the column of captions, whose text stays as published.
    """

    required: tuple[str, ...]
    optional: tuple[str, ...] = ()
    caption: str = ""


@dataclass(frozen=True)
class Container:
    """A format of files that hold many items.

    Attributes:
        ending: ending of the files' names.
        read: takes a file and the name of a part. Returns the bytes of a picture or video, or pixels uint8 [1, H, W, 3].
        is_picture: takes the name of a part. Returns whether the part is a picture and not a video.
    """

    ending: str
    read: Callable[[Path, str], bytes | np.ndarray]
    is_picture: Callable[[str], bool]


@dataclass(frozen=True)
class Layout:
    """How the files of a corpus lie, and how its items are listed.

    Attributes:
        name: value of key `kind` of a source.
        lister: takes a source of the configuration and yields its items. If `columns` are given, it takes the rows of the list
            as a second argument: pairs of where the row stands, and its cells by column.
        columns: columns of the list; None if the lister itself finds the items.
        hashed: whether the list may state hashes of files. The key `recover` of a source needs them.
        rooted: whether the files lie below a folder of their own, the key `root` of a source.
        recorded: whether a job records the footage, so that there are no files.
        container: format of files that hold many items; None if every item is a file of its own.
        beside: takes a file that a source names. Returns the second file that is read together with it, or None.
        empty: what an error says about a source without items.
    """

    name: str
    lister: Callable[..., Iterator[Item]]
    columns: Columns | None = None
    hashed: bool = False
    rooted: bool = False
    recorded: bool = False
    container: Container | None = None
    beside: Callable[[PurePath], PurePath | None] | None = None
    empty: str = "the list has no lines"

    def items(self, source: dict) -> Iterator[Item]:
        """Yield the items of a source in order. They are read one by one, because a list may have millions of lines."""
        return self.lister(source, *([_others().published.listed_rows(source, *self.columns)] if self.columns else []))


LAYOUTS = Registry(Layout, "layout", LAYOUT_GROUP)
"""Every known layout by its name."""


def register_layout(layout: Layout) -> Layout:
    """Add a layout to this process, and return it.

    Raises:
        VidmemError: another layout has the name.
    """
    LAYOUTS.add(layout, "register_layout", may_repeat=True)
    return layout


def _others() -> SimpleNamespace:
    """The modules of published data sets and of containers. They are imported on first use, because a folder needs none."""
    from .formats import cifar10, parquet, published_layouts, webdataset

    return SimpleNamespace(cifar10=cifar10, parquet=parquet, published=published_layouts, tars=webdataset)


for _layout in (
    Layout("folder", list_folder, empty="the folder has no files"),
    Layout("images", list_images, empty="the folder has no files"),
    Layout("list", list_csv, hashed=True),
    Layout("gameplay", list_games, recorded=True),
    Layout("shapes", list_games, recorded=True),
    Layout(
        "webvid", lambda source, rows: _others().published.list_webvid(source, rows),
        Columns(("videoid", "name"), ("page_dir", "contentUrl", "duration", *HASHES), "name"), hashed=True, rooted=True,
    ),
    Layout(
        "openvid", lambda source, rows: _others().published.list_openvid(source, rows),
        Columns(("video", "caption"), ("seconds", *HASHES), "caption"), hashed=True, rooted=True,
    ),
    Layout(
        "ucf101", lambda source: _others().published.list_ucf101(source), rooted=True,
        beside=lambda path: _others().published.held_out_beside(path),
    ),
    Layout(
        "kinetics", lambda source, rows: _others().published.list_kinetics(source, rows),
        Columns(("youtube_id", "time_start", "time_end"), ("label", "split")), rooted=True,
    ),
    Layout(
        "laion", lambda source, rows: _others().published.list_laion(source, rows),
        Columns(("URL|url",), ("TEXT|caption|text", "key|hash", "error_message", *DOWNLOAD_COLUMNS), "TEXT"),
        hashed=True, rooted=True,
    ),
    Layout(
        "webdataset", lambda source: _others().tars.list_webdataset(source), hashed=True,
        container=Container(".tar", lambda *at: _others().tars.read_member(*at), lambda part: _others().tars.is_picture(part)),
        beside=lambda path: _others().tars.beside_tar(path),
    ),
    Layout(
        "cifar10", lambda source: _others().cifar10.list_cifar10(source),
        container=Container(".bin", lambda *at: _others().cifar10.read_record(*at), lambda part: True),
    ),
    Layout(
        "parquet", lambda source: _others().parquet.list_parquet(source),
        container=Container(
            ".parquet", lambda *at: _others().parquet.read_cell(*at), lambda part: _others().parquet.is_picture(part)
        ),
    ),
):  # fmt: skip
    register_layout(_layout)


def is_still(item: Item) -> bool:
    """Whether an item is a picture and not a video, by its name. A user's own file is asked whether it is animated."""
    file, part = item.place
    if not part or parse_part(part)[0]:
        may_move = item.kind in OWN and not part and file.lower().endswith(ANIMATED)
        return names_image(Place(file, part)) and not (may_move and is_animated(Path(file)))
    container = LAYOUTS[item.kind].container
    return container is None or container.is_picture(part)
