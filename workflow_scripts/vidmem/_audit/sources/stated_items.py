"""What the names and lists of a corpus state about each of its usable items, in about 100 bytes an item."""

from __future__ import annotations

import hashlib
from array import array
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

import numpy as np
import pandas as pd
import pyarrow as arrow
import pyarrow.compute as compute

from ..._base.identity import WINDOW, video_of
from ..._base.packed import Texts
from ..._base.seeding import seed_of

MAX_REMEMBERED_PLACES = 100_000
"""Ids whose places are kept in a dictionary, which is fifty times as fast as a bisection."""


class StatedItems:
    """The items in the order of their ids. An item's *place* is its number in that order, and its index in each array.

    Args:
        parts: consecutive parts of a table of sources that is sorted by id.

    Attributes:
        ids, sources: the columns clip_id and stated_source.
        is_held_out, is_regularization: bool [n].
        is_training: whether an item is neither of those, bool [n].
        ways: the values of the column found_by, beginning with ''.
        way: the place of each item's value among them, uint8 [n].
    """

    def __init__(self, parts: Iterable[pd.DataFrame]) -> None:
        self.ids = Texts()
        self.sources = Texts()
        ways = {"": 0}
        codes = {name: array("B") for name in ("is_training", "is_regularization", "found_by")}
        for part in parts:
            self.ids.extend(part["clip_id"].tolist())
            self.sources.extend(part["stated_source"].tolist())
            codes["is_training"].extend(part["is_training"].tolist())
            codes["is_regularization"].extend(part["is_regularization"].tolist())
            codes["found_by"].extend(ways.setdefault(way, len(ways)) for way in part["found_by"].tolist())
        self.is_held_out = ~np.array(codes["is_training"], bool)
        self.is_regularization = np.array(codes["is_regularization"], bool)
        self.is_training = ~self.is_held_out & ~self.is_regularization
        self.ways = list(ways)
        self.way = np.array(codes["found_by"], np.uint8)
        self._places: dict[str, int] = {}
        self._shuffled: dict[int, np.ndarray] = {}

    def __len__(self) -> int:
        return len(self.ids)

    def place(self, clip_id: str) -> int:
        """The place of an item; -1 for an unknown id."""
        place = self._places.get(clip_id)
        if place is None:
            place = bisect_left(self.ids, clip_id)
            if place == len(self) or self.ids[place] != clip_id:
                place = -1
            if len(self._places) < MAX_REMEMBERED_PLACES:
                self._places[clip_id] = place
        return place

    def mask_of(self, clip_ids: Iterable[str]) -> np.ndarray:
        """Whether each item has one of some ids, bool [n]."""
        mask = np.zeros(len(self) + 1, bool)  # unknown ids set the last value
        mask[np.fromiter(map(self.place, clip_ids), np.int32)] = True
        return mask[:-1]

    def ids_of(self, mask: np.ndarray) -> Iterator[str]:
        """Yield the ids of the items of a mask, in their order."""
        return (self.ids[place] for place in map(int, np.flatnonzero(mask)))

    def rows(self, places: np.ndarray) -> pd.DataFrame:
        """The stated columns of some items."""
        return pd.DataFrame(
            {
                "clip_id": [self.ids[place] for place in places.tolist()],
                "stated_source": [self.sources[place] for place in places.tolist()],
                "found_by": [self.ways[way] for way in self.way[places].tolist()],
                "is_training": ~self.is_held_out[places],
                "is_regularization": self.is_regularization[places],
            }
        )

    def shuffled(self, seed: int) -> np.ndarray:
        """All places in the order of choose_negatives, int32 [n]."""
        if seed not in self._shuffled:
            keys = np.fromiter((seed_of("negatives", seed, name) for name in self.ids), np.int64, len(self))
            self._shuffled[seed] = keys.argsort(kind="stable").astype(np.int32)
        return self._shuffled[seed]

    def of_sources(self, names: Sequence[str]) -> tuple[np.ndarray, np.ndarray]:
        """The places of all items of some stated sources, and for each the index of its source in `names`."""
        found = compute.index_in(_as_arrow(self.sources), arrow.array(names, arrow.large_string()))
        return np.flatnonzero(found.is_valid().to_numpy(zero_copy_only=False)), found.drop_null().to_numpy()

    @cached_property
    def source_numbers(self) -> np.ndarray:
        """A number from 0 to n - 1 for the stated source of each item, which rises with its name, int32 [n]."""
        pool = arrow.system_memory_pool()  # the default pool would keep the memory of the sort
        return compute.rank(_as_arrow(self.sources), tiebreaker="dense", memory_pool=pool).to_numpy().astype(np.int32) - 1

    @cached_property
    def video_numbers(self) -> np.ndarray:
        """A number from 0 to n - 1 for the video of each item, which its windows share, int32 [n]."""
        numbers = np.arange(len(self), dtype=np.int32)
        without_first_window: dict[str, int] = {}
        for place, name in enumerate(self.ids):
            if WINDOW.search(name):
                first = self.place(video_of(name))
                numbers[place] = first if first >= 0 else without_first_window.setdefault(video_of(name), place)
        return numbers

    @cached_property
    def digest(self) -> str:
        """SHA-256 of all that is stated."""
        digest = hashlib.sha256(repr(self.ways).encode())
        for texts in (self.ids, self.sources):
            digest.update(texts.offsets)
            digest.update(texts.content)
        for column in (self.is_held_out, self.is_regularization, self.way):
            digest.update(column.tobytes())
        return digest.hexdigest()


def marked(numbers: np.ndarray, mask: np.ndarray) -> np.ndarray:
    """Whether some item of a mask has each number from 0 to n - 1, bool [n]. Both arguments have a value for each item."""
    found = np.zeros(len(numbers), bool)
    found[numbers[mask]] = True
    return found


def _as_arrow(texts: Texts) -> arrow.Array:
    """The same memory as an array of Arrow."""
    return arrow.LargeStringArray.from_buffers(len(texts), arrow.py_buffer(texts.offsets), arrow.py_buffer(texts.content))
