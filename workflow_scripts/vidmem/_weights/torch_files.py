"""Read a file of torch.save without running its code. Source: the module torch.serialization.

From version 2.16, torch reads its format before 1.6 only with code allowed. So we read that format, with every version of
torch. It has five pickles: a magic number, a version, facts of the system, the content, and the keys of the storages. The
storages follow, each after the count of its numbers. Sparse, quantized and other rare tensors are left to torch.
"""

from __future__ import annotations

import struct
import zipfile
from collections import Counter, OrderedDict
from collections.abc import Sequence
from pathlib import Path
from pickle import UnpicklingError
from typing import Any, BinaryIO

import torch

from .._base.machine.faults import suppress_file_faults
from .._base.unpickling import PERSISTENT, TORCH_MAGIC, Budget, InertUnpickler, LongString, Name, StandIn

_LEGACY_START = (TORCH_MAGIC, 1001)
"""The magic number and the version of the old format."""
_DAMAGE = (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError)
"""What loading raises on a file that is cut off or garbled."""


class _Unsupported(ValueError):
    """A file of the old format has an object that is not made here."""


def _tensor(storage: torch.Tensor, offset: int, shape: tuple, strides: tuple, grad: bool = False, *rest: object) -> Any:
    """as_strided refuses a view that reaches beyond the storage."""
    if any(rest[1:]):  # the hooks come first
        raise _Unsupported("Unsupported tensor: its sign is stored apart from its numbers")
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
        except _Unsupported as error:
            # If torch refuses the file, too, our error names the object at fault.
            with suppress_file_faults(UnpicklingError, RuntimeError, EOFError, struct.error, *_DAMAGE):
                return _read_by_torch(path, stand_ins, mmap=False)
            raise UnpicklingError(str(error)) from None
        except _DAMAGE as error:
            raise RuntimeError(f"no whole file of torch.save: {error}") from error


def _read_by_torch(path: Path, stand_ins: Sequence[tuple[type, str]], mmap: bool) -> object:
    with torch.serialization.safe_globals(list(stand_ins)):
        return torch.load(path, map_location="cpu", weights_only=True, mmap=mmap)


class _LegacyFile:
    """Makes the objects of a file in the format before torch 1.6. It calls nothing but the values of `meanings`."""

    def __init__(self, file: BinaryIO, meanings: dict[str, Any]) -> None:
        self._file = file
        self._meanings = meanings
        self._storages: dict[str, torch.Tensor] = {}
        self._made: dict[int, tuple[Any, Any]] = {}  # it keeps each loaded value, so that no other gets its id

    def content(self) -> object:
        size = self._file.seek(0, 2)
        self._file.seek(0)
        unpickler = InertUnpickler(self._file, {}, self._meaning, Budget())
        if any(unpickler.load() != number for number in _LEGACY_START):
            raise ValueError("it starts as another format")
        _system, content, keys = (unpickler.load() for _ in range(3))
        stated = {self._value(one[2]): (self._value(one[1]), one[4]) for one in unpickler.persistent_ids}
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
            raise _Unsupported(f"Unsupported global: GLOBAL {name}")  # as torch words it
        return self._meanings[name]

    def _value(self, loaded: Any) -> Any:
        """The object for a loaded value. It is made once, however often the file refers to it."""
        if id(loaded) not in self._made:
            self._made[id(loaded)] = (loaded, self._build(loaded))
        return self._made[id(loaded)][1]

    def _build(self, loaded: Any) -> Any:
        match loaded:
            case list() | tuple():
                return type(loaded)(map(self._value, loaded))
            case bytes():  # a text of Python 2
                return loaded.decode(errors="replace")
            case LongString():
                place = self._file.tell()
                self._file.seek(loaded.start)
                text = self._file.read(loaded.size).decode(loaded.codec or "utf-8", "replace")
                self._file.seek(place)
                return text
            case Name():
                return self._meaning(loaded.text)
            case StandIn() if loaded.name == PERSISTENT:
                _, _, key, _, count, view = self._value(loaded.arguments[0])
                start, count = view[1:] if view else (0, count)  # before torch 1.0, a storage could be a part of another
                return self._storages[key].narrow(0, start, count)
            case StandIn():
                made = {} if loaded.name == "dict" else self._meaning(loaded.name)(*self._value(loaded.arguments))
                for key, value in loaded.pairs or ():
                    made[self._value(key)] = self._value(value)
                if isinstance(made, OrderedDict) and loaded.state:  # the versions of the layers, for load_state_dict
                    vars(made).update(self._value(loaded.state))
                return made
        return loaded
