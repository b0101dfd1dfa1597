"""The sets that the paths after --training, --held-out and --generated stand for.

Several paths become their common folder with the key `only`. Standard library only.

Special cases:
    * `audit.yaml` stores the common folder of several paths as `path`, and the files under `only`. Captions beside the files
      are read, too.
    * A last word such as `tables` stays a target of Snakemake, so write `./tables` for a folder of this name.
"""

from __future__ import annotations

import glob
import os
import re
import sys
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import takewhile
from pathlib import Path

from ..._base.machine.system import relative
from ..._base.text import short_name, some
from ...errors import VidmemError
from ..listing.folders.named_files import CAPTION_LIST, matching_paths
from .given_paths import file_around, is_footage, is_list, may_hold_items, no_set_error, part_of_file
from .path_words import SEPARATOR, expanded

MAX_STORED_NAMES = 100
"""More files are stored as a pattern, if one matches just them."""
NAMED = re.compile(r"(\w[\w.-]*)=(.+)", re.S)


@dataclass(frozen=True)
class GivenSet:
    """Training data, held-out data, or the samples of one model.

    Attributes:
        path: a folder, or a file that stands for one.
        only: patterns of the named files, relative to that folder; none for all of it.
        name: what the user calls the model, or what the names of the files share; '' for the name of the path.
    """

    path: Path
    only: tuple[str, ...] = ()
    name: str = ""

    def __str__(self) -> str:
        return str(self.path.joinpath(*self.only[:1])) + " and others" * (len(self.only) > 1)

    @property
    def paths(self) -> list[Path]:
        """Its folder, and the path of each of its patterns."""
        return [self.path, *(self.path / pattern for pattern in self.only)]

    @property
    def selection(self) -> dict[str, list[str]]:
        """The key `only` of the configuration; {} for a whole folder."""
        return {"only": list(self.only)} if self.only else {}


def real_set(value: str) -> GivenSet:
    """One set of all paths in a value of with_joined_paths.

    Raises:
        VidmemError: one of several paths does not exist or is a list, or they lie on different drives.
    """
    paths = _paths_in(value.split(SEPARATOR))
    lists = [
        path for path in paths if path.suffix.lower() != ".json" and is_list(path) and not CAPTION_LIST.fullmatch(path.name)
    ]
    if lists and len(paths) > 1 and not set(paths) >= set(matching_paths(lists[0].parent, ["*"])):
        raise VidmemError("a list alone", f"{lists[0]} among {len(paths):,} paths", os.getcwd(), "join them into one list")
    return _one_set(paths)


def sample_sets(value: str) -> list[GivenSet]:
    """The models in a value of with_joined_paths: one for each folder, and one for all files. Errors: see real_set.

    NAME= before a path names a model, to which the following files belong, too.
    """
    groups: dict[str, list[str]] = {}
    name = ""
    for word in value.split(SEPARATOR):
        named = NAMED.fullmatch(word)
        if named and not expanded(word) and expanded(named[2]):  # lr=0.1 may be a folder
            name, word = named.groups()
        elif os.path.isdir(word):
            name = ""
        groups.setdefault(name, []).append(word)
    unnamed = _models_of(_paths_in(groups.pop(""))) if "" in groups else []
    return [*unnamed, *(replace(_one_set(_paths_in(words)), name=name) for name, words in groups.items())]


def _paths_in(words: Sequence[str]) -> list[Path]:
    """The paths that some words match. A single path is checked later, because a followed folder need not exist yet."""
    paths: list[str] = []
    for word in words:
        found = expanded(word)
        if not found and (len(words) > 1 or "*" in word):
            raise no_set_error(Path(word))
        paths += found or [word]
    return list(dict.fromkeys(map(Path, paths)))


def _models_of(paths: Sequence[Path]) -> list[GivenSet]:
    of_folders = {path: [path] for path in paths if os.path.isdir(path)}
    files: list[Path] = []
    for file in (path for path in paths if path not in of_folders):
        # DiT saves its samples once more in an array that has the name of their folder.
        of_folders.get(file.parent / file.stem, files).append(file)
    models = [
        replace(_one_set(own), name=folder.name) if any(map(may_hold_items, own[1:])) else GivenSet(folder)
        for folder, own in of_folders.items()
    ]
    if not models or any(map(may_hold_items, files)):
        return [*models, _one_set(files)]
    if files:
        example = short_name(str(files[0]), 60)
        print(f"Left out of --generated: {some(len(files), 'file')} beside the folders, such as {example}.", file=sys.stderr)
    return models


def _one_set(paths: Sequence[Path]) -> GivenSet:
    if file := next(filter(None, (file_around(path) for path in paths if not os.path.lexists(path))), None):
        if not all(file in path.parents for path in paths):
            raise VidmemError("arrays of one file", f"{file} among other paths", os.getcwd(), "name the files, and --exclude")
        return GivenSet(file, tuple(part_of_file(path, file) for path in paths), f"{file.stem}-{paths[0].name}")
    if len(paths) == 1 and not is_footage(paths[0]):
        return GivenSet(paths[0])
    try:
        root = Path(os.path.commonpath([os.path.dirname(os.path.abspath(path)) for path in paths]))
    except ValueError:
        raise VidmemError("paths on one drive", f"{paths[0]} and others", os.getcwd(), "copy them into one folder") from None
    names = sorted(relative(path, root) for path in paths)
    pattern = "/".join(map(_common_pattern, zip(*(name.split("/") for name in names), strict=False)))
    is_pattern = len(names) > MAX_STORED_NAMES and {*matching_paths(root, [pattern])} == {root / name for name in names}
    only = (pattern,) if is_pattern else tuple(map(_escaped, names))
    return GivenSet(root if paths[0].is_absolute() else Path(relative(root)), only, _shared_words(names))


def _common_pattern(names: Sequence[str]) -> str:
    """The start and the end that some names share, with a star between them."""
    start = _common_start(names)
    end = _common_start([name.removeprefix(start)[::-1] for name in names])[::-1]
    return f"{_escaped(start)}*{_escaped(end)}"


def _common_start(names: Sequence[str]) -> str:
    pairs = zip(min(names), max(names), strict=False)
    return "".join(letter for letter, _ in takewhile(lambda pair: pair[0] == pair[1], pairs))


def _escaped(name: str) -> str:
    """A name as a pattern. YAML holds no bytes that are not UTF-8, so each of them matches any character."""
    return re.sub("[\udc80-\udcff]", "?", glob.escape(name))


def _shared_words(names: Sequence[str]) -> str:
    """The words that all of some names have. They stay the same when a sampler adds a file.

    >>> _shared_words(["samples_cfg1.5_0.npz", "samples_cfg1.5_1.npz"]), _shared_words(["seed0001.png", "seed0002.png"])
    ('samples-cfg1.5', '')
    """
    words = [re.findall(r"[^-_ /]+", os.path.splitext(name)[0]) for name in names]
    shared = set(words[0]).intersection(*words)
    return "-".join(word for word in words[0] if word in shared)
