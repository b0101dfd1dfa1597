"""Write arrays and tensors to the temporary files from which a call reads them."""

from __future__ import annotations

import math
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import numpy as np
from numpy.lib import format as npy

from .._base.machine.faults import DISK, raise_if_machine_fault
from .._base.store import NO_ROOM
from .python_objects import is_array, pixels_in

BLOCK_VALUES = 2**20
"""Most values that are converted at once, unless one plane has more."""


@contextmanager
def needing_room() -> Iterator[None]:
    """Raise MachineError, which says what to do, if a block or a function finds no room for its temporary files."""
    try:
        yield
    except OSError as error:
        raise_if_machine_fault(error, "the temporary copy of the arguments", DISK if error.errno in NO_ROOM else None)
        raise


def save_array(value: Any, path: Path, shape: tuple[int, ...]) -> None:
    """Write an array, a tensor or a data set of HDF5 as a .npy, block by block. `shape` may add or drop axes of length 1.

    np.save would need a whole copy of a tensor, and its error does not say that the disk is full.
    """
    from .._inputs.datasets.arrays.containers.stored import copied

    header = {"descr": npy.dtype_to_descr(dtype_of(value)), "fortran_order": False, "shape": tuple(map(int, shape))}
    with open(path, "wb") as file:
        npy.write_array_header_1_0(file, header)
        for block in _blocks(value):
            file.write(copied(pixels_in(block)).data)


def dtype_of(value: Any) -> np.dtype:
    """The type in which the numbers of an array or a tensor are written."""
    return pixels_in(value[:0] if is_array(value) else value).dtype.newbyteorder("=")


def _blocks(value: Any) -> Iterator[Any]:
    step = BLOCK_VALUES // max(1, math.prod(value.shape[1:]))
    for first in range(0, value.shape[0], max(1, step)):
        if not step and value.ndim > 2:
            yield from _blocks(value[first])
        else:
            yield value[first : first + max(1, step)]
