"""The types of numbers in tensors. One that NumPy lacks is mapped as a record of one integer, which bears the type's name."""

from __future__ import annotations

import re
from functools import cache

import numpy as np

FLOAT8 = {
    "float8_e4m3fn": (3, 7, [0x7F, 0xFF]),
    "float8_e4m3fnuz": (3, 8, [0x80]),
    "float8_e5m2": (2, 15, [*range(0x7C, 0x80), *range(0xFC, 0x100)]),
    "float8_e5m2fnuz": (2, 16, [0x80]),
}
"""Name -> bits of the mantissa, bias of the exponent, and the bytes that are no finite number."""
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
    """An array of a type that NumPy lacks as float32, and any other as it is."""
    if not numbers.dtype.names:
        return numbers
    (name,) = numbers.dtype.names
    if name in FLOAT8:
        return _float8_values(name)[numbers[name]]
    return (numbers[name].astype(np.uint32) << 16).view(np.float32)  # bfloat16 is the upper half of a float32


@cache
def _float8_values(name: str) -> np.ndarray:
    bits, bias, not_finite = FLOAT8[name]
    exponent, mantissa = np.divmod(np.arange(128), 2**bits)
    positive = ((exponent > 0) + mantissa / 2**bits) * 2.0 ** (np.maximum(exponent, 1) - bias)
    values = np.concatenate([positive, -positive]).astype(np.float32)
    values[not_finite] = np.nan
    return values
