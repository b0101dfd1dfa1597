"""The folder that `vidmem split` fills. It records what we wrote, so that a later split touches nothing else."""

from __future__ import annotations

import hashlib
import json
import os
import posixpath
import shutil
from collections.abc import Callable, Collection, Container, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import BinaryIO

from ..._base.file_faults import file_fault
from ..._base.hashes import hash_file
from ..._base.machine.system import relative
from ..._base.store import save_text, write_atomic
from ...errors import VidmemError

RECORD = ".vidmem-split.json"
"""File by which a folder is known to be ours. It has the side of each item, and the hashes of what was written."""
HASH_DIGITS = 16


class SplitFolder:
    """A new or empty folder, or one that an earlier split of the same source has made.

    Attributes:
        sides: name of an item, or the fingerprint of its content -> the side on which it was placed.
        recipes: path of a large file -> a digest of what it was made of.
        removed: the files of an earlier split that were removed. All paths are relative to the folder.
        unlinked: the links that became copies.
        edited: the files that differ from what we would write, or that we would remove, because somebody changed them.
        orphans: the copies whose source is gone. Each may be the last, so they stay.

    Raises:
        VidmemError: it is any other folder, or lies inside the source; or an earlier split had another set, and
            `against` names none.
    """

    def __init__(self, out: Path, source: Path, against: Sequence[Path] = ()) -> None:
        self.out = out
        self._source, record = relative(source.resolve(), out.resolve()), {}
        if source.is_dir() and out.resolve().is_relative_to(source.resolve()):
            raise VidmemError(f"a folder outside {source}", out, "--out", "its links would be read as further files")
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
        self.recipes: dict[str, str] = record.get("recipes", {})
        self.removed: list[str] = []
        self.unlinked: list[str] = []
        self.edited: list[str] = []
        self.orphans: list[str] = []
        self._placed: set[str] = set()
        self._checked: set[Path] = set()

    @contextmanager
    def filling(self, sides: Collection[str]) -> Iterator[None]:
        """Make the folders of the sides, and keep the record. Raises VidmemError if the folder does not take the files."""
        self._save()  # first, so that a killed run finds its sides again
        try:
            for side in sides:
                (self.out / side).mkdir(exist_ok=True)
            yield
        except OSError as error:
            raise VidmemError("a folder that takes the files", error, str(self.out), "make room, or name another") from error
        finally:
            self._save()

    def bring(self, name: str, file: Path, copy: bool) -> None:
        """Link or copy a file. What is there stays, except for outdated links, and outdated copies that nobody has edited."""
        goal = self._claim(name, None if copy else file)
        if goal.is_symlink():
            return
        if not copy and not goal.exists():
            goal.parent.mkdir(parents=True, exist_ok=True)
            make_link(goal, file)
        elif goal.exists() and _state(goal) == _state(file):
            self._written[name] = _state(goal)
        elif self._may_replace(name, lambda: _hash(file)):
            with file.open("rb") as opened:
                write_atomic(goal, lambda written: shutil.copyfileobj(opened, written))
            os.utime(goal, ns=(file.stat().st_atime_ns, file.stat().st_mtime_ns))
            self._written[name] = _state(goal)

    def write(self, name: str, content: bytes) -> None:
        """Write a file of ours, unless somebody has edited it since."""
        goal = self._claim(name)
        digest = hashlib.sha256(content).hexdigest()[:HASH_DIGITS]
        if self._may_replace(name, lambda: digest):
            if not goal.exists() or self._written.get(name) != digest:
                write_atomic(goal, lambda file: file.write(content))
            self._written[name] = digest

    def make(self, name: str, recipe: str, write: Callable[[BinaryIO], None]) -> None:
        """Write a large file of ours, unless it was made of the same `recipe`, or somebody has edited it since."""
        goal = self._claim(name)
        if (not goal.exists() or self.recipes.get(name) != recipe) and self._may_replace(name, lambda: ""):
            write_atomic(goal, write)
            self._written[name] = _hash(goal)
            self.recipes[name] = recipe
            self._save()  # after a kill, it would pass for a file of the user

    def remove_leftovers(
        self, sides: Collection[str], sources: Mapping[str, Path], stems: Container[str], footage: Container[str]
    ) -> None:
        """Remove what an earlier split wrote and this one did not, if it is unchanged and the source still has it.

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
                is_copy = self._written[name] == _state(path)
                is_made = not is_copy and (posixpath.splitext(inner)[0] in stems or posixpath.dirname(inner) in stems)
                is_last = is_copy and inner in sources and not _has_content_of(sources[inner], path)
                if is_last or (inner not in sources and not is_made):
                    self.orphans.append(name)
                elif self._is_unchanged(name):
                    self._remove(name)
                else:
                    self.edited.append(name)

    def _claim(self, name: str, target: Path | None = None) -> Path:
        """The path of a file that this split has. A link there is removed, unless it leads to `target`."""
        self._placed.add(name)
        goal = self.out / name
        if goal.parent not in self._checked:
            if not goal.parent.resolve().is_relative_to((self.out / name.partition("/")[0]).resolve()):
                hint = "remove the link; the split brings the files of each side itself"
                raise VidmemError("a folder of the split", "a link to another folder", str(goal.parent), hint)
            self._checked.add(goal.parent)
        if goal.is_symlink() and (target is None or os.path.realpath(goal) != os.path.realpath(target)):
            goal.unlink()
            if target is None:
                self.unlinked.append(name)
        return goal

    def _is_unchanged(self, name: str) -> bool:
        """Copies are recorded by their size and time, and other files by their hash."""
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
        self.recipes.pop(name, None)
        with suppress(OSError):  # the folder has other files
            for folder in Path(name).parents[:-2]:
                (self.out / folder).rmdir()

    def _save(self) -> None:
        record = {"source": self._source, "against": self._against, "sides": self.sides}
        record |= {"written": self._written, "recipes": self.recipes}
        save_text(self.out / RECORD, json.dumps(record, indent=2, sort_keys=True) + "\n")  # ASCII holds any name of a file


def make_link(goal: Path, file: Path) -> None:
    """Make a relative link, which holds when both folders move. Raises VidmemError where links are not allowed."""
    why = "none was made"
    try:
        goal.symlink_to(Path(relative(file.resolve(), goal.parent.resolve())))
    except OSError as error:
        why = str(error.strerror)
    if not goal.is_symlink():
        hint = "add --copy (in Python copy=True); Windows allows links only in its developer mode"
        raise VidmemError("a folder in which links are allowed", why, str(goal.parent), hint)


def _has_content_of(source: Path, copy: Path) -> bool:
    return not file_fault(source) and (_state(source) == _state(copy) or _hash(source) == _hash(copy))


def _hash(file: Path) -> str:
    return hash_file(file)[:HASH_DIGITS]


def _state(file: Path) -> str:
    return f"{file.stat().st_size} {file.stat().st_mtime_ns}"
