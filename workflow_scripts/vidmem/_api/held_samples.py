"""The samples that a metric has been given since its last reset. They lie on disk, in the forms in which `scan` stores them."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from .._base.machine.system import stand_in
from ..errors import VidmemError
from .array_files import needing_room
from .configuring import SAMPLES, Keys, is_in_memory, side_keys


class Batch(NamedTuple):
    """The samples of one update: their keys, whether we have named their files or folders, and whether all were in memory."""

    keys: Keys
    has_made_up_names: bool
    was_in_memory: bool

    @property
    def path(self) -> Path:
        """Their folder or file."""
        return Path(self.keys["path"])


class SentFile(NamedTuple):
    """A file of a batch on its way to another rank. Its name begins with that of the batch's path."""

    number: int
    batch: Batch
    name: str
    content: bytes


class HeldSamples:
    """Batches of samples in a folder of their own.

    Args:
        reading: keys that say how samples are read; see `scan`.
    """

    def __init__(self, folder: Path, reading: Mapping[str, Any]) -> None:
        self._folder = folder
        self._reading = reading
        self._batches: list[Batch] = []

    @needing_room()
    def add(self, samples: Any) -> None:
        """Store what `scan` takes as samples. After an error, nothing of them is held."""
        parent = _emptied(self._folder / f"own/{len(self._batches)}")
        keys = side_keys(SAMPLES, samples, self._reading, parent)
        in_memory = is_in_memory(keys, parent)
        batch = Batch(keys, has_made_up_names=in_memory, was_in_memory=in_memory)
        _copy_linked_files(parent)
        if batch not in self._batches:  # a folder of the user, which is read only later
            self._batches.append(batch)

    def clear(self) -> None:
        """Forget all samples, and delete their files."""
        self._batches = []
        shutil.rmtree(self._folder, ignore_errors=True)

    def files(self) -> Iterator[SentFile]:
        """Every file of every batch, for `joined` on another rank."""
        for number, batch in enumerate(self._batches):
            for name, file in _files_in(batch.path).items():
                yield SentFile(number, batch, name, file.read_bytes())

    @needing_room()
    def joined(self, sent: Iterable[tuple[int, SentFile]]) -> Batch | None:
        """These samples and those of other ranks as one batch; None without any.

        Raises:
            VidmemError: one of several batches is a part of a file.
        """
        batches = {f"batch-{number}": batch for number, batch in enumerate(self._batches)} | self._stored(sent)
        if len(batches) <= 1:
            return next(iter(batches.values()), None)
        folder = _emptied(self._folder / SAMPLES)
        for name, batch in batches.items():
            if "only" in batch.keys:
                raise VidmemError("whole files", f"a part of {batch.path}", "one of several updates", "give its array itself")
            link = folder / name / batch.path.name if batch.path.is_file() else folder / name
            link.parent.mkdir(exist_ok=True)
            stand_in(batch.path, link)
        first, *others = batches.values()
        shared = {key: value for key, value in first.keys.items() if all(other.keys.get(key) == value for other in others)}
        in_memory = all(batch.was_in_memory for batch in batches.values())
        return Batch(shared | {"path": str(folder)}, has_made_up_names=True, was_in_memory=in_memory)

    def _stored(self, sent: Iterable[tuple[int, SentFile]]) -> dict[str, Batch]:
        """Write the files of other ranks in place of those that they sent before, and return their batches by name.

        A folder that several ranks were given counts once, unless they see other files in it, as on disks of their own.
        """
        folder = _emptied(self._folder / "received")
        originals = {}
        for rank, file in sent:
            name = f"batch-{file.number}-of-rank-{rank}"
            path = folder / name / file.name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(file.content)
            originals[name] = file.batch
        batches = {}
        versions = {batch.path: [batch.path] for batch in self._batches}
        for name, batch in originals.items():
            copy, known = folder / name / batch.path.name, versions.setdefault(batch.path, [])
            if not any(_are_equal(copy, version) for version in known):
                known.append(copy)
                batches[name] = batch._replace(keys=batch.keys | {"path": str(copy)})
        return batches


def _files_in(path: Path) -> dict[str, Path]:
    """The files in a folder, or a single file, by names that begin with that of the path."""
    found = (Path(folder, name) for folder, _, names in os.walk(path, followlinks=True) for name in names)
    return {file.relative_to(path.parent).as_posix(): file for file in ([path] if path.is_file() else found)}


def _are_equal(path: Path, other: Path) -> bool:
    files, others = _files_in(path), _files_in(other)
    return files.keys() == others.keys() and all(files[name].read_bytes() == others[name].read_bytes() for name in files)


def _emptied(folder: Path) -> Path:
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    return folder


def _copy_linked_files(folder: Path) -> None:
    """Replace the links to single files by copies. A training may write its next sample to the same path."""
    for link in [path for path in folder.rglob("*") if path.is_symlink() and path.is_file()]:
        source = link.resolve()
        link.unlink()
        shutil.copyfile(source, link)
