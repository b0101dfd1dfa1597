"""Recognize the format of a file of arrays by its first bytes. Standard library only."""

from __future__ import annotations

import re

START_BYTES = 512
"""How much of a file shows its format."""
SIGNATURES = {
    "npy": rb"\x93NUMPY",
    "zip": rb"PK(\x03\x04|\x05\x06)",
    "compressed": rb"\x1f\x8b\x08|BZh[1-9]|\xfd7zXZ",
}


def format_of(name: str, start: bytes) -> str:
    """The format that a file's name and its first START_BYTES show; '' if there is none."""
    return next((found for found, signature in SIGNATURES.items() if re.match(signature, start, re.DOTALL)), "")


def may_be_container(name: str, start: bytes) -> bool:
    """Whether a file may hold arrays, by its name and its first START_BYTES."""
    return bool(format_of(name, start))
