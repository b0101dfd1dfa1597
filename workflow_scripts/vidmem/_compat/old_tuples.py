"""Classes whose objects were named tuples in an earlier release."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

TUPLES = {
    "GuardedOutput": {"output": "output", "flagged": "flagged", "magnitudes": "scores"},
    "Shown": {name: name for name in ("start", "end", "frame", "damaged", "after_damage", "spoils")},
}
"""Class whose objects were named tuples -> fields of the tuple, with their names today."""


class FormerTuple:
    """Base of the classes of TUPLES. Their objects unpack and index as the tuple did, and have the names of its fields."""

    def __iter__(self) -> Iterator[Any]:
        return (getattr(self, today) for today in TUPLES[type(self).__name__].values())

    def __len__(self) -> int:
        return len(TUPLES[type(self).__name__])

    def __getitem__(self, place: int | slice) -> Any:
        return tuple(self)[place]

    def __getattr__(self, name: str) -> Any:
        if (today := TUPLES[type(self).__name__].get(name, name)) != name:
            return getattr(self, today)
        raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")
