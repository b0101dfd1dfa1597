"""The folder at which the relative paths of a user's list begin. Standard library only.

Special cases:
    * If none of the first 1,000 files of a list lies relative to the list, vidmem takes the folder that has most of them. It
      tries `videos/`, `images/` and `train/` beside the list, the folders above it, and the working folder.
"""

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

    Those places are the folders above the list, the working folder, in which trainers are started, and MEDIA_FOLDERS.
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
    above = Path(os.path.abspath(path)).parents[1:]
    folders = [path.parent, *(path.parent / name for name in MEDIA_FOLDERS.get(split or "", ())), *above, Path.cwd()]

    def n_files(folder: Path) -> int:
        found = (folder / name for name in names if lies_in(folder, name))
        return sum(bool(split) or file.is_relative_to(os.path.abspath(path.parent)) for file in found)

    root = max(folders, key=n_files)
    return root if path.is_absolute() or not root.is_absolute() else Path(os.path.relpath(root))
