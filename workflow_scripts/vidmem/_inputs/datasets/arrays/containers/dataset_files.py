"""The binary files in which MNIST, CIFAR-10, CIFAR-100 and STL-10 are published."""

from __future__ import annotations

import math
import struct

import numpy as np

from ...formats.cifar10 import CIFAR_SHAPE
from .entries import Entries, array_in, unread_rest
from .regions import Region
from .signatures import START_BYTES, format_of

IDX_TYPES = {0x08: "u1", 0x09: "i1", 0x0B: ">i2", 0x0C: ">i4", 0x0D: ">f4", 0x0E: ">f8"}
LABELS = {"cifar-10": {"labels": 10}, "cifar-100": {"coarse_labels": 20, "fine_labels": 100}, "stl-10": {}}
"""The bytes before the pixels of each record, named as in the version for Python, with their numbers of classes."""
STL_SHAPE = (3, 96, 96)
CHECKED_RECORDS = 64
BYTE = np.dtype(np.uint8)


def idx_header(start: bytes) -> tuple[tuple[int, ...], np.dtype, int]:
    """The shape and type of the array in an idx file, and the size of its header in bytes."""
    axes = start[3]
    return struct.unpack_from(f">{axes}I", start, 4), np.dtype(IDX_TYPES[start[2]]), 4 + 4 * axes


def idx_entries(region: Region) -> Entries:
    """The array of an idx file."""
    shape, dtype, header_bytes = idx_header(region.read(START_BYTES))
    data = region.part(header_bytes)
    return [("", array_in(data, shape, dtype)), *unread_rest(data.size - math.prod(shape) * dtype.itemsize)]


def record_entries(region: Region, dataset: str) -> Entries | None:
    """The upright images [N, 3, H, W] and the labels of a file of records; None if it only has the name of one."""
    labels = LABELS[dataset]
    shape = STL_SHAPE if dataset == "stl-10" else CIFAR_SHAPE
    record = len(labels) + math.prod(shape)
    count, rest = divmod(region.size, record)
    if rest and format_of(region.read(START_BYTES)):
        return None
    if dataset == "cifar-100" and not (count and _has_labels(region, record, list(labels.values()))):
        return None  # language models keep their tokens under the same names
    if rest:
        raise ValueError(f"a file of {dataset.upper()} that ends within a record")
    side = shape[-1]
    if dataset == "stl-10":  # it is stored column by column
        return [("", array_in(region, (count, *shape), BYTE, (record, side * side, 1, side)))]
    entries: Entries = [("data", array_in(region.part(len(labels)), (count, *shape), BYTE, (record, side * side, side, 1)))]
    entries += [(key, array_in(region.part(place), (count,), BYTE, (record,))) for place, key in enumerate(labels)]
    return entries


def _has_labels(region: Region, record: int, classes: list[int]) -> bool:
    start = region.read(CHECKED_RECORDS * record)
    return all(max(start[place::record]) < count for place, count in enumerate(classes))
