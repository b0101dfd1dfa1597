"""What a path is that a command or a call gets as real data."""

from __future__ import annotations

import glob
import os
from pathlib import Path

from ..._base.text import on_one_line
from ...errors import VidmemError
from ..datasets.items.places import ARRAY, array_name, parse_part
from ..listing.folders.caption_lists import PATH_LISTS
from ..listing.folders.episode_lists import is_episode_list
from ..listing.folders.tree import is_packed, matcher
from ..listing.folders.unread_files import remedy_of
from ..listing.own_layouts import list_folder
from ..listing.trainers.name_parts import FOOTAGE_SUFFIXES

LIST_ENDINGS = (".csv", ".tsv", ".jsonl", ".ndjson", ".parquet", ".xlsx")


def is_list(path: Path) -> bool:
    """Whether a path is a table of files."""
    if path.suffix.lower() == ".json":
        return path.is_file() and not is_episode_list(path)
    return path.suffix.lower() in LIST_ENDINGS and path.is_file() and not is_packed(path)


def is_folder(path: Path) -> bool:
    """Whether a path is a folder, or a file that holds many images or videos."""
    return path.is_dir() or (path.is_file() and is_packed(path))


def is_dataset(path: Path) -> bool:
    """Whether a path may be given as training or held-out data."""
    return is_folder(path) or is_list(path) or is_episode_list(path)


def is_footage(path: Path) -> bool:
    """Whether a path is a single image or video."""
    return path.suffix.lower() in FOOTAGE_SUFFIXES and os.path.isfile(path)


def may_hold_items(path: Path) -> bool:
    """Whether a file has images or videos, be it in a format that is not read."""
    return is_footage(path) or is_folder(path) or bool(remedy_of(path.name) or file_around(path))


def file_around(path: Path) -> Path | None:
    """The file of arrays or the archive into which a path such as mnist.npz/x_test leads; None for any other path."""
    return next((file for file in path.parents if os.path.isfile(file) and is_packed(file)), None)


def part_of_file(path: Path, file: Path) -> str:
    """The pattern of the key `only` for a path and its file_around. Raises VidmemError if the file has no such part."""
    source = {"name": "", "kind": "folder", "path": str(file), "split": "member", "captions": "none", "include": [file.name]}
    parts = set()
    for item in list_folder(source):
        kind, *values = parse_part(item.place.part)
        name = array_name(item.name).partition("/")[2]
        parts.add(name or (values[1] if kind == ARRAY else ""))
    wanted = path.relative_to(file).as_posix()
    for pattern in (glob.escape(wanted), wanted):
        if any(map(matcher([f"/{pattern}"]), parts - {""})):
            return pattern
    known = on_one_line(", ".join(sorted(parts - {""})), 200)
    raise VidmemError("an array of images", wanted, str(file), f"it has {known}" if known else "name the file alone")


def no_set_error(path: Path, expected: str = "a folder of videos or images") -> VidmemError:
    """The error for a path that cannot be read as a set. It says how to convert a known format."""
    if not os.path.exists(path):
        why = "matches no file" if "*" in str(path) else "does not exist"
        return VidmemError(expected, f"{path}, which {why}", os.getcwd())
    if remedy := remedy_of(path.name):
        return VidmemError(expected, f"{path}, whose format is not read", os.getcwd(), remedy)
    if path.name.lower() in PATH_LISTS:
        return VidmemError(expected, f"{path}, which is a text", os.getcwd(), "name its folder; its prompts are then read, too")
    return VidmemError(expected, f"{path}, which is a file", os.getcwd(), "docs/reference/folders.md says what is read")
