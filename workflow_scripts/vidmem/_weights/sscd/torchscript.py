"""Read the tensors of a file that torch has saved, without torch and without running anything that the file names.

Such a file is a ZIP archive. Its member `data.pkl` describes the modules and their tensors, and `data/<key>` has the numbers.
Loading a pickle would call any function that it names. So it is only parsed here, and no name in it is ever imported.
"""

from __future__ import annotations

import math
import zipfile
import zlib
from collections.abc import Iterator
from pathlib import Path
from pickletools import genops
from typing import Any, NamedTuple

import numpy as np

from ...errors import VidmemError

MOST_BYTES = 200_000_000
"""Largest unpacked size of an archive. SSCD's ResNet-50 has 99 MB."""
_DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, LookupError, TypeError, ValueError, AttributeError, RuntimeError)
"""What reading an archive or a pickle of another layout raises."""


class _Tensor(NamedTuple):
    """Where the numbers of a tensor lie. Its offset and its strides count elements."""

    storage_type: str
    key: str
    offset: int
    shape: tuple[int, ...]
    strides: tuple[int, ...]


def _built(name: str, arguments: tuple) -> Any:
    """What stands for the result of a call in the pickle. Modules and state dictionaries become plain dictionaries."""
    if name.startswith("__torch__") or name == "collections OrderedDict":
        return {}
    if name == "torch._utils _rebuild_tensor_v2":
        (_, storage_type, key, *_), offset, shape, strides, *_ = arguments
        return _Tensor(storage_type, key, offset, shape, strides)
    if name.startswith("torch.jit._pickle "):  # these only state the type of a list's elements
        return arguments[0]
    raise ValueError(f"a call of {name}")


def _parse(description: bytes) -> Any:
    """The plain values that a pickle of protocol 2 describes. Its instructions work on a stack; see the module pickletools."""
    stack: list[Any] = []
    marks: list[int] = []
    memo: dict[Any, Any] = {}

    def take(start: int) -> tuple:
        taken = tuple(stack[start:])
        del stack[start:]
        return taken

    for instruction, argument, _ in genops(description):
        match instruction.name:
            case "BININT" | "BININT1" | "BININT2" | "LONG1" | "BINFLOAT" | "BINUNICODE" | "GLOBAL":
                stack.append(argument)  # a function or a class is only its name
            case "NONE" | "NEWTRUE" | "NEWFALSE":
                stack.append(None)
            case "EMPTY_DICT":
                stack.append({})
            case "EMPTY_LIST" | "EMPTY_TUPLE":
                stack.append(())
            case "MARK":
                marks.append(len(stack))
            case "TUPLE":
                stack.append(take(marks.pop()))
            case "TUPLE1" | "TUPLE2" | "TUPLE3":
                stack.append(take(-int(instruction.name[-1])))
            case "APPEND" | "APPENDS":  # no list holds weights
                take(-1 if instruction.name == "APPEND" else marks.pop())
            case "SETITEM" | "SETITEMS":
                items = take(-2 if instruction.name == "SETITEM" else marks.pop())
                stack[-1].update(zip(items[::2], items[1::2]))
            case "BUILD":
                attributes = stack.pop()
                stack[-1].update(attributes)
            case "REDUCE" | "NEWOBJ":
                stack.append(_built(*take(-2)))
            case "BINPUT" | "LONG_BINPUT":
                memo[argument] = stack[-1]
            case "BINGET" | "LONG_BINGET":
                stack.append(memo[argument])
            case "PROTO" | "BINPERSID" | "STOP":  # a storage stays the tuple that refers to it
                pass
            case other:
                raise ValueError(f"the instruction {other}")
    return stack.pop()


def read_tensors(path: Path) -> dict[str, np.ndarray]:
    """The float32 tensors of a TorchScript file or a state dictionary, by their dotted names, in the order of the file.

    Raises:
        VidmemError: the file is damaged, too large, or holds anything but modules, tensors and plain values.
    """
    try:
        with zipfile.ZipFile(path) as archive:
            if sum(member.file_size for member in archive.infolist()) > MOST_BYTES:
                raise ValueError(f"more than {MOST_BYTES // 10**6} MB")
            folder = archive.namelist()[0].partition("/")[0]
            root = _parse(archive.read(f"{folder}/data.pkl"))
            return {
                name: _numbers(archive.read(f"{folder}/data/{tensor.key}"), tensor)
                for name, tensor in _named_tensors(root)
                if tensor.storage_type == "torch FloatStorage"
            }
    except _DAMAGE as error:
        raise VidmemError("tensors as torch saves them", error, str(path), "name sscd_disc_mixup.torchscript.pt") from error


def _named_tensors(module: dict, prefix: str = "") -> Iterator[tuple[str, _Tensor]]:
    for name, value in module.items():
        if isinstance(value, _Tensor):
            yield f"{prefix}{name}", value
        elif isinstance(value, dict):
            yield from _named_tensors(value, f"{prefix}{name}.")


def _numbers(storage: bytes, tensor: _Tensor) -> np.ndarray:
    """The values of a tensor. NumPy refuses an offset and strides that reach beyond the storage."""
    if 4 * math.prod(tensor.shape) > len(storage):
        raise ValueError(f"a tensor of the shape {tensor.shape} in {len(storage)} bytes")
    return np.ndarray(tensor.shape, "<f4", storage, 4 * tensor.offset, [4 * stride for stride in tensor.strides])
