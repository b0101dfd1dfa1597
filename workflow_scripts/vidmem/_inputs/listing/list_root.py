"""The folder at which the relative paths of a user's list begin. Standard library only."""

from __future__ import annotations

import os
from contextlib import suppress
from itertools import islice
from pathlib import Path

from ...errors import VidmemError
from ..datasets.items.item import Item, parse_place

PATH = ("path|file_name|filename|file|video|image",)
"""The column of the files, with the names that other tools give it."""
OTHER_ROOT = "project_paths"
"""Mark in Item.read_as of a file whose path does not begin at its list."""
PROBED = 1000
MEDIA_FOLDERS = {"member": ("videos", "images", "train"), "heldout": ("videos", "images")}
"""Split -> the folders beside a list in which trainers look for bare names."""


def root_of_list(path: Path, split: str | None) -> Path:
    """The folder of a list, if one of its first files is there. Else the place that has most of them.

    A namesake must not stand in for a lost file. So a file counts if it lies in or below the list's folder: in MEDIA_FOLDERS,
    or by a path that names this folder. Elsewhere it counts only if its path has a folder, and begins in the folder directly
    above or in the working folder, in which trainers are started.
    A list of samples has the split None. Its files must lie below it, because namesakes elsewhere may be training data.
    """
    from ..._base.lists.list_files import read_list

    def lies_in(folder: Path, name: str) -> bool:
        return any(os.path.isfile(place.file) for place in Item("", "", "list", parse_place(str(folder / name))).places)

    names = []
    with suppress(VidmemError):  # the listing says what is wrong
        for _, row in islice(read_list(path, PATH), PROBED):
            if row["path"] and not os.path.isabs(row["path"]) and not row["path"].startswith("package:"):
                if lies_in(path.parent, row["path"]):
                    return path.parent
                names.append(row["path"])
    home = Path(os.path.abspath(path.parent))
    projects = (home.parent, Path.cwd()) if split else ()
    folders = [path.parent, *(path.parent / name for name in MEDIA_FOLDERS.get(split or "", ())), *home.parents, Path.cwd()]

    def may_begin_at(folder: Path, name: str) -> bool:
        listed = Path(name.replace("\\", "/"))
        return Path(os.path.abspath(folder / listed)).is_relative_to(home) or (folder in projects and len(listed.parts) > 1)

    def n_files(folder: Path) -> int:
        return sum(may_begin_at(folder, name) and lies_in(folder, name) for name in names)

    root = max(folders, key=n_files)
    return root if path.is_absolute() or not root.is_absolute() else Path(os.path.relpath(root))
