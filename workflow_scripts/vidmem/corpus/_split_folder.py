"""The folder that `vidmem split` fills: links to the user's files, or copies, with their captions. The source is only read."""

from __future__ import annotations

import hashlib
import io
import json
import os
import re
import shutil
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path

import pandas as pd
from PIL import Image

from ..base._system import legal_name, relative
from ..base.list_cells import find_columns
from ..base.store import save_json, write_atomic
from ..errors import ClipError, VidmemError
from ._captions import FILE, LISTS, PATH_LISTS, PROMPT_LISTS, key_of
from ._contents import content_at
from ._places import FRAMES, files_of, parse_part
from ._reels import Reel
from ._tree import is_packed
from .item import VIDEO_SUFFIXES, Item

RECORD = ".vidmem-split.json"
"""File by which a folder is known to be ours. It has the side of each item, and the hashes of what was written."""
COMPANION = re.compile(r"(.+?)(?:[-_]mask(?:label)?)?\.[^.]+", re.S)
"""Name of a caption, a mask or a cache, with the name or the stem of the file that it belongs to."""


def loose_files(item: Item) -> list[Path]:
    """The files of an item; none if it lies inside an archive or an array."""
    kind, *values = parse_part(item.place.part)
    return [*map(Path, files_of(*item.place))] if not item.place.part or (kind == FRAMES and not values[-1]) else []


class SplitFolder:
    """A new or empty folder, or one that an earlier split of the same source has made.

    Attributes:
        sides: name of an item, or the fingerprint of its content -> the side on which it was placed.

    Raises:
        VidmemError: it is any other folder, or lies inside the source; or an earlier split had another set, and
            `against` names none.
    """

    def __init__(self, out: Path, source: Path, against: Sequence[Path] = ()) -> None:
        self.out, self._root = out, source if source.is_dir() else source.parent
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
        self._companions, self._unpacked = cache(self._listed), dict[str, str]()

    def fill(self, placed: Mapping[str, Sequence[Item]], every: Sequence[Item], copy: bool) -> list[str]:
        """Put items on their sides, and remove our links whose files are gone. Return a line for each item that failed.

        Args:
            every: all images and videos of the source. None of them is taken for the side file of another.
        """
        self._footage = {file for item in every for file in loose_files(item) or [Path(item.place.file)]}
        failed, self._placed = list[str](), set[Path]()
        self._save()  # first, so that a killed run finds its sides again
        try:
            for side, items in placed.items():
                (folder := self.out / side).mkdir(exist_ok=True)
                names = dict[Path, Item]()
                for item in items:
                    try:
                        names[self._add(item, folder, copy)] = item
                    except ClipError as error:
                        failed.append(f"{item.name}: {error.reason}")
                self._add_lists(names, folder)
            failed += self._leftovers([*placed])
        except OSError as error:
            raise VidmemError("a folder that takes the files", error, str(self.out), "make room, or name another") from error
        finally:
            self._save()
        return failed

    def _leftovers(self, sides: Sequence[str]) -> list[str]:
        """Remove the links that lead nowhere, or to an item of another side. A copy may be the last, so it is only named."""
        footage = {file.resolve() for file in self._footage}
        others = [path for side in sides for path in (self.out / side).rglob("*") if path not in self._placed]
        for link in (path for path in others if path.is_symlink() and (not path.exists() or path.resolve() in footage)):
            link.unlink()
        names = (path.relative_to(self.out).as_posix() for path in others if path.is_file())
        return [f"{name}: its source is gone, so it may leak" for name in sorted(names) if name in self._written]

    def _bring(self, file: Path, goal: Path, copy: bool) -> None:
        """Link or copy a file. What is there stays, except for outdated links, and outdated copies that nobody has edited."""
        self._placed.add(goal)
        if goal.is_symlink() and (copy or goal.resolve() != file.resolve()):
            goal.unlink()
        key, is_there = goal.relative_to(self.out).as_posix(), os.path.lexists(goal)
        if not copy and not is_there:
            goal.parent.mkdir(parents=True, exist_ok=True)
            _link(goal, file)
        elif not is_there or (not goal.is_symlink() and _state(file) != _state(goal) == self._written.get(key)):
            with file.open("rb") as opened:
                write_atomic(goal, lambda written: shutil.copyfileobj(opened, written))
            os.utime(goal, ns=(file.stat().st_atime_ns, file.stat().st_mtime_ns))
            self._written[key] = _state(goal)

    def _save(self) -> None:
        record = {"source": self._source, "against": self._against, "sides": self.sides, "written": self._written}
        save_json(self.out / RECORD, record)

    def _name_of(self, file: Path) -> Path:
        """Place of a file below a side. A list may name files anywhere."""
        whole, root = Path(os.path.abspath(file)), os.path.abspath(self._root)
        return whole.relative_to(root if whole.is_relative_to(root) else whole.anchor)

    def _listed(self, folder: Path) -> Mapping[str, list[Path]]:
        found = defaultdict[str, list[Path]](list)
        for file in folder.iterdir():
            if file not in self._footage and (named := COMPANION.fullmatch(file.name)) and file.is_file():
                is_footage = is_packed(file) or file.suffix.lower() in VIDEO_SUFFIXES
                found[named[1]] += [file] * (not is_footage or file.suffix == ".npz")  # that of an image has its latents
        return found

    def _add(self, item: Item, folder: Path, copy: bool) -> Path:
        """Place an item with its side files and its caption; return its name below the side."""
        if files := loose_files(item):
            if not files[0].is_file():
                raise ClipError("missing", "there is no such file")
            # The caption of a video of frames has the name of their folder, or their name without its number.
            frames = files[0].parent if (self._root / item.name).is_dir() else files[0].with_name(_unnumbered(files[0]))
            own, stem = (frames, frames.name) if item.place.part else (files[0], files[0].stem)
            beside = [file for key in dict.fromkeys((stem, own.name)) for file in self._companions(own.parent).get(key, ())]
            for file in (*files, *beside):
                self._bring(file, folder / self._name_of(file), copy)
            name, has_text = self._name_of(own), any(file.suffix.lower() in (".txt", ".caption") for file in beside)
        else:
            name, has_text = self._unpack(item, folder), False
            stem = name.stem if (folder / name).is_file() else name.name
        if item.caption and not has_text:
            self._write(folder / name.with_name(f"{stem}.txt"), f"{item.caption}\n".encode())
        return name

    def _unpack(self, item: Item, folder: Path) -> Path:
        """No link leads into an archive or an array. A member is copied, and pixels become PNG files."""
        content = content_at(item.place)
        *above, last = (legal_name(part.replace("#", "_")) for part in item.name.split("/") if part.strip("."))
        name = Path(*(part.replace(".", "_") for part in above), last)
        if self._unpacked.setdefault(name.as_posix().replace(".", "_"), item.name) != item.name:
            name = name.with_name(last := f"{item.clip_id[-8:]}-{last}")
        if isinstance(content, Reel):
            name = name.with_name(last.replace(".", "_"))
            for number in range(len(content.seconds)):
                self._write(folder / name / f"{number:06d}.png", _png(content.frame(number)[0]))
        elif isinstance(content, bytes | Path):
            self._write(folder / name, content if isinstance(content, bytes) else content.read_bytes())
        else:
            self._write(folder / (name := name.with_name(f"{last.replace('.', '_')}.png")), _png(content[0]))
        return name

    def _add_lists(self, names: Mapping[Path, Item], folder: Path) -> None:
        """Lists of captions in the forms that trainers look for, with the rows of one side."""
        keys = {key_of(name) for name in names}
        for parent in {parent for name in names for parent in name.parents}:
            for file in (file for listed in LISTS if (file := self._root / parent / listed).is_file()):
                with suppress(ValueError, AttributeError):  # the side file of another tool
                    self._write(folder / parent / file.name, _rows_of(file, parent, keys))
        places = self._root, Path(os.path.abspath(self._root)).parent
        found = [
            [name for name in kind if any((place / name).is_file() for place in places)] for kind in (PATH_LISTS, PROMPT_LISTS)
        ]
        if all(found) and any("caption_lists" in item._read_as for item in names.values()):
            lines = [(name.as_posix(), " ".join(item.caption.split())) for name, item in names.items()]
            for (listed, *_), column in zip(found, zip(*lines)):
                self._write(folder / listed, os.fsencode("".join(f"{line}\n" for line in column)))

    def _write(self, path: Path, content: bytes) -> None:
        """Write a file of ours, unless somebody has edited it since."""
        self._placed.add(path)
        key, digest = path.relative_to(self.out).as_posix(), hashlib.sha256(content).hexdigest()[:16]
        present = hashlib.sha256(path.read_bytes()).hexdigest()[:16] if path.exists() else None
        if present in (None, self._written.get(key)) and present != digest:
            write_atomic(path, lambda file: file.write(content))
        self._written |= {key: digest} if present in (None, digest, self._written.get(key)) else {}


def _link(goal: Path, file: Path) -> None:
    """Make a relative link, which holds when both folders move. Raises VidmemError where links are not allowed."""
    why = "none was made"
    try:
        goal.symlink_to(Path(relative(file.resolve(), goal.parent.resolve())))
    except OSError as error:
        why = str(error.strerror)
    if not goal.is_symlink():
        hint = "add --copy (in Python copy=True); Windows allows links only in its developer mode"
        raise VidmemError("a folder in which links are allowed", why, str(goal.parent), hint)


def _unnumbered(frame: Path) -> str:
    return re.sub(r"[-_. ]*\d+\D*$", "", frame.stem) or "frames"


def _png(pixels: object) -> bytes:
    Image.fromarray(pixels).save(buffer := io.BytesIO(), "PNG")  # type: ignore[arg-type]
    return buffer.getvalue()


def _rows_of(file: Path, parent: Path, keys: set[str]) -> bytes:
    """A list of LISTS in a folder below the root, with the rows of some files."""

    def is_kept(row: Mapping[str, object]) -> bool:
        if not (column := find_columns([*row.keys()], FILE)):
            raise ValueError("no column of files")
        stated = row[column["file_name"]]
        return key_of(parent / str(stated).replace("\\", "/")) in keys

    if file.suffix == ".jsonl":
        lines: Iterator[bytes] = filter(bytes.strip, file.read_bytes().splitlines())
        return b"".join(line + b"\n" for line in lines if is_kept(json.loads(line)))
    is_text = file.suffix == ".csv"
    table = pd.read_csv(file, dtype=str, keep_default_na=False, encoding="utf-8-sig") if is_text else pd.read_parquet(file)
    table = table.loc[[*map(is_kept, table.to_dict("records"))]]
    return table.to_csv(index=False).encode() if is_text else table.to_parquet(index=False)


def _state(file: Path) -> str:
    return f"{file.stat().st_size} {file.stat().st_mtime_ns}"
