"""The files of a source with the key `only`, which names a part of its folder. Standard library only."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from ...._base.folder_walk import Entry, entries_of, walk_folder
from ...._base.run_marks import matches_outside_runs

CAPTION_ENDINGS = (".txt", ".caption", ".json")
CAPTION_LIST = re.compile(r"(metadata|prompts?|captions|videos?|images?)\.(txt|csv|tsv|jsonl?)|metadata\.parquet", re.I)


def walk_source(source: Mapping[str, Any]) -> list[Entry]:
    """What walk_folder finds below the path of a source; with the key `only`, the named files and their captions.

    The rest of the folder is then not walked, because it may be a whole home. A pattern without a match is a missing file.
    """
    root = Path(source["path"])
    if "only" not in source or not os.path.isdir(root):
        return list(walk_folder(root))
    entries: dict[Path, Entry] = {}
    for pattern in source["only"]:
        paths = matching_paths(root, [pattern])
        if not paths:
            entries[root / pattern] = Entry(root / pattern, "no such file, although the key only names it", "missing")
        for path in paths:
            entries |= {entry.path: entry for entry in _entries_at(path)}
    endings = (*CAPTION_ENDINGS, source.get("caption_extension", ".txt").lower())
    entries |= {entry.path: entry for entry in _captions_of(set(entries), root, endings)}
    return sorted(entries.values(), key=lambda entry: entry.path.parts)


def matching_paths(root: Path, patterns: Iterable[str]) -> list[Path]:
    """The files and folders that a shell would find for some patterns in a folder, without the results of runs."""
    return [root / name for pattern in patterns for name in matches_outside_runs(pattern, root)]


def _entries_at(path: Path) -> Iterable[Entry]:
    if os.path.isdir(path):
        return walk_folder(path)
    if not os.path.exists(path):
        return [Entry(path, "a link that points nowhere", "missing")]
    return [Entry(path, linked=os.path.islink(path))]


def _captions_of(files: set[Path], root: Path, endings: tuple[str, ...]) -> Iterator[Entry]:
    """The texts that have the name of one of some files, and the usual lists of captions beside them."""
    stems = files | {file.parent / file.stem for file in files}
    for folder in {root, *(file.parent for file in files)}:
        for entry in entries_of(folder):
            is_own = entry.path.suffix.lower() in endings and entry.path.with_suffix("") in stems
            if not entry.problem and not entry.folder and (is_own or CAPTION_LIST.fullmatch(entry.path.name)):
                yield entry
