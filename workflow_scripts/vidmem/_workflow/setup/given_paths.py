"""What a path is that a command or a call gets as real data."""

from __future__ import annotations

from pathlib import Path

from ..._datasets.folders.episode_lists import is_episode_list
from ..._datasets.folders.tree import is_packed

LIST_ENDINGS = (".csv", ".tsv", ".jsonl", ".parquet", ".xlsx")


def is_list(path: Path) -> bool:
    """Whether a path is a table of files."""
    return path.suffix.lower() in LIST_ENDINGS and path.is_file() and not is_packed(path)


def is_folder(path: Path) -> bool:
    """Whether a path is a folder, or a file that holds many images or videos."""
    return path.is_dir() or (path.is_file() and is_packed(path))


def is_dataset(path: Path) -> bool:
    """Whether a path may be given as training or held-out data."""
    return is_folder(path) or is_list(path) or is_episode_list(path)
