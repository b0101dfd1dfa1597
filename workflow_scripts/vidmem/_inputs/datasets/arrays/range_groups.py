"""Which arrays of a set share one range. An array leaves the others only if its values prove another range."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ...._base.pixel_range import (
    BYTES,
    DARKEST_BYTES,
    FEWEST_IMAGES,
    OVERSHOOT,
    SIGNED,
    UNIT,
    Extent,
    Span,
    extent_of_set,
    fits,
    usual_range,
)
from ...video.images import FULL

NEAR_END = 0.15
"""Fraction of a range within which a batch comes to its black, and twice that to its white."""


class ArrayValues(NamedTuple):
    """An array of a set: its place in the set, its frames in all, and the extents of those that were looked at."""

    number: int
    kind: str
    channels: int
    n_frames: int
    frames: list[Extent]
    extent: Extent


def joint_extent(arrays: Sequence[ArrayValues]) -> Extent:
    """The extent of some arrays together. Each counts by its number of frames."""
    weights = [array.n_frames / len(array.frames) for array in arrays for _ in array.frames]
    return extent_of_set([frame for array in arrays for frame in array.frames], weights)


def guess_range(kind: str, extent: Extent) -> Span | None:
    """The range that the type and the values show; None if they show none."""
    if kind == "float":
        return usual_range(extent)
    if kind == "bool" or (extent.least, extent.most) == UNIT:
        return UNIT
    if (extent.least, extent.most) == SIGNED:
        return SIGNED
    if kind == "int8" and extent.least < 0:
        return -128, 127
    if fits(extent, BYTES):
        return BYTES
    return (0, FULL) if extent.low >= 0 and FULL / 2 < extent.high <= FULL else None


def groups_of(arrays: Sequence[ArrayValues]) -> Iterator[list[ArrayValues]]:
    """Split arrays of one kind of number into those that share a range. Mostly all of them do."""
    common = guess_range(arrays[0].kind, joint_extent(arrays))
    by_guess = defaultdict[Span | None, list[ArrayValues]](list)
    for array in arrays:
        is_blank = array.extent.least == array.extent.most
        by_guess[common if is_blank else guess_range(array.kind, array.extent)].append(array)
    together = by_guess.pop(common, [])
    n_frames = sum(array.n_frames for array in arrays)
    for own, alike in by_guess.items():
        # Files with one sample each prove together what none of them proves alone.
        are_many = sum(array.n_frames for array in alike) > n_frames / 3
        if are_many and _has_own_range(alike, own, common):
            yield alike
            continue
        apart: list[ArrayValues] = []
        for array in alike:
            (apart if _has_own_range([array], own, common) else together).append(array)
        if apart:
            yield apart
    if together:
        yield together


def _has_own_range(arrays: Sequence[ArrayValues], own: Span | None, common: Span | None) -> bool:
    """Whether arrays that suggest another range than their set are more than its bright, dark or overshooting images."""
    extent = joint_extent(arrays)
    is_batch = sum(len(array.frames) for array in arrays) >= FEWEST_IMAGES
    if common and not fits(extent, common, 2 * OVERSHOOT):
        return True
    if extent.low == extent.high:
        return False
    if common == BYTES and arrays[0].kind == "float" and abs(extent.high) <= DARKEST_BYTES:
        is_whole = all(float(value).is_integer() for value in extent)
        return extent.low < -extent.high / 4 or (own is not None and (is_batch or not is_whole))
    if own is None:
        return is_batch and (arrays[0].kind != "float" or not fits(extent, common or UNIT))
    black, white = own
    margin = (white - black) * NEAR_END
    if not is_batch:
        return arrays[0].kind == "float" and extent.least == black and extent.most <= white
    if (own, common) == (UNIT, SIGNED) and extent.least > margin / 3:
        return False  # a batch from 0 to 1 has some black pixel
    return abs(extent.low - black) < margin and -2 * margin < extent.high - white < margin
