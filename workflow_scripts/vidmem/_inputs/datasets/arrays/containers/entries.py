"""The entries that the readers of all formats make. Here the size that an array claims is checked against its data."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Any, NamedTuple

import numpy as np

from .....errors import ClipError
from ...formats.archives import LARGEST_MEMBER
from .number_types import ONLY_WEIGHTS, decoded_type
from .regions import Region, reporting_damage
from .stored import Container, StoredArray, copied

MOST_AXES = 32
FEWEST_VALUES = 16 * 16
"""Fewer numbers or bytes than this are too few for an image."""
STRING_BYTES = 64
"""About what an empty string takes in a list."""
REMEDY = "save the images as one array of numbers with numpy.save, or as PNG files"


class Opaque(NamedTuple):
    """Something that cannot be given as an array, and whether its whole file is refused for that."""

    what: str
    remedy: str = REMEDY
    is_refused: bool = False


Entry = StoredArray | Opaque | Callable[[], list[str]]
Entries = list[tuple[str, Entry]]
"""Entries with their keys. That of a value itself is ''."""


def container_of(entries: Entries) -> Container:
    """Sort entries by their kind. A key that occurs again gets a number. Raises ClipError if an entry is refused."""
    container = Container()
    for number, (key, entry) in enumerate(entries):
        while key in container.arrays or key in container.texts or key in container.opaque:
            key = f"{key} ({number})"
        if isinstance(entry, StoredArray):
            container.arrays[key] = entry
        elif not isinstance(entry, Opaque):
            container.texts[key] = entry
        elif entry.is_refused:
            raise ClipError("skipped", f"{entry.what}: {entry.remedy}")
        else:
            container.opaque[key] = f"{entry.what}: {entry.remedy}"
    return container


def below(parent: str, entries: Entries) -> Entries:
    """The entries of a value, with its key before theirs."""
    return [(f"{parent}/{key}" if parent and key else parent or key, entry) for key, entry in entries]


def as_parameters(entries: Entries) -> Entries:
    """The arrays among the entries of a network. What cannot be read of a network is known to be no image."""
    return [(key, entry._replace(is_parameter=True)) for key, entry in entries if isinstance(entry, StoredArray)]


def sizes(stated: Any) -> tuple[int, ...]:
    """A shape, strides or offsets that a file states. Raises ValueError unless they are a few natural numbers."""
    is_short = isinstance(stated, tuple | list) and len(stated) <= MOST_AXES
    if not is_short or not all(type(size) is int and 0 <= size < 2**63 for size in stated):
        raise ValueError("an impossible shape or size")
    return tuple(stated)


def strides_of(shape: Sequence[int], itemsize: int, fortran: bool = False) -> tuple[int, ...]:
    """The strides of an array without gaps, in bytes."""
    return tuple(itemsize * math.prod(shape[:axis] if fortran else shape[axis + 1 :]) for axis in range(len(shape)))


def array_in(region: Region, shape: tuple[int, ...], dtype: np.dtype, strides: Iterable[int] | None = None) -> StoredArray:
    """The array at the start of a region, with strides in bytes. Raises ValueError if it reaches beyond the region."""
    steps = strides_of(shape, dtype.itemsize) if strides is None else tuple(strides)
    if all(shape):
        region.part(0, dtype.itemsize + sum((length - 1) * step for length, step in zip(shape, steps, strict=True)))
    return StoredArray(shape, decoded_type(dtype), partial(_mapped, region, shape, dtype, steps))


def _mapped(region: Region, shape: tuple[int, ...], dtype: np.dtype, strides: tuple[int, ...]) -> np.ndarray:
    with reporting_damage():
        if not all(shape):
            return np.empty(shape, dtype)
        return np.ndarray(shape, dtype, region.file.opened().mapped(), region.start, strides)


def numpy_entries(region: Region, shape: tuple[int, ...], dtype: np.dtype, strides: Iterable[int]) -> Entries:
    """The entry for an array of any type of NumPy but objects; none if it is neither of use nor large enough for an image."""
    array = array_in(region, shape, dtype, strides)
    if dtype.kind in "buif":
        return [("", array)]
    if dtype.kind == "U" or (dtype.kind == "S" and dtype.itemsize < FEWEST_VALUES):
        return [("", partial(_texts, array, dtype.itemsize))]
    kind = {"c": "complex numbers", "S": "long byte strings", "V": "records"}.get(dtype.kind)
    if kind and dtype.itemsize >= FEWEST_VALUES and all(shape):
        return [("", Opaque(f"an array of {kind}"))]
    return unreadable_array(kind, shape) if kind else []


def unreadable_array(kind: str, shape: tuple[int, ...]) -> Entries:
    """The entry for an array whose kind of values is not read; none if it cannot hold an image."""
    if len(shape) < 2 or math.prod(shape) < FEWEST_VALUES or ONLY_WEIGHTS.match(kind):
        return []
    return [("", Opaque(f"an array of {kind} with the shape {shape}"))]


def unread_rest(size: int) -> Entries:
    """The entry for so many bytes behind the end of what a file describes."""
    rest = Opaque(f"{size:,} further bytes behind its data", "save each array to a file of its own")
    return [("rest", rest)] if size >= FEWEST_VALUES else []


def check_text_size(size: int) -> None:
    """Raise ClipError if texts of so many bytes are too large to be loaded."""
    if size > LARGEST_MEMBER:
        raise ClipError("skipped", f"its texts unpack to {size / 1e9:.3g} GB: put the prompts into a list")


def _texts(array: StoredArray, itemsize: int) -> list[str]:
    check_text_size(math.prod(array.shape) * max(itemsize, STRING_BYTES))
    with reporting_damage():
        texts = copied(array.read()).ravel()
        if texts.dtype.kind == "S":
            return [text.decode(errors="replace") for text in texts.tolist()]
        if texts.view(np.uint32).max(initial=0) > 0x10FFFF:
            raise ValueError("a text that is no Unicode")
        return texts.tolist()
