"""How NumPy and torch describe an array in a pickle. Sources: ndarray.__reduce_ex__, and the module torch._utils.

An array stays a stand-in, which is read here. NumPy's own constructors would allocate whatever shape a file states.
"""

from __future__ import annotations

import math
import re
from typing import Any, NamedTuple

import numpy as np

from ....._base.unpickling import Budget, LongString, StandIn
from .entries import FEWEST_VALUES, Entries, Opaque, array_in, numpy_entries, sizes, strides_of, unreadable_array
from .number_types import dtype_of
from .pickled_strings import region_of, word
from .regions import Region

STORAGE_TYPES = {
    "Double": ("float64", 8),
    "Float": ("float32", 4),
    "Half": ("float16", 2),
    "BFloat16": ("bfloat16", 2),
    "Long": ("int64", 8),
    "Int": ("int32", 4),
    "Short": ("int16", 2),
    "Char": ("int8", 1),
    "Byte": ("uint8", 1),
    "Bool": ("bool", 1),
    "ComplexFloat": ("complex64", 8),
    "ComplexDouble": ("complex128", 16),
    "QInt32": ("qint32", 4),
}
"""Class of a storage -> its type of numbers, and their size in bytes. Those of the other classes have one byte."""


class Storage(NamedTuple):
    """The numbers of which tensors are views, with torch's name of their type, and '<' or '>'."""

    region: Region
    type_name: str
    byte_order: str


class NumpyArray(NamedTuple):
    """A pickled array of NumPy.

    Attributes:
        dtype: None for a type of another library.
        data: a string, or a list of Python objects.
        axes: how it is transposed after reading; () if it is not.
    """

    shape: tuple[int, ...]
    dtype: np.dtype | None
    fortran: bool
    data: Any
    axes: tuple[int, ...] = ()

    def entries(self, pickle: Region) -> Entries:
        """Its entry, if its data is a string."""
        if self.dtype is None:
            return unreadable_array("an unknown type", self.shape)
        region = region_of(self.data, pickle, math.prod(self.shape) * self.dtype.itemsize)
        strides = strides_of(self.shape, self.dtype.itemsize, self.fortran)
        axes = self.axes or range(len(self.shape))
        if sorted(axes) != list(range(len(self.shape))):
            raise ValueError("an impossible order of axes")
        return numpy_entries(region, tuple(self.shape[axis] for axis in axes), self.dtype, [strides[axis] for axis in axes])


def numpy_array(call: StandIn) -> NumpyArray | None:
    """The array that a call makes; None if it makes something else. JAX and dill wrap the state of NumPy's arrays."""
    if call.name.endswith("core.numeric._frombuffer"):
        data, dtype, shape, order, *axes = call.arguments
        return NumpyArray(sizes(shape), _dtype(dtype), order == "F", data, sizes(axes[0]) if order == "K" else ())
    if call.name.endswith(("core.multiarray._reconstruct", "ma.core._mareconstruct")):
        state = call.state
    elif call.name in ("jax._src.array._reconstruct_array", "dill._dill._create_array"):
        state = call.arguments[2]
    else:
        return None
    if not isinstance(state, tuple) or len(state) < 5:  # a subclass may have any state
        return None
    _, shape, dtype, fortran, data = state[:5]
    return NumpyArray(sizes(shape), _dtype(dtype), bool(fortran), data)


def numpy_scalar(pickle: Region, budget: Budget, stated_type: StandIn, data: Any = b"") -> Any:
    """Replaces NumPy's function for scalars. It gives a number or a text, and a stand-in for any other type."""
    dtype = _dtype(stated_type)
    if dtype is not None and dtype.kind in "buif" and isinstance(data, bytes):
        return np.frombuffer(data, dtype).item()
    if dtype is not None and dtype.kind == "U":
        budget.spend((data.size if isinstance(data, LongString) else len(data)) // 64)  # many scalars may share their data
        codec = "utf-32-be" if dtype.str[0] == ">" else "utf-32-le"
        return region_of(data, pickle).read(min(dtype.itemsize, 2**14)).decode(codec, "replace")
    return StandIn("numpy.generic", (stated_type, data))


def _dtype(call: StandIn) -> np.dtype | None:
    code = word(call.arguments[0]) if call.name == "numpy.dtype" else ""
    if not re.fullmatch(r"[buifcmMSUV]\d{1,9}", code):
        return None
    return np.dtype((">" if word(call.state[1]) == ">" else "<") + code)


def storage_type(persistent_id: tuple) -> tuple[str, int]:
    """Torch's name for the type of a storage's numbers, and their size in bytes."""
    name = persistent_id[1].text.rpartition(".")[2].removesuffix("Storage")
    return STORAGE_TYPES.get(name, (name.lower(), 1))


def tensor_entries(call: StandIn, storage: Storage) -> Entries:
    """The entry for a call of _rebuild_tensor or of its later versions. Its offset and strides count elements."""
    (offset,) = sizes(call.arguments[1:2])
    shape = sizes(call.arguments[2])
    name = call.arguments[6].text.removeprefix("torch.") if call.name.endswith("_v3") else storage.type_name
    dtype = dtype_of(name, storage.byte_order)
    if dtype is None:
        return unreadable_array(name, shape)
    flags = call.arguments[-1]
    if isinstance(flags, StandIn) and any(key == "neg" for key, _ in (flags.pairs or [])[:2]):
        return unreadable_array("negated numbers", shape)
    count = math.prod(shape)
    strides = [stride * dtype.itemsize for stride in sizes(call.arguments[3])]
    array = array_in(storage.region.part(offset * dtype.itemsize if count else 0), shape, dtype, strides)
    spanned = 1 + sum((length - 1) * stride for length, stride in zip(shape, call.arguments[3]))
    if count > spanned and count >= FEWEST_VALUES:
        what = f"a tensor that claims {count:,} numbers, but repeats {spanned:,}"
        return [("", Opaque(what, "call .contiguous() on it before saving", is_refused=True))]
    return [("", array)]
