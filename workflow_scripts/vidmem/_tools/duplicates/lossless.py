"""Which dropped items can be deleted without loss. A clean copy destroys nothing, so it may leave out more than these.

Special cases:
    * An item needs an exact copy that stays, in its own set or in the other one, with the same label and caption.
    * That copy must have all of its sidecars, too, and all that lists say of it. Caches, ids and addresses do not count.
    * Numbered folders may be shards or classes, so their numbers must be equal.
    * Names such as `cat.12.jpg` and `dog.7.jpg` may state classes, if several kept files begin with each word.
    * A person's mark as a copy replaces these tests. But a marked leak stays if it is longer than the file of the other set.
    * An example of several parts needs all this for each part, from one kept example.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Set
from pathlib import PurePosixPath
from typing import Any

from ..._audit.footage.shared_footage import DUPLICATE
from ..._audit.keeping.pairs import MAX_LOST_S
from ..._audit.keeping.tables import Tables
from ..._inputs.listing.examples.assembly import CACHE, CAPTION, THUMBNAIL, Examples
from .changes import is_decided

IDENTIFIER = re.compile(r"((image|video|clip)_?)?id|key|uuid|index|(.*_)?url", re.I)
"""Columns of a list in which any two rows differ, and which say nothing about the picture."""
NAMED_CLASS = re.compile(r"([^\W\d_]+(?:[-_ ][^\W\d_]+)*)[-_. ]*\d")
"""The words before the number in the name of a file."""
MIN_CLASS_FILES = 2
"""Kept files that must begin with the same words for these to be a class. Those named `copy_1` and `copy_2` are none."""
MAX_SIDECAR_BYTES = 10**8
"""A larger sidecar is not read, and so equals no other."""


def lossless_items(tables: Tables, sets: Mapping[str, Examples], is_exact_copy: Callable[[str, str], bool]) -> set[str]:
    """The clip ids of the dropped items that can be deleted.

    Args:
        sets: name of a source -> its examples, for both sets.
        is_exact_copy: whether the file of a second item has all that the file of a first one has, given their clip ids.
    """
    rows = {row.id: row for row in tables.items.itertuples()}
    pairs = [*_dropped_with_kept(tables, rows)]
    annotations = _Annotations(sets, {row.id for own, kept, _ in pairs for row in (own, kept)})
    classes = _classes_in_names(rows.values())
    standing_in = defaultdict[str, set[tuple[str, str]]](set)
    for own, kept, is_marked in pairs:
        is_confirmed = is_marked and _has_all_footage(kept, own)
        is_equal = is_exact_copy(own.id, kept.id) and _description(own) == _description(kept)
        keeps_class = classes.get(own.id) in (None, classes.get(kept.id))
        if is_confirmed or (is_equal and keeps_class and annotations.are_within(own.id, kept.id)):
            standing_in[own.id].add((kept.set, kept.example))

    examples = defaultdict[str, list[str]](list)
    for row in rows.values():
        if not row.keep:
            examples[row.example].append(row.id)
    whole = (names for names in examples.values() if set.intersection(*(standing_in[name] for name in names)))
    return {name for names in whole for name in names}


def _dropped_with_kept(tables: Tables, rows: Mapping[str, Any]) -> Iterator[tuple[Any, Any, bool]]:
    """Yield a dropped item and a kept duplicate, as `rows` of duplicates.csv, and whether a person has marked the two."""
    pairs = tables.pairs[tables.pairs["relation"] == DUPLICATE].drop_duplicates(["id", "other_id"])
    for name, other, is_marked in zip(pairs["id"], pairs["other_id"], is_decided(pairs)):
        for own, kept in ((rows[name], rows[other]), (rows[other], rows[name])):
            if kept.keep and not own.keep:
                yield own, kept, is_marked


def _has_all_footage(kept: Any, own: Any) -> bool:
    """A duplicate may be a mere excerpt. Within a set, the file that an item was dropped for is none."""
    return not own.seconds > kept.seconds + MAX_LOST_S if own.leak else own.group == kept.file


def _classes_in_names(rows: Collection[Any]) -> dict[str, str]:
    """Clip id -> the class that the name of its file may state; {} unless the names state several."""
    words = {row.id: found[1].lower() for row in rows if (found := NAMED_CLASS.match(PurePosixPath(row.file).name))}
    counts = Counter(words[row.id] for row in rows if row.keep and row.id in words)
    classes = {word for word, count in counts.items() if count >= MIN_CLASS_FILES}
    return {name: word for name, word in words.items() if word in classes} if len(classes) > 1 else {}


def _description(row: Any) -> tuple[str, str, list[str]]:
    return row.label, row.caption, [folder for folder in PurePosixPath(row.file).parent.parts if folder.isdecimal()]


class _Annotations:
    """The sidecars of some items, and their cells in lists."""

    def __init__(self, sets: Mapping[str, Examples], clip_ids: Set[str]) -> None:
        self._sidecars = defaultdict[str, list[tuple[Examples, str]]](list)
        self._cells = defaultdict[str, set[tuple[str, str, str]]](set)
        for examples in sets.values() if clip_ids else ():
            for name, owners in examples.owners.items():
                for clip_id in owners & clip_ids:
                    self._sidecars[clip_id].append((examples, name))
            for name, owners, cells in examples.listed_cells():
                listed = PurePosixPath(name).name
                for clip_id in owners & clip_ids:
                    self._cells[clip_id].add((listed, "", ""))  # a list such as cats.txt labels all that it names
                    self._cells[clip_id].update((listed, *cell) for cell in cells if not IDENTIFIER.fullmatch(cell[0]))

    def are_within(self, name: str, other: str) -> bool:
        """Whether another item has all that the sidecars and the lists say of an item."""
        return self._cells[name] <= self._cells[other] and self._contents(name) <= self._contents(other)

    def _contents(self, clip_id: str) -> set[tuple[str, bytes | str]]:
        """The kind and the bytes of each sidecar. One that cannot be read has its place instead."""
        found = set[tuple[str, bytes | str]]()
        for examples, name in self._sidecars[clip_id]:
            kind = examples.kind_of(name)
            if kind not in (CACHE, THUMBNAIL) and not examples.files.is_blank(name):
                content = examples.files.read(name, MAX_SIDECAR_BYTES)
                found.add((kind, (content.strip() if kind == CAPTION else content) or repr(examples.files.places[name])))
        return found
