"""The command `vidmem cache`: where the feature cache and the weights lie, how large they are, and clearing the features."""

from __future__ import annotations

import json
import os
from argparse import ArgumentParser, Namespace
from contextlib import suppress
from pathlib import Path
from typing import Any

from .._base import cache_files
from .._base.file_faults import cause_of
from ..errors import VidmemError

WAIT_S = 10.0
"""Longest wait for a run that is writing one of the files."""


def add_cache_options(parser: ArgumentParser) -> None:
    """Add the arguments of the command to its parser."""
    parser.epilog = "VIDMEM_CACHE names another folder than the default one. Weights are never deleted."
    parser.add_argument("action", nargs="?", choices=["clear"], help="delete the cached features. Runs that use them go on")
    parser.add_argument("--clear", action="store_true", help="the same as clear")
    parser.add_argument("--json", action="store_true", help="print places and sizes as JSON")


def run_cache_command(given: Namespace) -> int:
    """Show the cache, after clearing it if that is asked for. Return the exit status.

    Raises:
        VidmemError: the cache may not be read, or some of its files could not be deleted.
    """
    named = os.environ.get("VIDMEM_CACHE")
    is_off = cache_files.is_off(named)
    # What a cache left before it was turned off is still worth showing and clearing.
    folder = Path(named).expanduser().absolute() if named and not is_off else cache_files.default_folder()
    features: dict[str, Any] = {"path": str(folder), "on": not is_off}
    features["limit_bytes"] = round(cache_files.stated_limit_gb() * 1e9)
    try:
        if given.clear or given.action:
            features["cleared_bytes"] = _cleared(folder)
        features["bytes"] = cache_files.stored_bytes(folder)
        found = {"features": features, "weights": _weights(cache_files.default_folder().parent)}
    except OSError as error:
        hint = "ask its owner, or name another folder with VIDMEM_CACHE"
        raise VidmemError("a cache that can be read", cause_of(error), str(error.filename or folder), hint) from error
    print(json.dumps(found, indent=2) if given.json else _as_text(**found))
    return 0


def _cleared(folder: Path) -> int:
    """Clear a cache, and return the bytes that were freed."""
    freed, kept = cache_files.clear(folder, WAIT_S)
    for file, error in kept.items():
        got = f"{_size(freed)} deleted, but not {len(kept)} of its files: {cause_of(error)}"
        hint = "resume or end the run that holds it" if isinstance(error, BlockingIOError) else "ask its owner"
        raise VidmemError("to delete all of the cache", got, str(file), hint)
    return freed


def _weights(folder: Path) -> dict[str, Any]:
    """Place and size of the downloaded weights. A feature cache that was put into their folder does not count."""
    files = {}
    for path in sorted(folder.glob("*")):
        with suppress(FileNotFoundError):  # a download may just have been renamed
            if path.is_file() and path.suffix not in (".lock", ".sqlite", ".sqlite-journal"):
                files[path.name] = path.stat().st_size
    return {"path": str(folder), "bytes": sum(files.values()), "files": files}


def _as_text(features: dict[str, Any], weights: dict[str, Any]) -> str:
    limit = f"of at most {_size(features['limit_bytes'])}" if features["on"] else "(VIDMEM_CACHE turns the cache off)"
    lines = [
        f"Features: {features['path']}, {_size(features['bytes'])} {limit}",
        f"Weights:  {weights['path']}, {_size(weights['bytes'])}",
    ]
    if "cleared_bytes" in features:
        lines.insert(0, f"Deleted {_size(features['cleared_bytes'])} of features. The weights stay.")
    elif features["bytes"]:
        lines.append("`vidmem cache clear` deletes the features.")
    return "\n".join(lines)


def _size(size: int) -> str:
    for unit, length in (("GB", 1e9), ("MB", 1e6), ("kB", 1e3)):
        if size >= length:
            return f"{size / length:.1f} {unit}"
    return f"{size} bytes"
