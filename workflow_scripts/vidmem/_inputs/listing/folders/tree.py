"""The files below a folder, with the members of its archives among them.

This module uses the standard library only.

Special cases:
    * No folder is entered twice, even if several links lead to it. A link that points nowhere is `missing`, and a folder that
      may not be entered is `skipped`.
    * A member of an archive is named as a file in a folder is: `part.zip/cat.png`.
"""

from __future__ import annotations

import fnmatch
import glob
import re
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ...._base.folder_walk import ATTRIBUTES, Entry
from ...._base.machine.faults import suppress_file_faults
from ...._base.where import OfSource
from ....errors import ClipError, VidmemError
from ...datasets.arrays.containers.signatures import START_BYTES, may_be_container
from ...datasets.formats.cells import holds_media
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import Place, is_event_file, not_read
from ...datasets.items.places import MEMBER, part_text
from ...datasets.items.roles import READS_GUESSED
from ...video.files import File, check_file, open_content
from ...video.tiff_pages import is_stack
from .endings import rules_out_arrays
from .named_files import walk_source

if TYPE_CHECKING:
    from ...datasets.formats.archives import Archive, Member


ARCHIVES = (".zip", ".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tbz2", ".tar.xz", ".txz")
CHECKPOINTS = (".pth.tar", ".pt.tar", ".ckpt.tar")
"""Endings that PyTorch's examples give to weights. Such a file is no tar."""
UNPACKED_GB = 20.0
"""Most gigabytes that a compressed file may unpack to, unless the key max_unpacked_gb says otherwise."""
ARRAYS = (".npy", ".npz")
HIDDEN_FOLDERS = ("__MACOSX", "@eaDir", "$RECYCLE.BIN")
"""Folders of operating systems and file servers that have no dot in front."""


def is_archive(name: str) -> bool:
    """Whether a file is a zip or a tar, by its name.

    >>> [is_archive(name) for name in ("part.TAR.GZ", "best.pth.tar", "a.7z")]
    [True, False, False]
    """
    return name.lower().endswith(ARCHIVES) and not name.lower().endswith(CHECKPOINTS)


def is_packed(path: Path | str) -> bool:
    """Whether a file may stand for a folder: an archive, an array, an event file, a Parquet file or a TIFF stack."""
    path = Path(path)
    if is_archive(path.name) or path.suffix.lower() in ARRAYS or is_event_file(path) or holds_media(path) or is_stack(path):
        return True
    return not rules_out_arrays(path.name) and may_be_container(path.name, _start_of(path))


def _start_of(file: File) -> bytes:
    with suppress_file_faults(OSError, ValueError):
        if isinstance(file, bytes) or file.is_file():  # opening a pipe would wait for ever
            with open_content(file) as content:
                return content.read(START_BYTES)
    return b""


def matcher(patterns: Iterable[str]) -> Callable[[str], bool]:
    """A test of relative paths. A pattern names files or folders at any depth, or from the top if it begins with a slash.

    >>> [matcher(["*.7z", "/val"])(name) for name in ("a/b.7z", "val/1.png", "a/val/1.png")]
    [True, True, False]
    """
    given = [pattern.removeprefix(".") if pattern.startswith("./") else pattern for pattern in patterns]
    full = [(pattern if pattern.startswith("/") else f"*/{pattern}").rstrip("/") for pattern in given]
    found = re.compile("|".join(fnmatch.translate(one + below) for one in full for below in ("", "/*")) or "(?!)")
    return lambda name: bool(found.match(f"/{name}"))


def _with_all_but(is_excluded: Callable[[str], bool], patterns: list[str]) -> Callable[[str], bool]:
    """A test that also excludes each path which lies neither below one of some patterns nor on the way to one."""

    def is_along(name: str, pattern: str) -> bool:
        return all(map(fnmatch.fnmatchcase, name.split("/"), pattern.split("/")))

    return lambda name: is_excluded(name) or not any(is_along(name, pattern) for pattern in patterns)


def is_hidden(name: str) -> bool:
    """Whether a relative path leads through a hidden folder, or names a hidden file."""
    return any(part.startswith(".") or part in HIDDEN_FOLDERS for part in name.split("/"))


class Tree:
    """What a source of the configuration has below its path, without what its key `exclude` names.

    A member of an archive has the path that it would have if the archive were a folder. No such path is opened.

    Args:
        matters: whether a member, with its name, is footage, or may hold some. An archive without any stays a file.

    Attributes:
        root: the folder that names are relative to.
        entries: files, members and problems, sorted by the parts of their paths.
        excluded: the files that `exclude` names.
        most_gb: the key max_unpacked_gb.
        included, is_excluded: whether the key `include`, or `exclude`, names a relative path.

    Raises:
        VidmemError: the path is no folder, archive or array, or may not be entered.
    """

    def __init__(self, source: Mapping[str, Any], matters: Callable[[str, Member], bool]) -> None:
        path, excluded = Path(source["path"]), matcher(source.get("exclude", ()))
        packed = is_packed(path) and path.is_file()
        self.root, self.most_gb = path.parent if packed else path, source.get("max_unpacked_gb", UNPACKED_GB)
        self.included = matcher([*source.get("include", ()), *filter(is_hidden, source.get("only", ()))])
        self._reads_hidden = bool(source.get(READS_GUESSED))
        self._members = dict[Path, tuple[Path, str]]()
        found = [Entry(path)] if packed else walk_source(source)
        if not packed and found and found[0].path == path:
            raise VidmemError("a folder", found[0].problem or "a file", OfSource(path, source["name"]))
        if packed and "only" in source:
            excluded = _with_all_but(excluded, [f"{glob.escape(path.name)}/{pattern}" for pattern in source["only"]])
        self.is_excluded = excluded
        self._skipped, self._joined = len(self.root.parts), set[Path]()
        self.entries, self.excluded = list[Entry](), list[Path]()
        for entry in found:
            for inner in [entry] if (gone := excluded(self.name(entry.path))) else self._opened(entry, matters):
                if gone or (inner.path in self._members and excluded(self.name(inner.path))):
                    self.excluded.append(inner.path)
                else:
                    self.entries.append(inner)

    def name(self, path: Path) -> str:
        """A path relative to the root."""
        return "/".join(path.parts[self._skipped :])

    def is_hidden(self, path: Path) -> bool:
        """Whether a file is hidden, and not asked for."""
        return is_hidden(name := self.name(path)) and not self.included(name) and not self._reads_hidden

    def loose_files(self) -> list[Path]:
        """The files that are neither hidden nor inside an archive."""
        paths = (entry.path for entry in self.entries if not entry.problem)
        return [path for path in paths if not self.is_member(path) and not self.is_hidden(path)]

    def is_member(self, path: Path) -> bool:
        """Whether a path lies in an archive."""
        return path in self._members

    def place(self, path: Path) -> Place:
        """Where a file or a member lies."""
        archive, name = self._members.get(path, (path, ""))
        return Place(str(archive), part_text(MEMBER, name) if name else "")

    def member(self, path: Path) -> Member:
        """The member at a path."""
        from ...datasets.formats.archives import open_archive

        archive, name = self._members[path]
        return open_archive(archive, self.most_gb).members[name]

    def size(self, path: Path) -> int:
        """Bytes of a file or a member; 0 if it is gone."""
        with suppress_file_faults(OSError, ClipError):
            return self.member(path).size if path in self._members else path.stat().st_size
        return 0

    def content(self, path: Path, most: int | None = None) -> File:
        """A file, or the bytes of a member, at most the first `most`. Raises ClipError if these cannot be read."""
        if path not in self._members:
            return path
        from ...datasets.formats.archives import bytes_of

        return bytes_of(self.member(path), most)

    def start(self, path: Path) -> bytes:
        """The first bytes of a file or a member, which tell its format; none if they cannot be read."""
        if path not in self._members:
            return _start_of(path)
        from ...datasets.formats.archives import member_start

        with suppress_file_faults(ClipError):
            return member_start(self.member(path), START_BYTES)
        return b""

    def is_joined(self, path: Path) -> bool:
        """Whether a path lies behind the first end mark of a tar."""
        return path in self._joined

    def _archive(self, path: Path) -> Archive:
        """Open an archive. That it exceeds a limit is remembered, because every job would unpack it up to the limit again."""
        from ...datasets.formats.archives import open_archive

        def refusal() -> str:
            try:
                open_archive(path, self.most_gb)
            except ClipError as error:
                if error.status != "skipped":
                    raise
                return error.reason
            return ""

        check_file(path)
        with Guesses("archive", path) as guesses:
            reason = guesses.of(f"limit {self.most_gb}", [path], refusal)
        if reason:
            raise ClipError("skipped", reason)
        return open_archive(path, self.most_gb)

    def _opened(self, entry: Entry, matters: Callable[[str, Member], bool]) -> list[Entry]:
        path = entry.path
        if entry.problem or not is_archive(path.name) or path.name.startswith(ATTRIBUTES) or self.is_hidden(path):
            return [entry]
        try:
            members, _, damage = self._archive(path)
        except ClipError as error:
            return [Entry(path, not_read(error.reason), error.status)]
        rest = [Entry(path, not_read(damage), "undecodable")] if damage else []
        if not any(map(matters, members, members.values())):
            return rest or [entry]
        self._members |= {path / name: (path, name) for name in members}
        self._joined |= {path / name for name, member in members.items() if member.joined}
        return rest + [Entry(path / name) for name in sorted(members, key=lambda name: name.split("/"))]
