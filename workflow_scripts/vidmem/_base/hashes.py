"""SHA-256 hashes of files and of frames. The hashes of texts are in identity.py."""

from __future__ import annotations

import hashlib
from pathlib import Path

import numpy as np

from ..errors import VidmemError


def hash_file(path: Path | str) -> str:
    """SHA-256 of a file, as hexadecimal digits."""
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def hash_frames(frames: np.ndarray) -> str:
    """First sixteen hexadecimal digits of the SHA-256 of a clip's shape and pixels; '' for a clip without frames."""
    if not len(frames):
        return ""
    digest = hashlib.sha256(str(frames.shape).encode())
    digest.update(np.ascontiguousarray(frames).tobytes())
    return digest.hexdigest()[:16]


def check_hash(path: Path, expected: str) -> str:
    """Check that the SHA-256 of a file begins with the expected hexadecimal digits, and return all its digits."""
    found = hash_file(path)
    if not found.startswith(expected):
        raise VidmemError(f"SHA-256 {expected}", found, str(path), "another version, or a damaged download: delete it")
    return found
