"""The folder that `vidmem split` fills. It records what we wrote, so that a later split touches nothing else."""

from __future__ import annotations

import hashlib
import json
import os
import posixpath
from collections.abc import Callable, Collection, Container, Iterator, Mapping, Sequence, Set
from contextlib import contextmanager, suppress
from functools import cache
from pathlib import Path
from typing import BinaryIO

from ..._base.file_contents import status_of
from ..._base.file_faults import file_fault
from ..._base.hashes import hash_file
from ..._base.machine.system import relative
from ..._base.store import save_text, write_atomic
from ..._inputs.listing.examples.set_files import is_footage
from ...errors import VidmemError
from .copying import make_copy, make_link

RECORD = ".vidmem-split.json"
"""File by which a folder is known to be ours. It has the side of each item, and the hashes of what was written."""
HASH_DIGITS = 16


class SplitFolder:
    """A new or empty folder, or one that an earlier split of the same source has made.

    Attributes:
        sides: name of an item, or the fingerprint of its content -> the side on which it was placed.
        recipes: path of a large file -> a digest of what it was made of.
        removed: the files of an earlier split that were removed. All paths are relative to the folder.
        linked: the files that are links into the source.
        unlinked: the links that became copies.
        edited: the files that differ from what we would write, or that we would remove, because somebody changed them.
        orphans: the copies whose source is gone. Each may be the last, so they stay.
        unchecked: the images and videos among them that were never compared with some item of the other side.

    Raises:
        VidmemError: it is any other folder, or lies inside one of the sets; or an earlier split had another set, and
            `against` names none.
    """

    def __init__(self, out: Path, source: Path, against: Sequence[Path] = ()) -> None:
        self.out = out
        self._source, record = relative(source.resolve(), out.resolve()), {}
        for read in (source, *against):
            if read.is_dir() and out.resolve().is_relative_to(read.resolve()):
                raise VidmemError(f"a folder outside {read}", out, "--out", "its files would be read as part of that set")
        with suppress(OSError, ValueError):
            record = json.loads((out / RECORD).read_text(encoding="utf-8"))
        if not record and os.path.lexists(out) and (not out.is_dir() or any(out.iterdir())):
            raise VidmemError("a new or empty folder, or one that vidmem split made", out, "--out", "name another one")
        if record and record["source"] != self._source:
            got = f"a split of {os.path.normpath(out / record['source'])}"
            raise VidmemError(f"a new folder, or a split of {source}", got, str(out), "name another one with --out")
        self._against = [relative(one.resolve(), out.resolve()) for one in against]
        if record.get("against") and not against:  # the leaks that it left out would count as new files
            hint = f"add --against {os.path.normpath(out / record['against'][0])}, or split into a new folder"
            raise VidmemError("the other set, as in the earlier split", "none", str(out), hint)
        if (
            not os.access(above := next(one for one in (out, *out.absolute().parents) if one.exists()), os.W_OK)
            or above.is_file()
        ):
            raise VidmemError("a folder that can be written", above, "--out")
        self.sides: dict[str, str] = record.get("sides", {})
        self._written: dict[str, str] = record.get("written", {})
        self._copies: dict[str, str] = record.get("copies", {})
        self.recipes: dict[str, str] = record.get("recipes", {})
        self.unchecked: list[str] = record.get("unchecked", [])
        self.removed: list[str] = []
        self.linked: list[str] = []
        self.unlinked: list[str] = []
        self.edited: list[str] = []
        self.orphans: list[str] = []
        self._placed: set[str] = set()
        self._checked: set[Path] = set()
        self._new: dict[str, list[Path]] = {}
        self._hashes_of_new = cache(lambda state: {_hash(path) for path in self._new[state] if path.is_file()})

    def has_filled(self, inner: str) -> bool:
        """Whether an earlier split has written into an inner folder."""
        return any(name.startswith(f"{inner}/") for name in self._written)

    def lacks(self, name: str, file: Path, copy: bool | None) -> bool:
        """Whether `bring` would make a copy where there is no file yet, or only a link."""
        goal = self.out / name
        if goal.is_symlink():
            return copy is not False and not self._keeps_link(name, file, copy)
        return copy is not False and not goal.exists()

    @contextmanager
    def filling(self, sides: Collection[str], copies: Mapping[str, Path]) -> Iterator[None]:
        """Make the folders of the sides, and keep the record. `copies` has the paths that it `lacks`, with their files.

        Raises:
            VidmemError: a side leads into the source, or the folder does not take the files.
        """
        source = (self.out.resolve() / self._source).resolve()
        for side in sides:
            target = (self.out / side).resolve()
            if target.is_relative_to(source) or source.is_relative_to(target):
                raise VidmemError("a folder of the split", "a link to the source", str(self.out / side), "remove the link")
        for name, file in copies.items():
            self._written[name] = _state(file)
            self._new.setdefault(self._written[name], []).append(self.out / name)
        self._save()  # first, so that a killed run finds its sides again, and takes no copy for a file of the user
        try:
            for side in sides:
                (self.out / side).mkdir(exist_ok=True)
            yield
        except OSError as error:
            raise VidmemError("a folder that takes the files", error, str(self.out), "make room, or name another") from error
        finally:
            self._save()

    def bring(self, name: str, file: Path, copy: bool | None) -> None:
        """Copy or link a file. What is there stays, except for outdated links, and outdated copies that nobody has edited.

        Args:
            copy: False makes a link, True a copy even in place of a link, and None a copy unless a link is there.
        """
        goal = self._claim(name, self._keeps_link(name, file, copy))
        if copy is False and not goal.exists():
            goal.parent.mkdir(parents=True, exist_ok=True)
            make_link(goal, file)
        if goal.is_symlink():
            self.linked.append(name)
        elif not goal.exists() or self._copies.get(name) != _statuses(file, goal):
            self._copy(name, file)

    def write(self, name: str, content: bytes) -> None:
        """Write a file of ours, unless somebody has edited it since."""
        goal = self._claim(name)
        digest = hashlib.sha256(content).hexdigest()[:HASH_DIGITS]
        if self._may_replace(name, lambda: digest):
            if not goal.exists() or self._written.get(name) != digest:
                write_atomic(goal, lambda file: file.write(content))
            self._written[name] = digest
            self._copies.pop(name, None)

    def make(self, name: str, recipe: str, write: Callable[[BinaryIO], None]) -> None:
        """Write a large file of ours, unless it was made of the same `recipe`, or somebody has edited it since."""
        goal = self._claim(name)
        if (not goal.exists() or self.recipes.get(name) != recipe) and self._may_replace(name, lambda: ""):
            write_atomic(goal, write)
            self._written[name] = _hash(goal)
            self._copies.pop(name, None)
            self.recipes[name] = recipe
            self._save()  # after a kill, it would pass for a file of the user

    def remove_leftovers(
        self, sides: Collection[str], sources: Mapping[str, Path], stems: Container[str], footage: Container[str]
    ) -> None:
        """Remove what an earlier split wrote and this one did not, if it is unchanged and is not the last copy.

        Args:
            sources: path below a side -> the file of the source that would lie there.
            stems: paths of the items below a side, without their endings. Captions and frames were written under these.
            footage: real paths of the source's images and videos. A further link to one of them may leak.
        """
        for path in sorted(path for side in sides for path in (self.out / side).rglob("*")):
            name = path.relative_to(self.out).as_posix()
            inner = name.partition("/")[2]
            if name in self._placed:
                continue
            if path.is_symlink():
                target = os.path.realpath(path)
                if not path.exists() or target in footage or (inner in sources and target == os.path.realpath(sources[inner])):
                    self._remove(name)
            elif name in self._written and path.is_file():
                is_copy = name in self._copies or self._written[name] == _state(path)
                is_made = not is_copy and (posixpath.splitext(inner)[0] in stems or posixpath.dirname(inner) in stems)
                is_last = is_copy and inner in sources and not _has_content_of(sources[inner], path)
                is_renamed = _state(path) in self._new and _hash(path) in self._hashes_of_new(_state(path))
                if os.path.realpath(path) in footage:  # the source links to it
                    self.orphans.append(name)
                elif not is_renamed and (is_last or (inner not in sources and not is_made)):
                    self.orphans.append(name)
                elif self._is_unchanged(name):
                    self._remove(name)
                else:
                    self.edited.append(name)

    def note_new_items(self, sides: Set[str]) -> None:
        """Record which orphans may leak, given the sides that have just got new items. No search has seen an orphan."""
        footage = filter(is_footage, self.orphans)
        self.unchecked = [name for name in footage if name in self.unchecked or sides - {name.partition("/")[0]}]
        self._save()

    def _copy(self, name: str, file: Path) -> None:
        """Give a path the content of a file, unless somebody has edited it. Dates do not show whether two files differ."""
        goal, digest = self.out / name, _hash(file)
        if not goal.exists() or _hash(goal) != digest:
            if not self._may_replace(name, lambda: digest):
                return
            make_copy(goal, file)
        self._written[name] = digest
        self._copies[name] = _statuses(file, goal)

    def _keeps_link(self, name: str, file: Path, copy: bool | None) -> bool:
        return not copy and os.path.realpath(self.out / name) == os.path.realpath(file)

    def _claim(self, name: str, keeps_link: bool = False) -> Path:
        """The path of a file that this split has. A link there is removed, unless it is to be kept."""
        self._placed.add(name)
        goal = self.out / name
        if goal.parent not in self._checked:
            if not goal.parent.resolve().is_relative_to((self.out / name.partition("/")[0]).resolve()):
                hint = "remove the link; the split brings the files of each side itself"
                raise VidmemError("a folder of the split", "a link to another folder", str(goal.parent), hint)
            self._checked.add(goal.parent)
        if goal.is_symlink() and not keeps_link:
            goal.unlink()
            self.unlinked.append(name)
        return goal

    def _is_unchanged(self, name: str) -> bool:
        """Files are recorded by their hash. A copy that was only announced, as before a kill, has its size and time."""
        path = self.out / name
        return name in self._written and (self._written[name] == _state(path) or self._written[name] == _hash(path))

    def _may_replace(self, name: str, new_hash: Callable[[], str]) -> bool:
        path = self.out / name
        if not path.exists() or self._is_unchanged(name) or _hash(path) == new_hash():
            return True
        self.edited.append(name)
        return False

    def _remove(self, name: str) -> None:
        (self.out / name).unlink()
        self.removed.append(name)
        self._written.pop(name, None)
        self._copies.pop(name, None)
        self.recipes.pop(name, None)
        with suppress(OSError):  # the folder has other files
            for folder in Path(name).parents[:-2]:
                (self.out / folder).rmdir()

    def _save(self) -> None:
        record = {"source": self._source, "against": self._against, "sides": self.sides}
        record |= {"written": self._written, "copies": self._copies, "recipes": self.recipes, "unchecked": self.unchecked}
        save_text(self.out / RECORD, json.dumps(record, indent=2, sort_keys=True) + "\n")  # ASCII holds any name of a file


def _has_content_of(source: Path, copy: Path) -> bool:
    return not file_fault(source) and _hash(source) == _hash(copy)


def _hash(file: Path) -> str:
    return hash_file(file)[:HASH_DIGITS]


def _statuses(source: Path, copy: Path) -> str:
    """What stays the same while neither file changes, so that a later split need not read them."""
    return f"{status_of(source.stat())} {status_of(copy.stat())}"


def _state(file: Path) -> str:
    return f"{file.stat().st_size} {file.stat().st_mtime_ns}"
