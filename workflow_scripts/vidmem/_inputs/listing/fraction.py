"""The part of a source that its key `fraction` states: a seeded random sample, which every larger fraction contains.

Whether an item belongs to it depends only on its listed name and on the seed. A part by `repeated_captions` is chosen in
the module of that name, and kept in the same way. Standard library only.

Special cases:
    * A hash of `fraction_seed` and an item's listed name decides. So the order of the list does not matter, and the size of
      the part is approximate.
    * Missing files lower the fraction that the answer states, which is `coverage.part` in `verdict.json`. `vidmem gate`
      refuses to compare verdicts of different fractions or seeds.
    * For a part of the kind `webdataset`, only the first start of a run lists all tars.
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter, deque
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ..._base.identity import hash_text
from ..._base.lists.list_cells import listed_key
from ..._base.where import OfSource
from ...errors import VidmemError
from ..datasets.items.item import Item, is_unread
from ..datasets.layouts import LAYOUTS
from .listing_files import Line, digest_lists, drafting, folder_of_run, publish, read_lines
from .repeated_captions import choose_by_captions

_NAMED_BY: dict[str, tuple[str, Callable[[str], str]]] = {"webvid": ("videoid", listed_key), "openvid": ("video", str)}
"""Layouts with one item a row, all of the source's split -> the column of its name, and what turns the cell into the name.

Their other rows never become items, which saves most of the time."""
_ITEMS = "items.jsonl"
_LEFT_OUT = "left-out.json"


def is_partial(source: Mapping[str, Any]) -> bool:
    """Whether only a part of a source is read."""
    return "repeated_captions" in source or bool(source.get("fraction", 1) < 1)


def is_in_part(name: str, source: Mapping[str, Any]) -> bool:
    """Whether the part of a source has the items of a listed name.

    >>> [is_in_part("1066674784", {"fraction": fraction}) for fraction in (0.001, 0.999)]
    [False, True]
    """
    digest = hashlib.sha256(f"part {int(source.get('fraction_seed', 0))} {name}".encode()).digest()
    return bool(int.from_bytes(digest[:8]) < source["fraction"] * 2**64)


def part_items(source: dict) -> Iterator[Item]:
    """Yield the items of the part of a located source. A run keeps them once it has read the list to its end.

    Raises:
        VidmemError: the list is wrong, or it has items and none of them is in the part.
    """
    items = _part_items(source, Counter())
    # Its first item takes as long as all, so it is kept even if the caller stops there.
    return iter(list(items)) if "repeated_captions" in source else items


def count_left_out(source: dict) -> Counter[str]:
    """Split -> number of the listed items of a located source that are not in its part. Errors: see part_items."""
    folder = _folder_of(source)
    if folder and folder.is_dir():
        return _kept_counts(folder)
    left_out = Counter[str]()
    deque(_part_items(source, left_out), maxlen=0)
    return left_out


def _folder_of(source: dict) -> Path | None:
    """Where the run keeps the part of a published list or of archives. Other items depend on files outside the digest."""
    layout = LAYOUTS[source["kind"]]
    if not (lists := folder_of_run()) or not (layout.columns or layout.container):
        return None
    return lists / f"part.{hash_text(json.dumps(source, sort_keys=True))[:12]}" / digest_lists([source])


def _kept_counts(folder: Path) -> Counter[str]:
    return Counter(json.loads((folder / _LEFT_OUT).read_text(encoding="utf-8")))


def _part_items(source: dict, left_out: Counter[str]) -> Iterator[Item]:
    folder = _folder_of(source)
    if folder is None:
        yield from _chosen(source, left_out)
    elif folder.is_dir():
        left_out.update(_kept_counts(folder))
        yield from (line.item for line in read_lines(folder / _ITEMS))
    else:
        with drafting(folder) as draft:
            with open(draft / _ITEMS, "w", encoding="utf-8") as file:
                for position, item in enumerate(_chosen(source, left_out)):
                    file.write(Line(position, 0, item).text())
                    yield item
            (draft / _LEFT_OUT).write_text(json.dumps(left_out), encoding="utf-8")
            publish(draft, folder)


def _chosen(source: dict, left_out: Counter[str]) -> Iterator[Item]:
    """Yield the items of the part from the list itself, and count the others by split."""
    if "repeated_captions" not in source:
        return _drawn(source, left_out)
    items, n_rows = choose_by_captions(source)
    left_out[source["split"]] += n_rows - len(items)
    return iter(items)


def _drawn(source: dict, left_out: Counter[str]) -> Iterator[Item]:
    """The same for a random part."""
    from ..datasets.formats.published_layouts import listed_rows

    def takes(name: str, split: str) -> bool:
        if is_in_part(name, source):
            return True
        left_out[split] += 1
        return False

    layout = LAYOUTS[source["kind"]]
    if layout.columns and layout.name in _NAMED_BY:
        column, name_of = _NAMED_BY[layout.name]
        rows = listed_rows(source, *layout.columns, only=(column, lambda cell: takes(name_of(cell), source["split"])))
        items = layout.lister(source, rows)
    else:
        # A file that could not be listed may hold items of the part, so the answer must name it.
        listed = layout.items(source)
        items = (item for item in listed if is_unread(item.problem) or takes(item.name or item.clip_id, item.split))
    if first := next(items, None):
        yield first
        yield from items
    elif left_out:
        got = f"none of {left_out.total():,} at fraction {source['fraction']:g}"
        raise VidmemError("a part with at least one item", got, OfSource(source["path"], source["name"]), "raise fraction")
