"""Layouts of corpora: one record for each kind of source that a configuration may name.

A new layout needs a function that lists its items, and a record here. If its items lie inside larger files, it also needs a
module that reads them. Standard library only: the workflow lists a corpus to know which of its shards changed.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path, PurePath
from types import SimpleNamespace
from typing import TYPE_CHECKING, NamedTuple

from ..._base.plugins import LAYOUT_GROUP
from ..._base.registry import Registry
from ..video.headers import ANIMATED, is_animated
from .items.item import (
    DOWNLOAD_COLUMNS,
    HASHES,
    OWN,
    Item,
    Place,
    names_image,
)
from .items.places import parse_part
from .listing_calls import own_lister

if TYPE_CHECKING:
    import numpy as np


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
    Layout("folder", own_lister("list_folder"), empty="the folder has no files"),
    Layout("images", own_lister("list_images"), empty="the folder has no files"),
    Layout("list", own_lister("list_csv"), hashed=True),
    Layout("gameplay", own_lister("list_games"), recorded=True),
    Layout("shapes", own_lister("list_games"), recorded=True),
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
