"""What the objects inside a loader, a sampler or a data set say about themselves. Nothing is iterated here."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from typing import Any

from .ranks import has_other_ranks

FILES_HINT = "give the files of the data in its place"
DEPTH = 6
"""Levels of wrappers that are looked through."""
MOST_MEMBERS = 64
"""Members of a list that are looked at. A longer one holds items, and no stages of a pipeline."""
RANK_NAMES = {"rank", "global_rank", "dp_rank", "process_index", "shard_id"}
SIZE_NAMES = {"world_size", "num_replicas", "num_processes", "dp_size"}
"""Attributes in which samplers and data sets keep their rank, and the number of ranks."""
LONGEST = 10**7
"""A length from this on stands for 'endless'. No call could store so many items."""


def is_of_package(value: Any, *packages: str) -> bool:
    """Whether the class of a value was defined in one of some packages."""
    return type(value).__module__.partition(".")[0] in packages


def parts_of(value: Any) -> list[Any]:
    """A value, and the iterables and data sets that it wraps at any level."""
    found = {id(value): value}
    level = [value]
    for _ in range(DEPTH):
        inner = {id(part): part for outer in level for part in _held_by(outer) if id(part) not in found}
        found |= inner
        level = [*inner.values()]
    return [*found.values()]


def _held_by(value: Any) -> Iterator[Any]:
    for held in getattr(value, "__dict__", {}).values():
        for part in held[:MOST_MEMBERS] if isinstance(held, list | tuple) else [held]:
            if hasattr(type(part), "__iter__") or hasattr(type(part), "__getitem__"):
                yield part


def shallow_copy(value: Any) -> Any:
    """An object with the attributes of another. With copy.copy, the streams of Hugging Face would share any change of them."""
    own = object.__new__(type(value))
    vars(own).update(vars(value))
    return own


def _numbers_in(part: Any, names: set[str]) -> dict[str, int]:
    attributes = getattr(part, "__dict__", {})
    return {name: value for name, value in attributes.items() if str(name).lstrip("_") in names and isinstance(value, int)}


def rank_names(part: Any) -> list[str]:
    """The attributes in which an object keeps its rank."""
    return [*_numbers_in(part, RANK_NAMES)]


def stated_ranks(part: Any) -> int:
    """Among how many ranks an object divides its items. One that has a rank and does not tell has at least two."""
    if sizes := _numbers_in(part, SIZE_NAMES):
        return max(sizes.values())
    ranks = _numbers_in(part, RANK_NAMES)
    return max(2, n_ranks(), max(ranks.values()) + 1) if ranks else 1


def n_ranks() -> int:
    """The number of processes of this training."""
    if has_other_ranks():
        return sys.modules["torch.distributed"].get_world_size()
    stated = os.environ.get("WORLD_SIZE", "")
    return int(stated) if stated.isdecimal() else 1


def stated_length(value: Any) -> int:
    """The length of a value; 0 if it states none, or one that stands for 'endless'."""
    try:
        length = len(value)
    except TypeError, ValueError, OverflowError, NotImplementedError:
        return 0
    return length if length < LONGEST else 0
