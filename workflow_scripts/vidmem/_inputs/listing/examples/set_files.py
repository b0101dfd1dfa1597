"""All files of a training set under their relative names: its footage, and whatever lies around it."""

from __future__ import annotations

import os
import posixpath
import re
from codecs import BOM_UTF8
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ...._base.file_contents import mark_of
from ...._base.folder_walk import entries_of
from ...._base.identity import hash_text
from ...._base.machine.faults import suppress_file_faults
from ...._base.machine.system import relative
from ...._base.reasons import Code, code_of
from ....errors import ClipError
from ...datasets.formats.archives import open_archive, read_member
from ...datasets.items.item import IMAGE_SUFFIXES, VIDEO_SUFFIXES, Item, Place
from ...datasets.items.places import ARRAY, FRAMES, MEMBER, PAGE, Runs, files_of, frames_from, parse_part, part_text, runs_of
from ...datasets.items.roles import OTHER_SIDE, SIDE_FILES
from ...video.files import check_readable
from ..folders.caption_lists import PATH_LISTS, PROMPT_LISTS
from ..folders.episode_lists import folder_of
from ..folders.named_files import walk_source
from ..folders.tree import is_hidden, matcher
from .part_names import ending_of, folders_above, of_folder

FOOTAGE_ENDINGS = IMAGE_SUFFIXES | VIDEO_SUFFIXES
MAX_BLANK_BYTES = 64


def loose_files(item: Item) -> list[Path]:
    """The files of an item; none if it lies inside an archive, an array or a table."""
    kind, *values = parse_part(item.place.part)
    if not item.place.part or (kind == FRAMES and not values[-1]):
        return [*map(Path, files_of(*item.place))]
    return []


def is_footage(name: str) -> bool:
    """Whether a file is an image or a video by its ending."""
    return ending_of(name) in FOOTAGE_ENDINGS


class SetFiles:
    """The files of one source of the configuration. A member of an archive is named as if the archive were a folder.

    A list has the files that it names and those around them.

    Attributes:
        root: the folder that names are relative to. A name that leads out of it begins with '../'.
        subject: name of the list or archive that stands for a folder; '' for a folder.
        listed: all that the source lists.
        items: clip id -> item, without the side files.
        places: name -> where the file or member lies. An archive with items is there only by its members.
        footage: name -> clip ids of the items that it holds, or of which it is a frame.
        names: clip id -> the names of its footage.
        videos_of_frames: the name that a video of frames would have as a file, without an ending -> its clip id.
        archives: name -> the names of its members, in their order.
        excluded: the names that the key `exclude` matches, and those of files that hold only arrays of another side.
        stored_twice: the names of the files with an array that repeats other items.
    """

    def __init__(self, source: Mapping[str, Any], items: Sequence[Item]) -> None:
        path = Path(os.path.abspath(folder_of(Path(source["path"]))))
        self.root = path if path.is_dir() else path.parent
        self.subject = "" if path.is_dir() else path.name
        self.is_list = source["kind"] == "list"
        self.listed = items
        self.items = {item.clip_id: item for item in items if code_of(item.problem) not in SIDE_FILES}
        self.places: dict[str, Place] = {}
        self.footage = defaultdict[str, list[str]](list)
        self.names: dict[str, list[str]] = {}
        self.videos_of_frames: dict[str, str] = {}
        self.archives: dict[str, list[str]] = {}
        self._runs: dict[str, Runs] = {}
        for file in [path] if self.subject else (entry.path for entry in walk_source({**source, "path": path})):
            self.add(file)
        for item in items:
            if _member_of(item):
                self._open(item.place.file)
        for item in self.items.values():
            self.names[item.clip_id] = self._names_of(item)
            for name in self.names[item.clip_id]:
                self.footage[name].append(item.clip_id)
        for file in self._around_listed() if self.is_list else self._lists_above():
            self.add(file)
        for name in self.archives:
            self.places.pop(name, None)
        self.excluded = set(filter(matcher(source.get("exclude", ())), self.places))
        other_side = {self._names_of(item)[0] for item in items if code_of(item.problem) in OTHER_SIDE}
        self.excluded |= other_side - self.footage.keys()
        self.stored_twice = {self._names_of(item)[0] for item in items if code_of(item.problem) is Code.STORED_TWICE}

    def name_of(self, file: Path | str) -> str:
        """The name of a file on the disk."""
        return relative(file, self.root)

    def add(self, file: Path | str) -> str:
        """Count a file on the disk as one of the set, and return its name."""
        name = self.name_of(file)
        self.places[name] = Place(os.path.abspath(file))
        return name

    def is_hidden(self, name: str) -> bool:
        """Whether a file is hidden, or lies in a hidden folder."""
        return is_hidden(posixpath.basename(name) if name.startswith("../") else name)

    def read(self, name: str, most: int) -> bytes:
        """The content of a file or member; empty if it cannot be read, or has more than `most` bytes."""
        file, part = self.places[name]
        with suppress_file_faults(OSError, ClipError):
            if part:
                content = read_member(Path(file), parse_part(part)[1])
                return content if len(content) <= most else b""
            check_readable(Path(file))
            if os.path.getsize(file) <= most:
                return Path(file).read_bytes()
        return b""

    def is_blank(self, name: str) -> bool:
        """Whether a text has nothing but blanks. One that cannot be read may have more."""
        file, part = self.places[name]
        content = self.read(name, MAX_BLANK_BYTES)
        with suppress_file_faults(OSError, ClipError):
            size = open_archive(Path(file)).members[parse_part(part)[1]].size if part else os.path.getsize(file)
            return size == len(content) and not content.removeprefix(BOM_UTF8).strip()
        return False

    def digest(self, results: str) -> str:
        """What changes when a file is added, removed, or changed. Hidden files and the folder of our `results` do not count."""
        states = []
        own = f"{self.name_of(results)}/"
        for name, place in sorted(self.places.items()):
            if not (self.is_hidden(name) or name.startswith(own)):
                with suppress_file_faults(OSError, ValueError):
                    size, version = mark_of(place.file)
                    states.append(f"{name!a} {size} {version} {os.path.islink(place.file)}")
        return hash_text(*states)[:12]

    def _open(self, file: str) -> None:
        archive = self.name_of(file)
        if archive not in self.archives:
            members = open_archive(Path(file)).members
            places = {f"{archive}/{member}": Place(file, part_text(MEMBER, member)) for member in members}
            self.archives[archive] = list(places)
            self.places |= places

    def _names_of(self, item: Item) -> list[str]:
        kind, *values = parse_part(item.place.part)
        container = self.name_of(item.place.file)
        if kind != FRAMES and (member := _member_of(item)):
            return [f"{container}/{member}"]
        if kind != FRAMES:
            found = (place.file for place in item.places if os.path.lexists(place.file))
            return [self.add(next(found, item.place.file))]
        if first := _member_of(item):
            if container not in self._runs:
                self._runs[container] = runs_of(self.archives[container])
            frames = frames_from(f"{container}/{first}", values[1], values[2], self._runs[container])
        else:
            frames = [self.add(file) for file in loose_files(item)]
        folder, file = posixpath.split(frames[0])
        unnumbered = re.sub(r"[-_. ]*\d+\D*$", "", posixpath.splitext(file)[0]) or "frames"
        self.videos_of_frames[folder if item.name == folder else posixpath.join(folder, unnumbered)] = item.clip_id
        return frames

    def _lists_above(self) -> Iterator[Path]:
        """The trainers of CogVideoX keep videos.txt and prompts.txt beside the folder of the videos."""
        if any("caption_lists" in item.read_as for item in self.items.values()):
            above = (self.root.parent / name for name in (*PATH_LISTS, *PROMPT_LISTS) if name not in self.places)
            yield from filter(Path.is_file, above)

    def _around_listed(self) -> Iterator[Path]:
        """The files in the folders of listed files, in the folders above, and in parallel folders such as labels/."""
        listed = {posixpath.dirname(name) for name in self.footage}
        folders = listed | {""}
        parallel: dict[str, list[str]] = {}
        for folder in listed:
            for above in folders_above(f"{folder}/") if folder and not folder.startswith("..") else ():
                parent = posixpath.dirname(above)
                if parent not in parallel:
                    beside = (entry.path for entry in entries_of(self.root / parent) if entry.folder)
                    parallel[parent] = [self.name_of(path) for path in beside if of_folder(path.name).role]
                folders.add(parent)
                folders.update(other + folder.removeprefix(above) for other in parallel[parent])
        for folder in sorted(folders):
            if os.path.isdir(self.root / folder):
                yield from (entry.path for entry in entries_of(self.root / folder) if not entry.folder and not entry.problem)


def _member_of(item: Item) -> str:
    """The name of an item, or of its first frame, in its archive; '' if it lies in none."""
    kind, *values = parse_part(item.place.part)
    if kind == ARRAY:
        return values[5].get("member", "") if values[5:] else ""
    return values[-1] if kind in (MEMBER, FRAMES, PAGE) else ""
