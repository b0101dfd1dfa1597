"""The types of numbers in tensors. One that NumPy lacks is mapped as a record of one integer, which bears the type's name."""

from __future__ import annotations

import re

import numpy as np

FLOAT8 = ("float8_e4m3fn", "float8_e4m3fnuz", "float8_e5m2", "float8_e5m2fnuz")
ONLY_WEIGHTS = re.compile(r"float(4|6|8_e8m0)")
"""Types that have too few levels for pixels. Quantized networks use them for their weights and scales."""


def dtype_of(name: str, byte_order: str = "<") -> np.dtype | None:
    """How to map the type that torch calls so; None if it is no type of real numbers that is known here."""
    if name == "bfloat16" or name in FLOAT8:
        return np.dtype([(name, "u1" if name in FLOAT8 else f"{byte_order}u2")])
    if not re.fullmatch(r"bool|u?int8|(u?int|float)(16|32|64)", name):
        return None
    return np.dtype(byte_order + np.dtype(name).char)


def decoded_type(dtype: np.dtype) -> np.dtype:
    """The type of the numbers that a mapped type stands for."""
    return np.dtype(np.float32 if dtype.names else dtype.type)


def decoded(numbers: np.ndarray) -> np.ndarray:
    """An array of a type that NumPy lacks as float32, and any other as it is. Its byte order must be the native one."""
    if not numbers.dtype.names:
        return numbers
    import ml_dtypes

    (name,) = numbers.dtype.names
    return numbers[name].view(getattr(ml_dtypes, name)).astype(np.float32)
