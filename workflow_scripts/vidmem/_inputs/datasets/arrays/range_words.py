"""The range by which an item of an array was read, for its provenance and for people. Standard library only."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...._base.reasons import Code, Reason, caused_by, detail_of
from ..items.item import Item
from ..items.places import ARRAY, parse_part


def doubtful_range(why: str) -> Reason:
    """The note on an item whose values contradict its range, or leave it open."""
    return caused_by(why, Code.DOUBTFUL_RANGE, "doubtful range", detail=why)


def range_of_item(item: Item) -> dict[str, Any]:
    """The keys `black`, `white` and maybe `doubt` of an item of an array; {} for any other item."""
    kind, *values = parse_part(item.place.part)
    if kind != ARRAY or item.problem:
        return {}
    doubt = detail_of(item.noticed, Code.DOUBTFUL_RANGE)
    return {"black": values[3], "white": values[4]} | ({"doubt": doubt} if doubt else {})


def range_in_words(found: Mapping[str, Any]) -> str:
    """What range_of_item gives, as a phrase.

    >>> range_in_words({"black": -1, "white": [1, 2.12345, 1]})
    'values from -1 to 1/2.123/1'
    """

    def level(value: float | list[float]) -> str:
        return "/".join(f"{round(one, 3):g}" for one in (value if isinstance(value, list) else [value]))

    if found["black"] == found["white"]:
        return "integers that are scaled as 16-bit image files are"
    doubt = f", but {found['doubt']}" if "doubt" in found else ""
    return f"values from {level(found['black'])} to {level(found['white'])}{doubt}"
