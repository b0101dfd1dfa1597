"""What a file of arrays holds, and how to copy numbers out of it without keeping the file in memory."""

from __future__ import annotations

import mmap
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

import numpy as np
from numpy.lib.array_utils import byte_bounds

from .number_types import decoded

RESIDENT_BYTES = 2**22
"""Most bytes of a file that a copy ranges over before their pages are released."""
NEIGHBOUR_BYTES = 2**21
"""With a page, Linux maps its neighbours within a block of up to this size."""


class StoredArray(NamedTuple):
    """An array whose numbers have not been read yet.

    Attributes:
        dtype: of what `copied` gives: in native byte order, and float32 for types that NumPy lacks, such as bfloat16.
        read: maps it from its file, read-only. Pass views of it to `copied`. Raises ClipError if the data is damaged.
        is_parameter: whether the file marks it as a parameter or a buffer of a network.
    """

    shape: tuple[int, ...]
    dtype: np.dtype
    read: Callable[[], np.ndarray]
    is_parameter: bool = False


@dataclass(frozen=True)
class Container:
    """The contents of a file by their keys. Nested keys are joined by '/', and a lone array has the key ''.

    Attributes:
        arrays: those of booleans, integers and real numbers.
        texts: lists of strings. A call reads one, and raises ClipError if it is damaged or too large.
        opaque: what is large enough to hold an image but cannot be given as an array, with the reason and a remedy.
    """

    arrays: dict[str, StoredArray] = field(default_factory=dict)
    texts: dict[str, Callable[[], list[str]]] = field(default_factory=dict)
    opaque: dict[str, str] = field(default_factory=dict)


def copied(view: np.ndarray) -> np.ndarray:
    """The numbers of a view of a stored array, contiguous and of the type that StoredArray states.

    The pages that were read are released, because they would count as memory of this process.
    """
    numbers = np.empty(view.shape, view.dtype.newbyteorder("="))
    owner: Any = view
    while isinstance(owner, np.ndarray):
        owner = owner.base
    if isinstance(owner, mmap.mmap) and hasattr(mmap, "MADV_DONTNEED") and view.size and memoryview(owner).readonly:
        _copy_and_release(view, numbers, owner)
    else:
        numbers[...] = view
    return decoded(numbers)


def _copy_and_release(view: np.ndarray, destination: np.ndarray, pages: mmap.mmap) -> None:
    low, high = byte_bounds(view)
    if high - low > RESIDENT_BYTES and view.size > 1:  # in Fortran order, one image is spread over the whole file
        axis = int(np.argmax([abs(stride) * (length - 1) for stride, length in zip(view.strides, view.shape)]))
        for half, target in zip(np.array_split(view, 2, axis), np.array_split(destination, 2, axis)):
            _copy_and_release(half, target, pages)
        return
    destination[...] = view
    origin, _ = byte_bounds(np.frombuffer(pages, np.uint8))
    start = max(origin, low - low % NEIGHBOUR_BYTES)
    pages.madvise(mmap.MADV_DONTNEED, start - origin, high + -high % NEIGHBOUR_BYTES - start)
