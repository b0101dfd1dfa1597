"""Versions of the installed libraries that compute features, under whatever names they were installed."""

from __future__ import annotations

import re
import sys
from contextlib import suppress
from pathlib import Path

DISTRIBUTIONS = {
    "av": "av",
    "cv2": "opencv",
    "numpy": "numpy",
    "onnxruntime": "onnxruntime",
    "PIL": "pillow",
    "pillow_heif": "pillow_heif",
    "scipy": "scipy",
    "torch": "torch",
}
"""Module whose version may change a feature -> how the names of its distributions begin, such as that of onnxruntime-gpu."""
USUAL_NAME = re.compile(rf"({'|'.join(DISTRIBUTIONS.values())})[-_]", re.IGNORECASE)


def library_versions() -> list[str]:
    """Name and version of every installed distribution that provides one of the modules in DISTRIBUTIONS.

    The name of a distribution's folder has both. importlib.metadata would parse the files of all of them, in every job.
    """
    found = set()
    for folder in map(Path, sys.path):
        with suppress(OSError):
            records = [*folder.glob("*.dist-info"), *folder.glob("*.egg-info")]
            found |= {record.stem for record in records if USUAL_NAME.match(record.name) or _provides_module(record)}
    return sorted(found)


def _provides_module(record: Path) -> bool:
    """Whether a distribution lists one of the modules, as its own or among its files."""
    with suppress(OSError):
        return not DISTRIBUTIONS.keys().isdisjoint((record / "top_level.txt").read_text("utf-8", "replace").split())
    with suppress(OSError):
        files = b"\n" + (record / "RECORD").read_bytes()
        return any(f"\n{module}/__init__.py".encode() in files for module in DISTRIBUTIONS)
    return False
