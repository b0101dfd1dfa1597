"""One file of the user as clips of a corpus: windows that cover all of it, at every rate at which the corpus was read."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

import numpy as np

from ..._base.levels import checked_levels
from ...errors import ClipError, VidmemError
from ..datasets.contents import content_at
from ..datasets.items.item import Item, Place
from ..datasets.layouts import is_still
from ..datasets.reading import read_clips
from ..video.decode import WORTH, is_picture
from ..video.reels import open_footage
from ..video.tiff_pages import is_stack
from .corpus import list_source
from .folders.tiff_pages import as_pages
from .folders.tree import is_packed
from .own_clips import own_source

MOST = 1000
"""Windows at most. A longer file is covered with gaps, which the answer tells."""
FILE_SET = "file"
"""Name of the set of these clips."""


def item_of_file(path: Path, levels: str = "auto") -> Item:
    """The image or video in a file, which may be an array. `levels` is the text of that option.

    Raises:
        VidmemError: an array or an archive has several, or none that can be read.
    """
    if is_stack(path) or not is_packed(path):
        return Item("", FILE_SET, "folder", Place(str(path)), split="heldout")
    source = own_source(path, 8, "crop") | {"name": FILE_SET, "kind": "folder", "levels": checked_levels(levels)}
    listed = list(list_source(source))
    read = [item for item in listed if not item.problem]
    if listed and not read:
        raise VidmemError("a video or an image", listed[0].problem, str(path))
    if len(read) != 1:
        raise VidmemError("one video or image", len(read), str(path), "vidmem audit --generated takes a batch")
    return read[0]


def file_items(path: Path, corpus: Mapping, levels: str = "auto") -> list[tuple[dict, Item]]:
    """The windows or pages of a file, each with the rate and the fit at which it is to be read.

    Args:
        path: video or image of the user.
        corpus: entry of the corpus in the configuration.
        levels: see item_of_file.

    Raises:
        VidmemError: the file cannot be read as footage.
    """
    whole = item_of_file(path, levels)
    look = {"levels": checked_levels(levels)}
    manners = sorted({(source["fps"], source["fit"]) for source in corpus["sources"]})
    is_image = is_still(whole) if whole.place.part else is_picture(path, is_still(whole))
    if is_image:
        fps, fit = manners[0]
        pages = enumerate(as_pages(_window(whole, 0, 1, 1)), 1)
        return [({"fps": fps, "fit": fit} | look, replace(page, clip_id=f"0-{number:04d}")) for number, page in pages]
    length = _length(whole.place)
    found = []
    for place, (fps, fit) in enumerate(manners):
        source, count = {"fps": fps, "fit": fit} | look, windows_of(length, corpus["frames"] / fps)
        found += [(source, _window(whole, place, number, count)) for number in range(1, count + 1)]
    return found


def windows_of(length: float | None, span_s: float) -> int:
    """Number of windows that cover a video.

    Args:
        length: length of the video in seconds; None if it is not known, when only the first window is read.
        span_s: length of a window in seconds.

    >>> windows_of(10.0, 2.0), windows_of(10.5, 2.0), windows_of(0.5, 2.0), windows_of(None, 2.0)
    (5, 6, 1, 1)
    """
    return 1 if length is None else min(MOST, max(1, math.ceil(length / span_s - WORTH)))


def _window(whole: Item, manner: int, number: int, count: int) -> Item:
    return Item(f"{manner}-{number:04d}", whole.source, whole.kind, whole.place, split=whole.split, window=(number, count))


def _length(place: Place) -> float | None:
    try:
        content = content_at(place)
        if isinstance(content, np.ndarray):
            return None
        with open_footage(content) as video:
            return video.length
    except ClipError as error:
        raise VidmemError("a video or an image", f"{error.status}: {error.reason}", place.file, "config key clip") from error


def read_file(path: Path, corpus: Mapping, items: list[tuple[dict, Item]]) -> Iterator[tuple[dict, np.ndarray]]:
    """Read windows of a file as read_clips does. Their set is FILE_SET, so that all of them are looked up."""
    for row, frames in read_clips(dict(corpus), FILE_SET, items):
        yield row | {"set": FILE_SET}, frames
