"""The part of a published list that the key `repeated_captions` states: a few videos of each of its most repeated captions.

It depends neither on the order of the list nor on which files are there. Standard library only.

Special cases:
    * A caption must occur at least twice. Captions are compared exactly, except for blanks around them.
    * `prompts.rank: captions` orders the captions by their counts in the whole list. The signals of curated prompts count
      only the part.
    * A run counts the captions once, and again after a change of the list, the source or vidmem.
"""

from __future__ import annotations

import hashlib
import heapq
from array import array
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from ..._base.identity import hash_text
from ..._base.lists.caption_text import checked_text
from ..._base.where import OfSource
from ...errors import VidmemError
from ..datasets.items.item import CAPTION_ROWS, LIST_ROWS, Item
from ..datasets.layouts import LAYOUTS

_NO_CAPTION = 0
_BUCKETS = 256
"""Hashes are counted in so many groups. One dictionary of ten million would take a gigabyte."""


def most_items(source: Mapping[str, Any]) -> int:
    """The size of the part if the list has enough captions, and each has enough videos."""
    return int(source["repeated_captions"]["captions"] * source["repeated_captions"]["videos"])


def choose_by_captions(source: dict) -> tuple[list[Item], int]:
    """Choose the part of a located source, in two passes over its list and with 16 bytes of memory a row.

    Returns:
        Its items, those of the most repeated caption first; and the number of the rows of the list.

    Raises:
        VidmemError: the list is wrong, or no caption occurs twice.
    """
    from ..datasets.formats.published_layouts import listed_rows

    layout = LAYOUTS[source["kind"]]
    where = OfSource(source["path"], source["name"])
    if not layout.columns or not layout.columns.caption:
        raise VidmemError("a published list with captions", source["kind"], where, "remove repeated_captions")
    required, optional, caption = layout.columns
    caption_only = [names for names in optional if names.split("|")[0] == caption]
    hashes = array("Q", (_caption_hash(row[caption]) for _, row in listed_rows(source, required, caption_only, caption)))
    counts = _most_repeated(hashes, source["repeated_captions"]["captions"])
    if not counts:
        hint = "replace repeated_captions by fraction, which reads a random part"
        raise VidmemError("a caption that occurs twice", f"none in {len(hashes):,} rows", where, hint)

    is_wanted = (key in counts for key in hashes)
    rows = listed_rows(source, required, optional, caption, only=(required[0].split("|")[0], lambda _: next(is_wanted, False)))
    videos = _videos_by_caption(layout.lister(source, rows), source["repeated_captions"]["videos"])
    chosen = []
    for key, count in counts.items():
        stated = ((CAPTION_ROWS, str(count)), (LIST_ROWS, str(len(hashes))))
        chosen += [replace(item, expect=(*item.expect, *stated)) for item in videos.get(key, ())]
    return chosen, len(hashes)


def _caption_hash(caption: str) -> int:
    """64 bits that are equal for captions that give the same prompt."""
    text = checked_text(caption)[0].strip()
    return int.from_bytes(hashlib.blake2b(text.encode(), digest_size=8).digest()) if text else _NO_CAPTION


def _most_repeated(hashes: Iterable[int], limit: int) -> dict[int, int]:
    """Hash -> count for at most `limit` repeated captions, by falling count. The hash breaks ties."""
    buckets = [array("Q") for _ in range(_BUCKETS)]
    for key in hashes:
        if key != _NO_CAPTION:
            buckets[key % _BUCKETS].append(key)
    repeated = ((count, key) for bucket in buckets for key, count in Counter(bucket).items() if count > 1)
    return {key: count for count, key in heapq.nlargest(limit, repeated)}


def _videos_by_caption(items: Iterable[Item], limit: int) -> dict[int, list[Item]]:
    """At most `limit` different items for each hash of a caption. An item comes last if the list itself calls it lost.

    They are drawn by the hash of their names, so that they are not all neighbours in the list.
    """
    drawn: dict[int, dict[tuple[bool, str], Item]] = {}
    for item in items:
        kept = drawn.setdefault(_caption_hash(item.caption), {})
        kept.setdefault((bool(item.problem), hash_text(item.name)), item)
        if len(kept) > limit:
            del kept[max(kept)]
    return {key: [kept[place] for place in sorted(kept)] for key, kept in drawn.items()}
