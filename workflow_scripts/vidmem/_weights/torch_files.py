"""Read a file of torch.save without running its code. Source: the module torch.serialization.

From version 2.16, torch reads its format before 1.6 only with code allowed. So we parse that format, with every version of
torch. It has five pickles: a magic number, a version, facts of the system, the content, and the keys of the storages. The
storages follow, each after the count of its numbers. Sparse, quantized and other rare tensors are left to torch.
"""

from __future__ import annotations

import struct
import zipfile
from collections import Counter, OrderedDict
from collections.abc import Sequence
from pathlib import Path
from pickle import UnpicklingError  # only the error class is imported: this module unpickles nothing
from typing import Any, BinaryIO

import torch

from .._base.machine.faults import suppress_file_faults
from .._base.pickle_parser import PERSISTENT, TORCH_MAGIC, Call, LongString, Name, Parser

_LEGACY_START = (TORCH_MAGIC, 1001)
"""The magic number and the version of the old format."""
_DAMAGE = (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError)
"""What parsing raises on a file that is cut off or garbled."""


def _tensor(storage: torch.Tensor, offset: int, shape: tuple, strides: tuple, grad: bool = False, *rest: object) -> Any:
    """as_strided refuses a view that reaches beyond the storage."""
    if any(rest[1:]):  # the hooks come first
        raise UnpicklingError("Unsupported tensor: its sign is stored apart from its numbers")
    return storage.as_strided(shape, strides, storage.storage_offset() + offset).detach().requires_grad_(grad)


def _parameter(values: torch.Tensor, grad: bool, *_: object) -> torch.Tensor:
    return torch.nn.Parameter(values, grad)


_STORAGES = {
    "Double": torch.float64, "Float": torch.float32, "Half": torch.float16, "BFloat16": torch.bfloat16, "Bool": torch.bool,
    "Long": torch.int64, "Int": torch.int32, "Short": torch.int16, "Char": torch.int8, "Byte": torch.uint8,
    "ComplexFloat": torch.complex64, "ComplexDouble": torch.complex128,
}  # fmt: skip
_MEANINGS: dict[str, Any] = {
    **{f"{module}.{name}Storage": dtype for name, dtype in _STORAGES.items() for module in ("torch", "torch.cuda")},
    **{str(dtype): dtype for dtype in _STORAGES.values()},
    **{f"{kind.__module__}.{kind.__name__}": kind for kind in (OrderedDict, Counter, set, complex, torch.Size, torch.device)},
    "torch._utils._rebuild_tensor": _tensor,
    "torch._utils._rebuild_tensor_v2": _tensor,
    "torch._utils._rebuild_parameter": _parameter,
    "torch._utils._rebuild_parameter_with_state": _parameter,
    "torch._tensor._rebuild_from_type_v2": lambda make, _, arguments, attributes: make(*arguments),
    "torch.Tensor": None,  # only as the type in the call above
    "_codecs.encode": lambda text, _: text.encode("latin-1"),
    "builtins.bytes": lambda: b"",
    "builtins.bytearray": lambda *parts: bytearray().join(parts),
}
"""All that a file of the old format may name -> what we take for it."""


def read_saved(path: Path, stand_ins: Sequence[tuple[type, str]] = (), mmap: bool = False) -> object:
    """The tensors and plain values in a file of either format of torch.save, on the CPU.

    Args:
        stand_ins: harmless classes of ours, each with the name of a class that it replaces in the file.
        mmap: whether to map the numbers instead of reading them, if the format allows it.

    Raises:
        UnpicklingError: the file names code, or other objects.
        RuntimeError: it is damaged, or has another format.
        MachineError: there is too little memory for a rare tensor.
    """
    with open(path, "rb") as file:
        if file.read(2) == b"PK":
            return _read_by_torch(path, stand_ins, mmap and zipfile.is_zipfile(path))
        try:
            return _LegacyFile(file, _MEANINGS | {name: kind for kind, name in stand_ins}).content()
        except _DAMAGE as error:
            raise RuntimeError(f"no whole file of torch.save: {error}") from error
        except UnpicklingError:
            # If torch refuses the file, too, our error names the object at fault.
            with suppress_file_faults(UnpicklingError, RuntimeError, EOFError, struct.error, *_DAMAGE):
                return _read_by_torch(path, stand_ins, mmap=False)
            raise


def _read_by_torch(path: Path, stand_ins: Sequence[tuple[type, str]], mmap: bool) -> object:
    with torch.serialization.safe_globals(list(stand_ins)):
        return torch.load(path, map_location="cpu", weights_only=True, mmap=mmap)


class _LegacyFile:
    """Makes the objects of a file in the format before torch 1.6. It calls nothing but the values of `meanings`."""

    def __init__(self, file: BinaryIO, meanings: dict[str, Any]) -> None:
        self._file = file
        self._meanings = meanings
        self._storages: dict[str, torch.Tensor] = {}
        self._made: dict[int, tuple[Any, Any]] = {}  # it keeps each parsed value, so that no other gets its id

    def content(self) -> object:
        size = self._file.seek(0, 2)
        self._file.seek(0)
        parser = Parser(self._file, self._meaning)
        if any(parser.parse() != number for number in _LEGACY_START):
            raise ValueError("it starts as another format")
        _system, content, keys = (parser.parse() for _ in range(3))
        stated = {self._value(one[2]): (self._value(one[1]), one[4]) for one in parser.persistent_ids}
        for key in self._value(keys):
            dtype, count = stated[key]
            if int.from_bytes(self._file.read(8), "little") != count or count * dtype.itemsize > size - self._file.tell():
                raise ValueError("a storage that is cut off, or has another size than stated")
            self._storages[key] = torch.empty(count, dtype=dtype, device="cpu")
            self._file.readinto(self._storages[key].view(torch.uint8).numpy())  # type: ignore[attr-defined]
        return self._value(content)

    def _meaning(self, name: str) -> Any:
        name = name.replace("__builtin__.", "builtins.")
        if name not in self._meanings:
            raise UnpicklingError(f"Unsupported global: GLOBAL {name}")  # as torch words it
        return self._meanings[name]

    def _value(self, parsed: Any) -> Any:
        """The object for a parsed value. It is made once, however often the file refers to it."""
        if id(parsed) not in self._made:
            self._made[id(parsed)] = (parsed, self._build(parsed))
        return self._made[id(parsed)][1]

    def _build(self, parsed: Any) -> Any:
        match parsed:
            case list() | tuple():
                return type(parsed)(map(self._value, parsed))
            case bytes():  # a text of Python 2
                return parsed.decode(errors="replace")
            case LongString():
                place = self._file.tell()
                self._file.seek(parsed.start)
                text = self._file.read(parsed.size).decode(parsed.codec or "utf-8", "replace")
                self._file.seek(place)
                return text
            case Name():
                return self._meaning(parsed.text)
            case Call() if parsed.name == PERSISTENT:
                _, _, key, _, count, view = self._value(parsed.arguments[0])
                start, count = view[1:] if view else (0, count)  # before torch 1.0, a storage could be a part of another
                return self._storages[key].narrow(0, start, count)
            case Call():
                made = {} if parsed.name == "dict" else self._meaning(parsed.name)(*self._value(parsed.arguments))
                for key, value in parsed.pairs or ():
                    made[self._value(key)] = self._value(value)
                if isinstance(made, OrderedDict) and parsed.state:  # the versions of the layers, for load_state_dict
                    vars(made).update(self._value(parsed.state))
                return made
        return parsed
