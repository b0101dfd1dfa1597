"""Find the lists in a folder that pair files with captions, and read them.

This module uses the standard library only.

Special cases:
    * `videos.txt` or `images.txt`, with `prompts.txt`, may also lie in the folder above.
    * A list may name a file without its folder, or by a path of another machine, if only one file fits.
"""

from __future__ import annotations

import json
import os
import re
import unicodedata
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from pathlib import Path

from ...._base.lists.list_columns import FURTHER_NAMES, find_columns
from ...._base.lists.text_encoding import decode_text
from ...._base.machine.faults import suppress_file_faults
from ...._base.run_scratch import temporary_folder
from ....errors import ClipError, VidmemError
from ...video.files import File, check_file, open_content

ENDINGS = (".csv", ".tsv", ".json", ".jsonl", ".parquet", ".xlsx")
FILES = f"file_name|video_file_name|image_file_name|video|image|path|filename|file|{FURTHER_NAMES['path']}|videoid|video_id|vid"
CAPTIONS = f"caption|text|prompt|{FURTHER_NAMES['caption']}|txt|tags"
"""Columns of such a list, by the names that trainers and data sets give them."""
PATH_LISTS, PROMPT_LISTS = ("videos.txt", "video.txt", "images.txt", "image.txt"), ("prompts.txt", "prompt.txt", "captions.txt")
"""Two texts whose lines belong together, as the trainers of CogVideoX and finetrainers read them."""
OF_CAPTIONS = re.compile(r"caption|prompt|text", re.I)
"""Names of JSON files whose texts are captions without a key that says so."""
MOST = 200
"""Most lists that are opened. A folder with more has one for each file."""

Pairs = Iterator[tuple[str, str]]
"""Stated file and caption."""


def key_of(path: Path | str) -> str:
    """A path that is the same however its accents are stored."""
    return unicodedata.normalize("NFC", os.path.normpath(path))


def target_of(stated: str) -> str:
    """The key of the file to which an absolute path leads; '' for a relative one. A split has links to such files."""
    return key_of(os.path.realpath(stated)) if os.path.isabs(stated) and "\0" not in stated else ""


def text_of(file: File) -> str:
    """All of a text; '' if it cannot be read or decoded."""
    from ...._base.lists.list_files import ARRAY

    with suppress_file_faults(OSError, ClipError):
        check_file(file)
        with open_content(file) as content:
            return decode_text(data)[0] if len(data := content.read(ARRAY + 1)) <= ARRAY else ""
    return ""


def stated_caption(value: object) -> list[str]:
    """The captions in a value of JSON: a text, a list of texts, or an object with one of the columns CAPTIONS."""
    if isinstance(value, dict):
        value = next((value[name] for name in CAPTIONS.split("|") if value.get(name)), None)
    return [text for text in (value if isinstance(value, list) else [value]) if isinstance(text, str) and text.strip()]


def json_of(file: File) -> object:
    """The value of a JSON file; None if it has none."""
    with suppress(ValueError, RecursionError):
        return json.loads(text_of(file))
    return None


def pairs_of_list(path: Path, content: File) -> Pairs:
    """Rows of a table with a column of FILES and one of CAPTIONS, or the entries of a JSON object by file.

    Raises:
        VidmemError: it is no such list.
    """
    from ...._base.lists.list_files import open_list, read_list

    if path.suffix.lower() == ".json" and isinstance(stated := json_of(content), dict):
        if len(find_columns([*stated], (FILES, CAPTIONS))) < 2:
            # Checksums and splits are kept as texts by file, too.
            told = ((name, value) for name, value in stated.items() if isinstance(value, dict) or OF_CAPTIONS.search(path.stem))
            yield from ((name, text) for name, value in told for text in stated_caption(value))
            return
    with temporary_folder() as folder:
        if isinstance(content, bytes):  # the readers of lists take files
            (file := Path(folder, f"list{path.suffix}")).write_bytes(content)
        else:
            file = content
        # WebVid calls its captions so, and other lists their files.
        captions = CAPTIONS.removesuffix("|txt|tags") + "|name" * ("videoid" in open_list(file)[0])
        columns = [f"{name}|{FILES}" if name == "path" else captions for name in ("path", "caption")]
        yield from ((row["path"], row["caption"]) for _, row in read_list(file, columns))


def pairs_of_lines(paths: str, prompts: str) -> Pairs:
    """Lines of two texts that belong together. Raises VidmemError if their numbers differ, with or without the empty ones."""
    lines = [[line.strip() for line in text.replace("\r\n", "\n").rstrip().split("\n")] for text in (paths, prompts)]
    lines = lines if len(lines[0]) == len(lines[1]) else [[line for line in own if line] for own in lines]
    if len(lines[0]) != len(lines[1]):
        raise VidmemError("a prompt for each file", f"{len(lines[0])} files and {len(lines[1])} prompts", "two lists")
    yield from ((name, text) for name, text in zip(*lines) if name and text)


class CaptionLists:
    """Captions from the lists among some files.

    Args:
        root: the folder. Two lists in the folder above it count, too.
        files: its files that may be lists.
        footage: its images, videos and folders of frames that have no caption yet.
        content: gives the content of a path.

    Attributes:
        captions: path of `footage` -> its captions.
        used: the lists that gave one.
        fault: why two lists that seem to belong together gave none; '' if they did.
    """

    def __init__(self, root: Path, files: Sequence[Path], footage: Iterable[Path], content: Callable[[Path], File]) -> None:
        self.captions, self.used, self.fault = dict[Path, list[str]](), set[Path](), ""
        self._root, self._content, self._footage = root, content, footage
        above = [
            path for name in (*PATH_LISTS, *PROMPT_LISTS) if os.path.isfile(path := Path(os.path.abspath(root)).parent / name)
        ]
        texts = {(path.parent, path.name.lower()): path for path in (*files, *above) if path.suffix.lower() == ".txt"}
        for (folder, name), path in texts.items():
            prompts = next((texts[folder, other] for other in PROMPT_LISTS if (folder, other) in texts), None)
            if name in PATH_LISTS and prompts:
                try:
                    self._take(pairs_of_lines(text_of(content(path)), text_of(content(prompts))), path, prompts)
                except (VidmemError, ClipError) as error:
                    self.fault = f"{path.name} and {prompts.name} have {getattr(error, 'got', 'damage')}"
        lists = sorted((path for path in files if path.suffix.lower() in ENDINGS), key=lambda path: len(path.parts))
        for path in lists[:MOST]:
            with suppress(VidmemError, ClipError):  # a side file of some tool
                self._take(pairs_of_list(path, content(path)), path)

    def _take(self, pairs: Pairs, *lists: Path) -> None:
        found, folder = defaultdict[Path, list[str]](list), lists[0].parent
        for stated, text in pairs:
            if text and (path := self._meant(stated.replace("\\", "/"), folder)) and path not in self.captions:
                found[path].append(text)
        self.captions |= found
        self.used |= set(lists) if found else set()

    @cached_property
    def _by_path(self) -> dict[str, Path]:
        return {key_of(os.path.abspath(path)): path for path in self._footage}

    @cached_property
    def _by_target(self) -> dict[str, Path]:
        return {key_of(os.path.realpath(path)): path for path in self._by_path.values()}

    @cached_property
    def _by_name(self) -> Mapping[str, list[Path]]:
        """The files by their names and stems, with and without their folders. A folder's name ends in a slash."""
        found = defaultdict[str, list[Path]](list)
        for whole, path in self._by_path.items():
            folder, name = Path(whole).parent.name, Path(whole).name
            for key in {f"{folder}/", *(f"{start}{own}" for start in ("", f"{folder}/") for own in (name, Path(name).stem))}:
                found[key].append(path)
        return found

    def _meant(self, stated: str, folder: Path) -> Path | None:
        """The file that a list means. A bare name, or a path of the trainer's machine, counts if only one file fits it."""
        if "\0" in stated:
            return None
        inside = folder.is_relative_to(self._root)
        for start in (folder, self._root) if inside else (folder,):
            if found := self._by_path.get(key_of(os.path.abspath(start / stated))):
                return found
        if os.path.isfile(folder / stated):  # the target of a link, or another file of the same name
            return self._by_target.get(key_of(os.path.realpath(folder / stated)))
        named = Path(key_of(stated))
        renamed = bool(re.match(r"/|\w:/", stated)) and f"{named.parent.name}/" not in self._by_name
        bare = inside and (renamed or not named.parent.name)
        alike = self._by_name.get(named.name if bare else f"{named.parent.name}/{named.name}", [])
        return alike[0] if len(alike) == 1 else None
