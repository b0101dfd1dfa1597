"""Captions of the files in a folder: their names, texts beside them, lists, or their own metadata. Standard library only.

Special cases:
    * A folder of frames `walk/` takes its caption from `walk.txt` beside it, or from `caption.txt` in it. An array takes the
      text beside it, or its own prompts.
    * The prompt in an image's metadata is read from PNG files, and from ComfyUI's WebP files. A video takes the prompt of the
      image with its name.
    * The number in a folder name such as `10_name` is not read as repeats if it has a leading zero or more than three digits.
      Nor are resolutions, days, or three or more folders with consecutive numbers.
"""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping
from contextlib import suppress
from functools import cache, cached_property
from pathlib import Path
from types import MappingProxyType
from typing import Any, NamedTuple

from ...._base.file_faults import file_fault
from ...._base.folder_walk import Entry
from ...._base.lists.caption_text import LONGEST, decode_caption, no_caption
from ...._base.lists.list_cells import first_caption, first_line
from ...._base.lists.list_columns import find_columns
from ...._base.reasons import reworded
from ....errors import ClipError, VidmemError
from ...datasets.items.guesses import spread
from ...video.files import POINTER, POINTER_START, File
from ...video.headers import embedded_prompt
from .caption_lists import CaptionLists, json_of, key_of, stated_caption, target_of
from .tree import Tree

LISTS = frozenset({"metadata.jsonl", "metadata.csv", "metadata.parquet"})
"""Lists with the captions of the files around them, as the hub's own tools read and write them."""
FILE = ("file_name|video_file_name|image_file_name|video|image",)
CAPTION = ("caption|text|prompt|description",)
"""Column of a user's captions, with the names that other tools give it."""
_TEXTS = (".txt", ".caption")
"""Endings of a text beside a file. The first one that is there counts."""
_MANY, _PROBED = 200, 16
"""If a folder has more than _MANY images, and _PROBED of them have no prompt in their metadata, the others are not opened."""


class Caption(NamedTuple):
    """A caption, what was noticed of it, and the convention by which it was found; see Item.read_as."""

    text: str = ""
    noticed: str = ""
    read_as: str = ""


class FolderCaptions:
    """Captions of a folder.

    Args:
        entries: what lies in the folder.
        wanted: endings of its footage.
        how: 'filename' for the files' names, 'sidecar' for texts beside them, lists and metadata, or 'none'.
        tree, keys: the tree of the entries, and the keys of its source.
    """

    def __init__(
        self,
        entries: Collection[Entry],
        wanted: Collection[str],
        how: str,
        tree: Tree | None = None,
        keys: Mapping[str, Any] = MappingProxyType({}),
    ):
        self.how, self._tree, self._whole = how, tree, keys.get("caption_lines", "all") == "all"
        self._all = [entry.path for entry in entries if not entry.folder] if how == "sidecar" else []
        self._footage = [path for path in self._all if path.suffix.lower() in wanted]
        self.texts: dict[Path, Path] = {}
        for ending in [keys["caption_extension"].lower()] if "caption_extension" in keys else reversed(_TEXTS):
            texts = sorted((path for path in self._all if path.suffix.lower() == ending), reverse=True)  # .txt replaces .TXT
            self.texts |= {path.with_suffix(""): path for path in texts}
        self.lists = [path for path in self._all if path.name.lower() in LISTS and _names_files(path)]
        self.listed = _listed(self.lists, self._footage)
        self.files = {*filter(None, map(self._text_beside, self._footage)), *self.lists}
        """Files that only hold captions."""
        self._has_prompts = cache(self._probe)
        self._stated = self._stated_elsewhere()

    def of(self, path: Path) -> tuple[str, str]:
        """Caption of a file, and what was noticed of it."""
        return self.of_file(path)[:2]

    def of_file(self, path: Path, preview: Path | None = None) -> Caption:
        """Caption of an image or a video. The prompt in the metadata of a video's preview is that of the video."""
        if self.how == "filename":
            return Caption(*decode_caption(os.fsencode(path.stem.replace("_", " "))))
        if beside := self._text_beside(path):
            return self._read(beside, beside.with_suffix("") == path.with_suffix("") and beside.suffix.lower() == ".txt")
        if listed := self.listed.get(key_of(path)):
            return Caption(*first_caption(listed), "metadata")
        if path in self._stated:
            return self._stated[path]
        image = preview or path
        if image.suffix.lower() in (".png", ".webp") and self._has_prompts(image.parent) and (prompt := self.embedded(image)):
            return Caption(prompt, "", "embedded_prompts")
        return Caption("", no_caption(self._lists.fault), "caption_lists" * bool(self._lists.fault))

    def of_side_file(self, path: Path) -> Caption:
        """The caption that the row of a side file has always had. It enters the digest of a shard."""
        if self.how == "filename":
            return self.of_file(path)
        beside = self.texts.get(path.with_suffix(""))
        if beside and beside != path and beside.suffix.lower() == ".txt":
            return Caption(*first_line(*self._read(beside, True)[:2]))
        return Caption(*first_caption(self.listed.get(key_of(path), [])))

    def has_own(self, path: Path) -> bool:
        """Whether somebody wrote a caption for this very file."""
        return bool(self._text_beside(path) or key_of(path) in self.listed or path in self._stated)

    def of_frames(self, folder: Path, first: Path) -> Caption:
        """Caption of a folder of frames: a text of its name, a line of a list, or the only text in it."""
        if self.how == "filename":
            return Caption(*decode_caption(os.fsencode(folder.name.replace("_", " "))))
        inside = self._texts_in.get(folder, [])
        listed = self._stated.get(folder) or Caption(*first_caption(self.listed.get(key_of(folder), [])))
        if beside := self.texts.get(folder) or (inside[0] if len(inside) == 1 and not listed.text else None):
            self.files.add(beside)
            return self._read(beside, True)
        if not listed.text and (described := folder.parent / f"{folder.name}.json") in self._objects:
            with suppress(ClipError):
                listed = Caption(*first_caption(stated_caption(json_of(self._content(described)))))
            self.files |= {described} if listed.text else set()
        return listed if listed.text else self.of_file(first)

    @cached_property
    def _objects(self) -> set[Path]:
        return {path for path in self._all if path.suffix == ".json"}

    def of_array(self, path: Path) -> Caption:
        """Caption of all items of an array, from a text beside it."""
        if beside := self._text_beside(path):
            self.files.add(beside)
        return self._read(beside, True) if beside else self.of_file(path) if self.how == "filename" else Caption()

    @cached_property
    def _texts_in(self) -> Mapping[Path, list[Path]]:
        found = defaultdict[Path, list[Path]](list)
        for stem, path in self.texts.items():
            found[path.parent] += [path] if stem.name.lower() in ("caption", "prompt", "text", path.parent.name.lower()) else []
        return found

    def _content(self, path: Path) -> File:
        return self._tree.content(path) if self._tree else path

    def _text_beside(self, path: Path) -> Path | None:
        found = self.texts.get(path.with_suffix("")) or self.texts.get(path)  # a.txt, or a.png.txt
        return None if found == path else found

    def _read(self, path: Path, usual: bool) -> Caption:
        """The caption in a text. A `usual` one is the .txt of a file's stem."""
        read_as, member = (
            "" if usual else "caption_files",
            self._tree and self._tree.is_member(path) and self._tree.member(path),
        )
        try:
            if not member and (fault := file_fault(path)):
                raise fault
            if (member.size if member else path.stat().st_size) > LONGEST:
                raise ClipError("skipped", f"its text has more than {LONGEST:,} bytes")
            data = content if isinstance(content := self._content(path), bytes) else path.read_bytes()
        except ClipError as error:
            return Caption("", no_caption(error.reason), read_as)
        if data.startswith(POINTER_START):
            return Caption("", no_caption(reworded(POINTER, f"its text is {POINTER}")), "caption_files")
        text, noticed = decode_caption(data)
        if self._whole and "\n" in text:
            return Caption(text, noticed, "caption_lines")
        return Caption(*first_line(text, noticed), read_as)

    def _stated_elsewhere(self) -> dict[Path, Caption]:
        """Captions of the files and folders that have no text beside them: from a .json of their name, or from other lists."""
        bare = [path for path in self._footage if not self._text_beside(path) and key_of(path) not in self.listed]
        # a.json and a.info.json belong to a.mp4, and are no lists.
        stems = {name for path in self._footage for name in (path.with_suffix(""), path)}
        visible = [path for path in self._all if not (self._tree and self._tree.is_hidden(path))] if bare else []
        own = {path for path in visible if not stems.isdisjoint((stem := path.with_suffix(""), stem.with_suffix("")))}
        objects = {path.with_suffix(""): path for path in own if path.suffix.lower() == ".json"}
        found, others = {}, [path for path in visible if path not in own and path not in self.files]
        for path in (path for path in bare if path.with_suffix("") in objects):
            with suppress(ClipError):
                if texts := stated_caption(json_of(self._content(beside := objects[path.with_suffix("")]))):
                    found[path] = Caption(*first_caption(texts), "caption_files")
                    self.files.add(beside)
        folders = {path.parent for path in bare}
        root = self._tree.root if self._tree else min(folders, default=Path())
        self._lists = CaptionLists(root, others, [*(path for path in bare if path not in found), *folders], self._content)
        self.files |= self._lists.used
        return found | {path: Caption(*first_caption(texts), "caption_lists") for path, texts in self._lists.captions.items()}

    @cached_property
    def _images_in(self) -> Mapping[Path, list[Path]]:
        found = defaultdict[Path, list[Path]](list)
        for path in self._footage:
            found[path.parent] += [path] if path.suffix.lower() in (".png", ".webp") else []
        return found

    def _probe(self, folder: Path) -> bool:
        images = self._images_in.get(folder, [])
        return bool(images) and (len(images) <= _MANY or any(map(self.embedded, spread(images, _PROBED))))

    def embedded(self, path: Path) -> str:
        with suppress(ClipError):
            if isinstance(content := self._content(path), bytes) or not file_fault(path):
                return embedded_prompt(content)
        return ""


def _names_files(path: Path) -> bool:
    """Whether a file is a list of captions. Any other one, and one that cannot be read, is a side file of some tool."""
    from ...._base.lists.list_files import open_list

    with suppress(VidmemError):
        return not file_fault(path) and len(find_columns(open_list(path)[0], (*FILE, *CAPTION))) == 2
    return False


def _listed(lists: Iterable[Path], footage: Iterable[Path]) -> Mapping[str, list[str]]:
    """Captions by the path of their file."""
    captions = defaultdict[str, list[str]](list)
    by_target = defaultdict[str, list[str]](list)
    for path in lists:
        from ...._base.lists.list_files import read_list

        for _, row in read_list(path, FILE, CAPTION):
            stated = row["file_name"].replace("\\", "/")
            captions[key_of(path.parent / stated)].append(row["caption"])
            if target := target_of(stated):
                by_target[target].append(row["caption"])
    for path in footage if by_target else ():
        if texts := by_target.get(key_of(os.path.realpath(path))):
            captions.setdefault(key_of(path), texts)
    return captions
