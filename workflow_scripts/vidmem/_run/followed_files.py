"""The outputs that `--follow` has written. Snakemake's records do not describe them, so the workflow makes them again.

This module uses the standard library only, until it writes.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from .._base.json_objects import read_object
from .paths import FOLLOWED


def note_followed(root: Path, files: Iterable[Path]) -> None:
    """Note that `--follow` has written some files of a run, each with its modification time in nanoseconds."""
    from .._base.store import save_json

    dates = {file.relative_to(root).as_posix(): file.stat().st_mtime_ns for file in files if file.is_file()}
    save_json(FOLLOWED.below(root), read_object(FOLLOWED.below(root)) | dates)


def followed_files(root: Path) -> list[str]:
    """Paths of the noted files that no job has made again since."""
    dates = {root / name: date for name, date in read_object(FOLLOWED.below(root)).items()}
    return [file.as_posix() for file, date in dates.items() if file.is_file() and file.stat().st_mtime_ns == date]
