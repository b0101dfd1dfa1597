"""Assemble the examples of a set: each video or image with all that a trainer reads beside it, such as its mask.

Special cases:
    * Sidecars of any ending belong to their video or image: `cat.txt`, `cat.png.json`, `cat.en.srt`, `cat.wav`,
      `cat_0512x0512_sdxl.npz`.
    * So do files of its name in parallel folders: `masks/`, `labels/train/`, `captions/`, `Annotations/`, `_latent_cache/`.
    * So do control inputs: `control_1/`, `conditioning_images/`, `depth/`, `control/cat_0.png`, `cat-condlabel.png`. A
      trainer's settings inside the set may name their folder, as `control_directory`, `control_path` or
      `conditioning_data_dir`.
    * Pairs are known by their folders or names: `source` and `target`, `input` and `output`, `start` and `end`, `lq` and `hq`,
      `gray` and `color`, `A` and `B`. So are cameras: `cam_high/` and `cam_wrist/`, or `7_left.png` and `7_right.png`. At
      least two examples must follow such a convention.
    * An example may have a folder of its own, as in `7/source.png`, `7/target.png` and `7/prompt.txt`. A sample of WebDataset
      is an example, too.
    * A row of a list joins the files that it names, as in the columns `image` and `conditioning_image`, or those that end in
      `_file_name`.
    * Equal names alone make no example: `cat/1.jpg` and `dog/1.jpg` are two, and so are `1.png` and `1.jpg`.
    * Two duplicates both stay if a list gives them different annotations, in columns such as `bbox`, `conversations` or
      `answer`.
    * The label of an example comes from a column such as `label` or `class`, from a `.cls` file, or from its class or concept
      folder.
"""

from __future__ import annotations

import os
import posixpath
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from itertools import takewhile
from pathlib import Path
from typing import Any

from ...._base.lists.list_columns import find_columns
from ...._base.lists.text_encoding import decode_text
from ...._base.reasons import Code, code_of
from ...datasets.items.item import Item, Place, has_own_files, readable
from ...datasets.items.roles import NO_PREVIEWS
from ...datasets.items.segments import WRONG_TIMES
from ..folders.caption_lists import CAPTIONS, FILES, PATH_LISTS, PROMPT_LISTS
from ..folders.captions import LISTS
from ..folders.folder import REPEATED
from ..folders.media_tables import TABLES
from .annotations import DIGEST, table_annotations
from .file_lists import FileList, ListReader, Mention
from .namesakes import MAX_PARTS, Namesakes
from .part_names import INPUTS, MAIN, MASKS, class_folders, ending_of, folders_above, of_folder, of_stem, role_words
from .set_files import SetFiles, is_footage
from .trainer_folders import TrainerFolders

LABEL_COLUMNS = "label|class|class_name|class_label|category|concept"
MAX_LABEL_BYTES = 256
CAPTION = "caption"
CAPTION_FILE = "caption file"
CACHE = "cache"
MASK = "mask"
LISTED = "annotations"
THUMBNAIL = "preview"
UNTIMED = "a row with wrong times"
KINDS = {
    "subtitles": (".srt", ".vtt", ".ass"),
    "sound": (".wav", ".mp3", ".flac", ".m4a", ".aac", ".ogg", ".opus"),
    "labels": (".xml", ".cls"),
    CAPTION: (".txt", ".caption"),
}
"""Kind of a sidecar -> its endings."""


@dataclass(frozen=True, slots=True)
class Part:
    """The place of one video or image in its example.

    Attributes:
        example: name of the example, equal for all its parts and unique within one source of the configuration.
        role: what tells the parts of an example apart, such as 'controls' or the name of a camera; '' for its only part.
        label: class or concept of the example; '' if the set has none.
        annotations: kind -> place of what a person would lose with the item, such as 'mask' or 'labels'. Captions are
            in the item itself, and caches can be made again. What lists say of it is there as bytes.
        set_aside: why it is no training example, as for a regularization image or a trainer's sample; '' if it is one.
        is_row: whether a loader finds it by a table, as an episode or a row, and so would not read a loose copy of it.
    """

    example: str
    role: str = ""
    label: str = ""
    annotations: Mapping[str, Place | bytes] = field(default_factory=dict)
    set_aside: str = ""
    is_row: bool = False


class Examples:
    """The examples of one source of the configuration, and what each of its files belongs to.

    Args:
        items: all that the source lists.
        foreign: absolute paths of the files of other sources. They belong to no example of this one.

    Attributes:
        parts: clip id -> its part, for the images and videos.
        owners: name of a sidecar -> clip ids of the items that it belongs to; none if its footage is not compared.
        lists: the lists that name files, by their names.
        rows: name of a table -> line -> clip ids of the items that were made of that row.
        uncompared: the images and videos that are excluded, or that a list leaves out.
    """

    def __init__(self, source: Mapping[str, Any], items: Sequence[Item], foreign: Collection[str] = ()) -> None:
        self.files = files = SetFiles(source, items)
        unlisted = files.places if files.is_list else files.excluded
        self.uncompared = {name for name in unlisted if is_footage(name) and name not in files.footage}
        self.owners: dict[str, set[str]] = {}
        self.lists: dict[str, FileList] = {}
        self._previews = {item.name for item in items if code_of(item.problem) is Code.PREVIEW}
        self._together = {clip_id: [clip_id] for clip_id in files.items}
        self._columns: dict[str, str] = {}
        self._listed_labels: dict[str, str] = {}
        self._digests = defaultdict[str, set[str]](set)
        self.rows = defaultdict[str, dict[int, set[str]]](dict)
        folders = TrainerFolders(files)
        self._aside = folders.set_aside() | _with_wrong_times(files)
        footage = sorted({*files.footage, *self.uncompared})
        self._namesakes = Namesakes(files, footage, folders.controls)
        # Every row may name one file, such as a blank mask. This is first asked when all sidecars have their owners.
        self._mentioned_items = cache(self.items_of)
        self._join_stated()
        self._join_namesakes({name for name in self.uncompared if files.places[name].file in foreign})
        self._find_sidecars(ListReader(files, footage))
        self.parts = self._parts()

    def items_of(self, names: Iterable[str]) -> set[str]:
        """Clip ids of the items that some files hold or belong to."""
        found: set[str] = set()
        for name in names:
            found.update(self.files.footage.get(name) or self.owners.get(name, ()))
            if name in self.files.videos_of_frames:
                found.add(self.files.videos_of_frames[name])
        return found

    def rows_about(self, name: str, clip_ids: set[str]) -> set[int]:
        """Numbers of the rows of a list whose files are all there in a set with only some items."""
        needs = (self._needed_by_row(name, number) for number in range(len(self.lists[name].mentions)))
        return {number for number, needed in enumerate(needs) if needed and not any(map(clip_ids.isdisjoint, needed))}

    def general_rows(self, name: str) -> set[int]:
        """Numbers of the rows of a list that are about no example, such as comments or COCO's categories."""
        return {number for number in range(len(self.lists[name].mentions)) if not self._needed_by_row(name, number)}

    def listed_cells(self) -> Iterator[tuple[str, set[str], set[tuple[str, str]]]]:
        """Yield for each row of a list: the list's name, the clip ids of the row's items, and its cells that name no file."""
        for name, listed in self.lists.items():
            for number, (row, mentions) in enumerate(zip(listed.table.rows, listed.mentions)):
                files = [file for mention in mentions for file in mention.names]
                footage = [file for file in files if file not in self.owners]
                clip_ids = self._stated_by_row(name, number) or self.items_of(footage or files)
                yield name, clip_ids, {*row} - {(mention.column, mention.text) for mention in mentions}

    def example_of(self, name: str) -> str:
        """The example of a file; '' if it is of none, or of several."""
        found = {self.parts[clip_id].example for clip_id in self.items_of([name])}
        return found.pop() if len(found) == 1 else ""

    def described(self, name: str) -> str:
        """What a file is that holds no item, in a few words."""
        if self.owners.get(name):
            return f"{self.kind_of(name)} of {self.example_of(name) or 'several examples'}"
        if name in self.lists:
            return "a list of files"
        if name in self.files.excluded:
            return "it is excluded, or of the other set"
        return "its footage is not in the set" if name in self.owners else "a file of no example"

    def _needed_by_row(self, name: str, number: int) -> list[set[str]]:
        """For each file that a row of a list names, the items of which one must be there; [] if it is about no example."""
        listed = self.lists[name]
        if stated := self._stated_by_row(name, number):
            return [stated]
        if number in listed.stale:
            return [set()]
        mentioned = (mention.names for mention in listed.mentions[number])
        return [self._mentioned_items(names) for names in mentioned if any(map(self._is_of_footage, names))]

    def kind_of(self, name: str) -> str:
        """What a sidecar is, in a word. It also tells whether a part of an example is a MASK."""
        words = self._words_of(name)
        ending = ending_of(name)
        if readable(name) in self._previews:
            return THUMBNAIL
        if is_footage(name):
            return MASK if words & MASKS else "control"
        if self._namesakes.is_cache(name):
            return CACHE
        if words & MASKS:
            return "labels"
        return next((kind for kind, endings in KINDS.items() if ending in endings), readable(f"{ending} file".strip()))

    def _words_of(self, name: str) -> frozenset[str]:
        return self._namesakes.role(name).words | role_words(self._columns.get(name, ""))

    def _is_of_footage(self, name: str) -> bool:
        return any(name in known for known in (self.files.footage, self.owners, self.uncompared, self.files.videos_of_frames))

    def _stated_by_row(self, name: str, number: int) -> set[str]:
        """The items that were made of a row. Its file alone does not tell a segment."""
        return self.rows.get(name, {}).get(self.lists[name].table.lines[number], set())

    def _join(self, clip_ids: Iterable[str]) -> None:
        groups = {id(self._together[clip_id]): self._together[clip_id] for clip_id in clip_ids}
        if len({self._aside.get(group[0]) for group in groups.values()}) != 1:
            return
        largest = max(groups.values(), key=len)
        for group in groups.values():
            if group is not largest:
                largest += group
                self._together |= dict.fromkeys(group, largest)

    def _join_stated(self) -> None:
        first: dict[str, str] = {}
        for clip_id, item in self.files.items.items():
            if item.example:
                self._join([first.setdefault(item.example, clip_id), clip_id])
            if row := item.row:
                self.rows[self.files.name_of(row.table)].setdefault(row.line, set()).add(clip_id)

    def _join_namesakes(self, foreign: Collection[str]) -> None:
        for one, other in self._namesakes.pairs():
            if one in foreign or other in foreign:
                continue
            if one in self.uncompared or other in self.uncompared:  # such a part follows its example as a sidecar does
                sidecar, owner = (one, other) if one in self.uncompared else (other, one)
                self.owners.setdefault(sidecar, set()).update(self.items_of([owner]))
            else:
                self._join_files([one, other])

    def _join_files(self, names: Sequence[str]) -> None:
        """Join the items of some files. Files of many items, such as two arrays, are joined item by item."""
        held = [self.files.footage.get(name) or sorted(self.items_of([name])) for name in names]
        if any(self.files.items[own[0]].episode for own in held):
            return
        if len({len(own) for own in held}) == 1:
            for clip_ids in zip(*held):
                self._join(clip_ids)
        elif min(map(len, held)) == 1:  # the segments of a video share its control
            self._join(clip_id for own in held for clip_id in own)

    def _find_sidecars(self, reader: ListReader) -> None:
        """A namesake nearby is the surest sign, then a row of a list, and then a namesake anywhere."""
        files = self.files
        others = [name for name in files.places if not self._is_of_footage(name)]
        for name in others:
            is_list = name in self.rows or posixpath.basename(name).lower() in (*LISTS, *PATH_LISTS, *PROMPT_LISTS)
            if not is_list and name != files.subject:
                self._attach(name, self._namesakes.near(name))
        candidates = [name for name in others if name not in self.owners and (name in self.rows or not files.is_hidden(name))]
        if files.is_list:
            candidates = [name for name in candidates if name == files.subject or posixpath.basename(name) in LISTS]
        self.lists = reader.lists_among(candidates)
        for name in self.lists:
            self._follow_list(name)
        for name in others:
            if name not in self.owners and name not in self.lists and not files.is_hidden(name):
                self._attach(name, self._namesakes.near(name) or self._namesakes.around(name))
        left = [name for name in others if name not in self.owners and name not in self.lists]
        for name, footage in self._namesakes.far(left, self.owners).items():
            self._attach(name, footage)
        for name, listed in list(self.lists.items()):
            needed = [own for number in range(len(listed.mentions)) for own in self._needed_by_row(name, number)]
            clip_ids = set[str]().union(*{id(own): own for own in needed}.values())
            is_of_one = len({id(self._together[clip_id]) for clip_id in clip_ids}) == 1 and all(needed)
            if is_of_one and self._namesakes.around(name):  # it lies in the folder of its example
                self.owners[name] = clip_ids
            if not needed or name in self.owners:
                del self.lists[name]

    def _attach(self, name: str, footage: Sequence[str]) -> None:
        if footage:
            self.owners[name] = self.items_of(footage)

    def _follow_list(self, name: str) -> None:
        """Join the files that a row names, and take its label and annotations."""
        listed = self.lists[name]
        columns = list(dict.fromkeys(column for row in listed.table.rows for column, _ in row))
        known = find_columns(columns, [LABEL_COLUMNS, CAPTIONS])
        is_for_training = name in self.rows or name == self.files.subject or posixpath.basename(name).lower() in LISTS
        for number, (row, mentions) in enumerate(zip(listed.table.rows, listed.mentions)):
            sure = [mention for mention in mentions if len(mention.names) == 1]
            footage = [mention for mention in sure if mention.names[0] in self.files.footage]
            stated = self._stated_by_row(name, number)
            clip_ids = stated or self.items_of(mention.names[0] for mention in footage or sure)
            parts = footage if is_for_training else _parts_of_row(footage, "caption" in known)
            if len(names := list(dict.fromkeys(mention.names[0] for mention in parts))) > 1:
                self._join_files(names)
                self._columns |= {mention.names[0]: mention.column for mention in parts}
            for column, _, (file,) in sure if stated or footage else ():
                if file not in self.files.footage and file not in self.lists:
                    self.owners.setdefault(file, set()).update(clip_ids)
                    self._columns[file] = column
                    if is_footage(file) and self.kind_of(file) != MASK:  # on both sides, it would leak
                        others = (one for one in self.owners[file] if one not in clip_ids)
                        self._join([next(others, min(clip_ids)), *clip_ids])
            if digests := sorted(text for column, text in row if column == DIGEST):
                for clip_id in clip_ids:
                    self._digests[clip_id].add(" ".join(digests))
            if "label" in known and (label := dict(row).get(known["label"])):
                self._listed_labels |= dict.fromkeys(clip_ids, label)

    def _parts(self) -> dict[str, Part]:
        annotations = self._annotations()
        groups = [sorted(group, key=self._rank) for group in {id(group): group for group in self._together.values()}.values()]
        folder_labels = self._folder_labels(groups)
        parts = {}
        uses = Counter[str]()
        for group in groups:
            main = self.files.items[group[0]]
            example = _numbered(main.example or main.name, uses)
            stated = (self.files.items[one].label or self._listed_labels.get(one) for one in group)
            label = readable(next(filter(None, stated), folder_labels.get(group[0], "")))
            roles = Counter[str]()
            for clip_id in group:
                role = _numbered(self._role(clip_id, group), roles) if len(group) > 1 else self.files.items[clip_id].role
                item = self.files.items[clip_id]
                is_row = bool(item.example or item.row)
                parts[clip_id] = Part(example, role, label, annotations.get(clip_id, {}), self._aside.get(clip_id, ""), is_row)
        return parts

    def _rank(self, clip_id: str) -> tuple[bool, bool, str]:
        """An example is named after its part with a caption, and not after an input or a cover."""
        item = self.files.items[clip_id]
        name = self.files.names[clip_id][0]
        return not item.caption, bool(self._words_of(name) & INPUTS) or NO_PREVIEWS in item.read_as, item.name

    def _role(self, clip_id: str, group: Sequence[str]) -> str:
        name = self.files.names[clip_id][0]
        words = self._namesakes.role_among(name, (self.files.names[one][0] for one in group[:MAX_PARTS]))
        named = self._columns.get(name) or self._namesakes.sample_role(name) or "_".join(words)
        return readable(self.files.items[clip_id].role or named or "main")

    def _annotations(self) -> dict[str, dict[str, Place | bytes]]:
        found = defaultdict[str, dict[str, Place | bytes]](dict)
        for table in {item.place.file for item in self.files.items.values() if TABLES in item.read_as}:
            rows = self.rows[self.files.name_of(table)]
            for line, digest in table_annotations(Path(table)):
                for clip_id in rows.get(line, ()):
                    self._digests[clip_id].add(digest)
        for clip_id, digests in self._digests.items():
            found[clip_id][LISTED] = "\n".join(sorted(digests)).encode()
        for name, clip_ids in sorted(self.owners.items()):
            kind = self.kind_of(name)
            if ending_of(name) == ".cls":  # the class of a sample of WebDataset
                self._listed_labels |= dict.fromkeys(clip_ids, decode_text(self.files.read(name, MAX_LABEL_BYTES))[0].strip())
            for clip_id in clip_ids if kind not in (CACHE, THUMBNAIL) else ():
                if self.files.items[clip_id].episode and ending_of(name) == ".parquet":
                    continue  # it holds the number of its episode, so it differs between any two
                if kind != CAPTION or not (self.files.items[clip_id].caption or self.files.is_blank(name)):
                    found[clip_id].setdefault(kind, self.files.places[name])
                elif _is_of_concept(name) and not self.files.is_blank(name):
                    found[clip_id][CAPTION_FILE] = b""  # only its presence counts, because the item has its text
        return found

    def _folder_labels(self, groups: Sequence[Sequence[str]]) -> dict[str, str]:
        """Clip id of the first part of an example -> its class by its folders, if the set has several classes."""
        videos = {clip_id: name for name, clip_id in self.files.videos_of_frames.items()}
        found = {}
        for first, *others in groups:
            if first in self._aside or self.files.items[first].episode:
                continue
            folder, file = posixpath.split(videos.get(first, self.files.names[first][0]))
            if not of_stem(posixpath.splitext(file)[0]).rest and others:  # 7/source.png lies in the folder of its example
                folder = posixpath.dirname(folder)
            if names := [name for name in class_folders(folder) if not (others and of_folder(name).role)]:
                found[first] = names
        if len({tuple(names) for names in found.values()}) < 2:
            return {}
        shared = sum(1 for _ in takewhile(lambda level: len(set(level)) == 1, zip(*found.values())))
        return {clip_id: "/".join(names[shared:]) for clip_id, names in found.items()}


def _is_of_concept(name: str) -> bool:
    """Whether a file lies in a folder such as 10_sks, whose words are the caption of the items without one of their own."""
    return any(REPEATED.fullmatch(posixpath.basename(folder)) for folder in folders_above(name))


def _with_wrong_times(files: SetFiles) -> dict[str, str]:
    """Clip id -> UNTIMED, for such rows of a file with segments. They are read to its end, and must not replace these."""
    cut = {item.place for item in files.items.values() if item.end_s is not None}
    return {name: UNTIMED for name, item in files.items.items() if WRONG_TIMES in item.read_as and item.place in cut}


def _numbered(name: str, uses: Counter[str]) -> str:
    """A name that is new among `uses`, which counts it."""
    uses[name] += 1
    return name if uses[name] == 1 else f"{name} ({uses[name]})"


@cache
def _is_file_column(column: str) -> bool:
    return bool(role_words(column) or find_columns([column], [FILES]) or column.endswith("_file_name"))


def _parts_of_row(footage: Sequence[Mention], has_captions: bool) -> list[Mention]:
    """The parts of an example in a row of any list. The report of a search for duplicates names two files in a row, too."""
    if [mention.column for mention in footage] == ["", "rest"]:
        return list(footage) if len({posixpath.dirname(mention.names[0]) for mention in footage}) > 1 else []
    named = [mention for mention in footage if _is_file_column(mention.column)]
    return named if has_captions or any(role_words(mention.column) - MAIN for mention in named) else []


def examples_of(listed: Iterable[tuple[dict, Item]]) -> dict[str, Examples]:
    """Name of a source -> its examples, for the folders and lists among the items of a corpus."""
    sources = {}
    items = defaultdict[str, list[Item]](list)
    for source, item in listed:
        if has_own_files(source):
            sources[source["name"]] = source
            items[source["name"]].append(item)
    found = {}
    for name, source in sources.items():
        foreign = {os.path.abspath(item.place.file) for other in items if other != name for item in items[other]}
        found[name] = Examples(source, items[name], foreign)
    return found


def parts_of(listed: Iterable[tuple[dict, Item]], examples: Mapping[str, Examples] | None = None) -> dict[str, Part]:
    """Clip id -> its part, for the items of a corpus, each with its source of the configuration.

    Args:
        examples: the examples_of these items, if they are known already.
    """
    listed = list(listed)
    parts = {item.clip_id: Part(item.example or item.name, item.role, item.label) for _, item in listed}
    for own in (examples_of(listed) if examples is None else examples).values():
        parts |= own.parts
    return parts
