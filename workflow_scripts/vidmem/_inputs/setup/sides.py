"""Keys that follow from what the folders hold: no file is on two sides, a corpus of images has no videos, copies stay whole.

A key is added only where it changes a listing, so that all other finished jobs keep their parameters.
Standard library only, unless a guess has to look at pixels.

Special cases:
    * Training data, held-out data and samples are the three sides of an audit. A file belongs only to the innermost of their
      folders that contains it, after links are resolved. The run adds it to `exclude` of the other side, and says so. If a
      side has no file left, the run stops.
    * A file that the training folder reaches through a link of its own is training data, even if it lies in the held-out
      folder or among the samples. Trainers follow links, so the model has seen it. Among the samples it is set aside, because
      it may itself copy another training file. If links reach all samples, these count as lying inside the training folder.
    * An identical file at another path is compared as usual, and is reported as a copy.
    * `vidmem duplicates` and `vidmem split` leave out only a set that lies inside the other. A file that both sets reach
      through a link is a leak.
    * Sides may share a file of arrays if the arrays' names tell them apart. Training and held-out data may have segments or
      episodes of one file, if each has its own list.
    * Files that a list names are never excluded. If a list of samples names all files of a subfolder of the training data,
      that subfolder is excluded from the training data. If it names other training files, these match themselves, and the run
      warns of it.
"""

from __future__ import annotations

import glob
import os
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from functools import cache, cached_property
from pathlib import Path, PurePosixPath
from typing import Any

from ..._config.coverage import is_whole
from ..._config.schema import Config
from ...errors import VidmemError
from ..listing.folders.episode_lists import is_episode_list
from ..listing.folders.folder import Folder
from ..listing.folders.folder_segments import FolderSegments
from ..listing.folders.named_files import walk_source
from ..listing.folders.references import REFERENCES
from ..listing.folders.sequences import EVERY_FRAME
from ..listing.folders.tree import is_packed, matcher
from ..listing.list_root import PATH, root_of_list
from ..listing.samples.first_frames import NO_FIRST_FRAMES, folder_of_first_frames
from ..listing.samples.listing import as_source, is_folder
from ..listing.stored_samples import has_stored_samples, stored_format
from ..listing.trainers.name_parts import FOOTAGE_SUFFIXES
from .reference_keys import reference_lists
from .shared_arrays import Claims, claims_of, lost_arrays, names_a_part
from .sheet_keys import sheet_keys
from .small_samples import sizes_of_small_samples
from .stacks import searched_by_frame

SIDES = ("training data", "held-out data", "samples")
"""In the order in which they keep a file that lies in both of their folders alike."""
LARGEST_LIST = 2**23
"""Bytes of a list up to which its files are compared with those of the other sides, at every start."""

Added = dict[str, dict[str, Any]]
"""'corpus/source', or the name of a model -> keys."""


def _entries(config: Config) -> Iterator[tuple[str, str, Config]]:
    """Name, corpus and keys of every source and model that has files of the user."""
    for corpus, about in config["corpora"].items():
        own = (source for source in about["sources"] if source["kind"] in ("folder", "images", "list"))
        yield from ((f"{corpus}/{source['name']}", corpus, source) for source in own if not source["repository"])
    yield from ((name, model["corpus"], model) for name, model in config["models"].items() if model["kind"] == "files")


def paths_of(config: Config) -> list[str]:
    """The folders and files that a completed configuration reads as real data, as samples, or as their first frames."""
    sources = [source for about in config["corpora"].values() for source in about["sources"] if not source["repository"]]
    models = [model for model in config["models"].values() if model["kind"] == "files"]
    sets = [*sources, *models]
    named = [os.path.join(keys["path"], pattern) for keys in sets for pattern in keys.get("only", ())]
    return [path for keys in sets for path in (keys.get("path"), folder_of_first_frames(keys)) if path] + named


class _Side:
    """The files of a source, or of a model whose samples were generated elsewhere."""

    def __init__(self, keys: Config, seeks_leaks: bool) -> None:
        self.keys, self.path = keys, Path(keys["path"])
        self.seeks_leaks = seeks_leaks
        self.rank = 2 if keys["kind"] == "files" else int(keys["split"] == "heldout")
        self.is_list = keys["kind"] == "list" or (keys["kind"] == "files" and not is_folder(keys))
        self.root = Path(os.path.realpath(self.path))

    @cached_property
    def files(self) -> dict[str, str]:
        """Name of each file as `exclude` matches it -> its resolved path."""
        named: dict[str, Path] = {}
        if self.is_list:
            from ..._base.lists.list_files import read_list

            with suppress(VidmemError, OSError):  # the checks before the first job say what is wrong with it
                rows = read_list(self.path, PATH) if self.path.stat().st_size <= LARGEST_LIST else ()
                root = root_of_list(self.path, self.keys.get("split"))
                named = {row["path"]: root / row["path"] for _, row in rows if "\0" not in row["path"]}
            resolved = {name: os.path.realpath(path) for name, path in named.items()}
        elif self.path.is_dir():
            real, skipped = cache(os.path.realpath), len(self.path.parts)
            resolved = {
                "/".join(path.parts[skipped:]): os.path.realpath(path) if linked else f"{real(path.parent)}/{path.name}"
                for path, problem, _, _, linked in walk_source(self.keys) if not problem
            }  # fmt: skip
        else:
            resolved = {self.path.name: str(self.root)}
        excluded = matcher(self.keys.get("exclude", ()))
        return {name: path for name, path in resolved.items() if not excluded(name)}

    @cached_property
    def cut(self) -> dict[str, set[str]]:
        """Resolved path of each video of which a folder has only segments -> those of the lists that name these."""
        found: dict[str, set[str]] = {}
        with suppress(VidmemError):  # the checks before the first job say what is wrong
            segments = FolderSegments(self.path / name for name in self.files)
            for name, file in self.files.items():
                if lists := segments.lists_of(self.path / name):
                    found[file] = {*map(os.path.realpath, lists)}
        return found

    def is_footage(self, name: str) -> bool:
        """Whether one of `files` is an image or a video, or holds some."""
        path = self.path / name if self.path.name != name or self.path.is_dir() else self.path
        return path.suffix.lower() in FOOTAGE_SUFFIXES or is_packed(path) or (path == self.path and is_episode_list(path))

    def claim(self, file: str) -> tuple[int, bool, int]:
        """A file belongs to the innermost folder in which it really lies, and there to a side that names it."""
        return len(self.root.parts) if Path(file).is_relative_to(self.root) else 0, "only" in self.keys, -self.rank

    def shared_with(self, other: _Side) -> set[str]:
        """Names of the files that another side has, too. Lists may cut training and held-out clips of one video."""
        if self.rank == other.rank or ((self.is_list or other.is_list) and 2 not in (self.rank, other.rank)):
            return set()
        theirs = set(other.files.values())
        if 2 not in (self.rank, other.rank) and not theirs.isdisjoint(self.files.values()):
            theirs -= {file for file, lists in self.cut.items() if file in other.cut and lists.isdisjoint(other.cut[file])}
        shared = {name for name, file in self.files.items() if file in theirs}
        return shared - self.reached_by_links(shared, other) if self.seeks_leaks else shared

    def reached_by_links(self, shared: set[str], other: _Side) -> set[str]:
        """Those of the shared files that the other side lists at other paths, so that only links join the two."""
        their_entries = {entry for name in other.files for entry in other.entries_of(name)} if shared else set()
        return {name for name in shared if their_entries.isdisjoint(self.entries_of(name))}

    def links_to_held_out(self, other: _Side) -> set[str]:
        """For training data, the names under which links join it with files of the other side, if that is held-out data."""
        return self.reached_by_links(self.shared_with(other), other) if (self.rank, other.rank) == (0, 1) else set()

    def links_to_samples(self, other: _Side) -> set[str]:
        """For a training folder, the names of its links to some of the other side's files, if that is a folder of samples."""
        if (self.rank, other.rank) != (0, 2) or self.is_list or other.is_list:
            return set()
        theirs = {name for name in self.shared_with(other) if Path(self.files[name]).is_relative_to(other.root)}
        links = self.reached_by_links(theirs, other) - self.divided_with(other)[0]
        linked = {self.files[name] for name in links}
        return links if any(other.is_footage(name) for name, file in other.files.items() if file not in linked) else set()

    def trained_on(self, others: Iterable[_Side]) -> set[str]:
        """For samples, the names of the files to which the training folder has links."""
        linked = {other.files[name] for other in others for name in other.links_to_samples(self)}
        return {name for name, file in self.files.items() if file in linked} if linked else set()

    def entries_of(self, name: str) -> set[Path]:
        """The paths at which this side lists one of its `files`. No link inside its folder is followed."""
        roots = {self.root, Path(os.path.abspath(self.path))}
        return {root / name for root in roots} if self.path.is_dir() else roots

    @cached_property
    def claims(self) -> Claims:
        """See claims_of."""
        return claims_of(self.keys, self.files)

    def divided_with(self, other: _Side) -> tuple[set[str], set[str]]:
        """Names of the shared files whose arrays are divided between two sides, and of the arrays that the other keeps."""
        if self.is_list or other.is_list:
            return set(), set()
        is_one_set = self.root == other.root and self.keys.get("only") == other.keys.get("only")
        # A file of samples inside the training folder is no training data, even if it has real images, too.
        has_file = any(names_a_part(one.keys) or (one.root.is_file() and self.rank + other.rank == 1) for one in (self, other))
        shared = self.shared_with(other) if is_one_set or has_file else set()
        lost = lost_arrays(self.claims, other.claims, {self.files[name] for name in shared}) if shared else None
        if lost is None:
            return set(), set()
        packed = {file for file, _ in (*self.claims, *other.claims)}
        return {name for name in shared if self.files[name] in packed}, lost

    def lost_to(self, other: _Side) -> set[str]:
        """Names of the files that the other side keeps. No line of a list is lost: somebody wrote it."""
        shared = set() if self.is_list else self.shared_with(other) - self.divided_with(other)[0]
        if not other.is_list:
            lost = {name for name in shared if other.claim(self.files[name]) > self.claim(self.files[name])}
            trained_on = {other.files[name] for name in other.links_to_held_out(self)}
            lost -= self.links_to_held_out(other) | self.links_to_samples(other)
            return lost | {name for name in shared if self.files[name] in trained_on}
        if other.rank != 2 or not shared:
            return shared
        # A list of samples takes the folders that hold nothing else. A single training file in it is a known copy.
        mixed = {"", *(os.path.dirname(name) for name in self.files.keys() - shared if self.is_footage(name))}
        return {name for name in shared if os.path.dirname(name) not in mixed}


def _shortest(lost: set[str], side: _Side) -> list[str]:
    """The lost images and videos. A folder that has only lost files stands for them, so that it may grow."""
    kept = {parent for name in side.files.keys() - lost for parent in PurePosixPath(name).parents}
    found = set()
    for name in filter(side.is_footage, lost):
        folders = [str(one) for one in PurePosixPath(name).parents[:-1] if one not in kept]
        found.add(folders[-1] if folders else name)
    return sorted(found)


def settle(config: Config) -> tuple[Added, list[str]]:
    """The keys to add to a completed configuration, and a notice for each side that leaves files to another.

    Raises:
        VidmemError: a side has no file of its own.
    """
    added, notices = Added(), []
    present = (entry for entry in _entries(config) if os.path.exists(entry[2]["path"]))
    sides = {name: (corpus, _Side(keys, seeks_leaks=config.get("duplicates") == corpus)) for name, corpus, keys in present}
    for name, (corpus, side) in sides.items():
        losses = {other: side.lost_to(other) for own, other in sides.values() if own == corpus}
        lost = set[str]().union(*losses.values())
        if names := _shortest(lost, side) if lost else []:
            counts = Counter({other: sum(map(side.is_footage, own)) for other, own in losses.items()})
            keeper = f"the {SIDES[(most := counts.most_common(1)[0][0]).rank]} ({most.path})"
            if not any(map(side.is_footage, side.files.keys() - lost)):
                hint = "give each side a folder of its own; to try the audit on known copies, copy the files"
                raise VidmemError(
                    f"{SIDES[side.rank]} with files of their own", f"only files of {keeper}", str(side.path), hint
                )
            added[name] = {"exclude": [*side.keys.get("exclude", ()), *(f"/{glob.escape(one)}" for one in names)]}
            where = repr(names[0]) + f" and {len(names) - 1:,} more" * (len(names) > 1)
            count = sum(map(side.is_footage, lost))
            files_are = f"{count:,} files there are" if count > 1 else "That file is"
            notices.append(f"Left out of the {SIDES[side.rank]} ({side.path}): {where}. {files_are} {keeper}.")
        if arrays := sorted({array for other in losses for array in side.divided_with(other)[1]}):
            earlier = (side.keys | added.get(name, {})).get("exclude", ())
            added[name] = {"exclude": [*earlier, *(f"/{glob.escape(one)}" for one in arrays)]}
        if linked := side.trained_on(losses):
            names = _shortest(linked, side)
            added.setdefault(name, {})["trained_on"] = side.keys.get("trained_on", [f"/{glob.escape(one)}" for one in names])
        for other in losses if side.is_list and side.rank == 2 else ():
            if both := sorted(other.shared_with(side) - other.lost_to(side)):
                told = f"{len(both):,} files of the {SIDES[other.rank]} ({other.path}), such as {both[0]!r}"
                notices.append(f"The list of samples {side.path} names {told}. They will match themselves.")
        if _has_unwanted_videos(config, name, corpus, side.keys | added.get(name, {})):
            added.setdefault(name, {})["sequences"] = "never"
    for name, lists in _references(config, sides, added).items():
        added.setdefault(name, {})[REFERENCES] = lists
    kept = {name: side.keys | added.get(name, {}) for name, (_, side) in sides.items()}
    for name, (corpus, side) in sides.items():
        if side.rank == 2 and has_stored_samples(side.path):
            added.setdefault(name, {}).update(stored_format(side.path), first_frames=NO_FIRST_FRAMES)
        elif side.rank == 2:
            sources = [kept[other] for other, (own, one) in sides.items() if own == corpus and one.rank == 0]
            if keys := sheet_keys(name, kept[name], sources):
                added.setdefault(name, {}).update(keys)
    for corpus in config["corpora"]:
        entries = {name: kept[name] for name in kept if sides[name][0] == corpus}
        for name in searched_by_frame(config, corpus, entries):
            added.setdefault(name, {})[EVERY_FRAME] = True
        with_sheets = {name: keys | added.get(name, {}) for name, keys in entries.items()}
        for name, size in sizes_of_small_samples(config, corpus, with_sheets).items():
            added.setdefault(name, {})["size"] = size
    return added, notices


def _references(config: Config, sides: Mapping[str, tuple[str, _Side]], added: Added) -> dict[str, dict[str, str]]:
    """The key REFERENCES of each side that needs it. The samples share that of their training data."""
    lists = defaultdict[tuple[str, bool], dict[str, str]](dict)
    audited = {model["corpus"] for model in config["models"].values()} - {config.get("duplicates")}
    for name, (corpus, side) in sides.items():
        if side.rank < 2 and corpus in audited:
            lists[corpus, side.rank == 1] |= reference_lists(
                side.keys | added.get(name, {}), {} if side.is_list else side.files
            )
    return {name: own for name, (corpus, side) in sides.items() if (own := lists[corpus, side.rank == 1])}


def _has_unwanted_videos(config: Config, name: str, corpus: str, keys: Config) -> bool:
    """Whether numbered images would become a video of which only one frame is read."""
    if keys["kind"] == "files":
        single, keys = keys["frames"] == 1 and not is_whole(config) and is_folder(keys), as_source(name, keys)
    else:
        single = keys["kind"] == "folder" and config["corpora"][corpus]["frames"] == 1
    with suppress(VidmemError):  # the checks before the first job say what is wrong
        return single and "sequences" not in keys and Folder(keys, FOOTAGE_SUFFIXES).joins_images()
    return False


def add_keys(config: Config, added: Mapping[str, Mapping[str, Any]]) -> None:
    """Add the keys that `settle` gave to a configuration."""
    for name, _, keys in _entries(config):
        keys.update(added.get(name, {}))
