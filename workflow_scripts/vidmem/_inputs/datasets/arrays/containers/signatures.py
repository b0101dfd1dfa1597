"""Recognize the format of a file of arrays by its first bytes. Standard library only."""

from __future__ import annotations

import pickletools
import re
import zlib
from contextlib import suppress
from pathlib import PurePath

START_BYTES = 512
"""How much of a file shows its format."""
SIGNATURES = {
    "npy": rb"\x93NUMPY",
    "zip": rb"PK(\x03\x04|\x05\x06)",
    "safetensors": rb'.{4}\0{4}\{\s*["}]',  # its first bytes are a length, which may look like the signatures below
    "compressed": rb"\x1f\x8b\x08|BZh[1-9]|\xfd7zXZ",
    "pickle": rb"\x80[\x02-\x05]",
    "idx": rb"\0\0[\x08\x09\x0b-\x0e][\x01-\x05]",
}
DATASET_FILES = {
    "cifar-10": r"(data_batch_\d+|test_batch)\.bin",
    "cifar-100": r"(train|test)\.bin",
    "stl-10": r".*_X\.bin",
}
"""The names of the files that have no signature."""


def may_be_container(name: str, start: bytes) -> bool:
    """Whether a file may hold arrays, by its name and its first START_BYTES. Any zip and any compressed file may.

    >>> may_be_container("data_batch_1", b"\\x80\\x02}q\\x01("), may_be_container("classes", b"cat\\ndog\\n")
    (True, False)
    """
    return bool(format_of(start) or dataset_of(name))


def dataset_of(name: str) -> str:
    """The key of DATASET_FILES that a file's name or path fits; '' if there is none."""
    return next((dataset for dataset, names in DATASET_FILES.items() if re.fullmatch(names, PurePath(name).name)), "")


def format_of(start: bytes) -> str:
    """The format that a file's first START_BYTES show: a key of SIGNATURES, 'joblib', or ''."""
    for found, signature in SIGNATURES.items():
        if re.match(signature, start, re.DOTALL):
            return found
    if start.startswith(b"x"):
        with suppress(zlib.error):
            if re.match(SIGNATURES["pickle"], zlib.decompressobj().decompress(start, 2)):
                return "joblib"
    return "pickle" if _is_early_pickle(start) else ""


def _is_early_pickle(start: bytes) -> bool:
    """The protocols 0 and 1 have no signature. But they soon give their first object the number 0 or 1, which no text does."""
    if start.startswith((b"(", b"]", b"}", b"c")):
        with suppress(ValueError):
            for instruction, argument, _ in pickletools.genops(start):
                if instruction.name in ("PUT", "BINPUT"):
                    return argument in (0, 1)
    return False
