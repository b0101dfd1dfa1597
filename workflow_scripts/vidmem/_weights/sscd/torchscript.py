"""Read the tensors of a file that torch has saved, without torch and without running anything that the file names.

Such a file is a ZIP archive. Its member `data.pkl` describes the modules and their tensors, and `data/<key>` has the numbers.
"""

from __future__ import annotations

import io
import math
import re
import zipfile
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

import numpy as np

from ..._base.machine.faults import raise_if_machine_fault
from ..._base.unpickling import Budget, InertUnpickler, StandIn
from ...errors import VidmemError

MOST_BYTES = 200_000_000
"""Largest unpacked size of an archive. SSCD's ResNet-50 has 99 MB."""
_DAMAGE = (zipfile.BadZipFile, zlib.error, EOFError, LookupError, TypeError, ValueError, AttributeError, RuntimeError)
"""What reading an archive or a pickle of another layout raises."""
_TENSOR = "torch._utils._rebuild_tensor_v2"
_EXPECTED = re.compile(rf"__torch__.*|collections\.OrderedDict|torch\.jit\._pickle\..*|torch\.\w+Storage|{_TENSOR}")
"""The functions and classes that a file of weights names."""


class _Tensor(NamedTuple):
    """Where the numbers of a tensor lie. Its offset and its strides count elements."""

    storage_type: str
    key: str
    offset: int
    shape: tuple[int, ...]
    strides: tuple[int, ...]


def _check_name(name: str) -> None:
    if not _EXPECTED.fullmatch(name):
        raise ValueError(f"a call of {name}")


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
            root = InertUnpickler(io.BytesIO(archive.read(f"{folder}/data.pkl")), {}, _check_name, Budget()).load()
            return {
                name: _numbers(archive.read(f"{folder}/data/{tensor.key}"), tensor)
                for name, tensor in _named_tensors(root, Budget())
                if tensor.storage_type == "torch.FloatStorage"
            }
    except _DAMAGE as error:
        raise_if_machine_fault(error, str(path))
        raise VidmemError("tensors as torch saves them", error, str(path), "name sscd_disc_mixup.torchscript.pt") from error


def _named_tensors(module: StandIn, budget: Budget, prefix: str = "") -> Iterator[tuple[str, _Tensor]]:
    """A state dictionary has its tensors as pairs, and a module as attributes."""
    for name, value in module.pairs or (module.state and module.state.pairs) or ():
        budget.spend()
        if isinstance(value, StandIn) and value.name == _TENSOR:
            storage, offset, shape, strides, *_ = value.arguments
            _, storage_type, key, *_ = storage.arguments[0]
            yield prefix + name, _Tensor(storage_type.text, key, offset, shape, strides)
        elif isinstance(value, StandIn) and isinstance(name, str):
            yield from _named_tensors(value, budget, f"{prefix}{name}.")


def _numbers(storage: bytes, tensor: _Tensor) -> np.ndarray:
    """The values of a tensor. NumPy refuses an offset and strides that reach beyond the storage."""
    if 4 * math.prod(tensor.shape) > len(storage):
        raise ValueError(f"a tensor of the shape {tensor.shape} in {len(storage)} bytes")
    return np.ndarray(tensor.shape, "<f4", storage, 4 * tensor.offset, [4 * stride for stride in tensor.strides])
