"""Converted files whose official checkpoint is gone. This module imports neither torch nor diffusers."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.hashes import hash_file
from .._base.json_objects import read_object
from .._base.store import save_json
from ..errors import VidmemError
from .fingerprint import base_fingerprint

RECORD = "conversion.json"
"""File that a conversion writes last."""


def kept_record(checkpoint: Mapping[str, Any], folder: Path) -> dict | None:
    """What a conversion says about itself, if its files stand in for a checkpoint that is gone; else None.

    Args:
        checkpoint: section `checkpoint` of the configuration.
        folder: folder of the converted files.
    """
    record = read_object(folder / RECORD)
    if Path(checkpoint["file"]).is_file() or any(record.get(key) != checkpoint[key] for key in ("layout", "sha256")):
        return None
    base = Path(checkpoint["base"] or "none")
    same = not base.is_dir() or base_fingerprint(base) == record["base"]
    return record if same and all((folder / name).is_file() for name in record["files"]) else None


def renew_conversion(record: dict, folder: Path) -> None:
    """Check that converted files are as they were written, and write their record again.

    Args:
        record: content of conversion.json.
        folder: folder of the converted files.

    Raises:
        VidmemError: a file has changed since the conversion.
    """
    for name in record["files"]:
        if hash_file(folder / name) != record["files"][name]:
            hint = f"put {record['file']} back, and convert it again"
            raise VidmemError("a converted file as it was written", "another hash", str(folder / name), hint)
    save_json(folder / RECORD, record)
