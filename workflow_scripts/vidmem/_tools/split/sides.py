"""Fills the sides of a split with what the trainer read before: copies of its files, and filtered lists.

Special cases:
    * With `--no-copy`, videos and images become relative links. Captions, masks, labels and caches are still copied, so that a
      captioner cannot overwrite the originals.
    * The check of the room counts a clone like a copy. It counts a part of an archive, a table or an array by its fraction of
      that file, so a compressed archive may need more. A split that fills the disk goes on when it is repeated.
    * A list (CSV, TSV, JSON, JSON lines, COCO, or `videos.txt` with `prompts.txt`) has the rows of its side, byte for byte.
      Only relative paths that would break are rewritten.
    * A list is filtered even if its paths have another folder, ending or case than the files. If such a path fits files of
      both sides, its row is left out.
    * If a list is split in place of a folder, the sides get the list, the files that it names, and their sidecars.
    * Parquet files and workbooks keep their schema. A workbook loses its styles and formulas.
    * A `.tar`, or a numbered shard such as `007.tar.gz`, becomes a tar of that name on each side that has a sample of it.
      Other archives are unpacked, below a folder such as `part_zip/`.
    * An array of several items becomes PNG files, with a text for each caption, but without labels. Its own test data is left
      out.
    * A LeRobot data set gets a list of episodes beside each side, such as `training-episodes.json`, and one whole copy.
    * Files of no example, such as `dataset.toml`, are copied to both sides. A Hugging Face dataset card loses its sizes.
      Hidden and excluded files, weights and caches of no example are left out.
    * A repeated split adds the files that an example lacks on its side, such as a new mask. `--out` must be a new folder, an
      empty one, or an earlier split of the same data.
"""

from __future__ import annotations

import io
import os
import posixpath
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cache
from pathlib import Path

import numpy as np
from PIL import Image

from ..._base.file_faults import file_fault
from ..._base.folder_walk import walk_folder
from ..._base.identity import hash_text
from ..._base.lists.text_encoding import decode_text
from ..._base.machine.faults import raise_if_machine_fault
from ..._base.machine.system import legal_name
from ..._inputs.datasets.contents import content_at
from ..._inputs.datasets.formats.archives import read_member
from ..._inputs.datasets.items.item import VIDEO_SUFFIXES, Item
from ..._inputs.datasets.items.places import ARRAY, PAGE, parse_part
from ..._inputs.listing.examples.assembly import MASK, Examples
from ..._inputs.listing.examples.file_lists import ABSOLUTE, Mention
from ..._inputs.listing.examples.namesakes import is_tar
from ..._inputs.listing.examples.part_names import ending_of, folders_above
from ..._inputs.listing.examples.set_files import is_footage
from ..._inputs.listing.folders.caption_lists import PROMPT_LISTS
from ..._inputs.listing.folders.episode_lists import WHOLE_SET, Placed, has_episode_lists
from ..._inputs.listing.folders.folder import REPEATED
from ..._inputs.video.files import check_readable, state_of
from ..._inputs.video.reels import Reel
from ...errors import ClipError
from .copying import check_room
from .destinations import Destination, destinations
from .folder import SplitFolder
from .subsets import card_for, write_parquet, write_tar

MAX_SEARCHED_BYTES = 2**26
"""A larger file of no example is not searched for the paths of the source."""
FILE_NAME = re.compile(r"[^\s\"'<>/\\,;=|]+")
TEST_FOLDER = re.compile(r"(val(id(ation)?)?|test(ing)?|eval)[-_ ]?(\d*|[AB])", re.I)
BY_POSITION = ("sizes.json", "_info.json", "__len__", "wids-meta.json", "labels.npy", *PROMPT_LISTS)
"""Files that state the sizes of shards, or whose entries go by the order of the examples. They name no file to filter by."""
PIXEL_ENDINGS = ("", ".png", ".tif")
"""An item of an array or a stack becomes a folder of frames, an image or a page."""


class Sides:
    """The content of the sides of a split. Arguments are those of `destinations`.

    Attributes:
        destinations: name of a file or member -> where it is; after `fill`, also of the archives.
        failed: a line for each file that could not be placed.
        has_whole_set: whether `fill` has made the copy to which lists of episodes refer.
    """

    def __init__(self, examples: Examples, placed: Placed, reasons: Mapping[str, str]) -> None:
        self._examples = examples
        self._files = examples.files
        self._clip_ids = {side: {item.clip_id for item in items} for side, items in placed.items()}
        self.destinations = destinations(examples, placed, reasons)
        self.failed: list[str] = []
        self.has_whole_set = False
        self._episode_roots = {item.episode.root for items in placed.values() for item in items if item.episode}
        self._taken_apart = set(filter(self._is_taken_apart, self._files.footage))
        whole = {name: members for name, members in self._files.archives.items() if self._taken_apart.isdisjoint(members)}
        self._shards = {name: members for name, members in whole.items() if self._is_shard(name)}
        self._in_shards = {member for members in self._shards.values() for member in members}
        self._unpacked: dict[str, str] = {}
        self._goals = {name: self._goal(name) for name in (*self._files.places, *self._shards)}

    def fill(self, folder: SplitFolder, copy: bool | None) -> None:
        """Write the sides, and remove what an earlier split wrote and this one would not. For `copy`, see SplitFolder.bring.

        Raises:
            VidmemError: the folder does not take the files. If it lacks the room, nothing has been written.
        """
        copies, needed_bytes = self._lacking(folder, copy)
        may_link = any(map(self._may_be_linked, copies.values()))
        files = {goal: Path(self._files.places[name].file) for goal, name in copies.items()}
        stays_linked = has_episode_lists(folder.out) if copy is None else not copy
        whole_set = {} if stays_linked and not folder.has_filled(WHOLE_SET) else self._whole_set()
        added = {goal: file for goal, file in whole_set.items() if folder.lacks(goal, file, True)}
        check_room(folder.out, needed_bytes + sum(file.stat().st_size for file in added.values()), may_link or bool(added))
        self.has_whole_set = bool(whole_set)
        folders = [*self._clip_ids, *([WHOLE_SET] if whole_set else [])]
        with folder.filling(folders, files | added):
            for goal, file in whole_set.items():
                folder.bring(goal, file, True)
            for name in sorted(self.destinations.keys() - self._in_shards):
                try:
                    for side in sorted(self.destinations[name].sides):
                        self._place(folder, name, side, copy)
                except ClipError as error:
                    self._fail(name, error.reason)
            for name in self._shards:
                for side in self._clip_ids:
                    self._place_shard(folder, name, side)
            footage = {os.path.realpath(self._files.root / name) for name in self._files.footage if "\0" not in name}
            sources = {goal: self._files.root / name for name, goal in self._goals.items()}
            folder.remove_leftovers(folders, sources, self._item_stems(), footage)
        for name, members in self._files.archives.items():
            sides = frozenset(side for member in members for side in self.destinations[member].sides)
            how = "a tar, with the samples of each side" if name in self._shards else "its members are unpacked"
            self.destinations[name] = Destination(sides, how if sides else "none of its members is on a side")
            self.failed += [f"{name}: {self._files.items[clip_id].problem}" for clip_id in self._files.footage.get(name, ())]

    def warnings(self) -> Iterator[str]:
        """A line for each file by which a trainer would read something other than its side."""
        root = self._files.root
        if not self._files.subject and REPEATED.fullmatch(root.name):
            yield f"{root.name}: the sides lack the repeats and the words of this name. Split the folder above it."
        if arrays := sorted(name for name in self._taken_apart if self.destinations[name].sides and not is_footage(name)):
            names = arrays[0] + f" and {len(arrays) - 1:,} more" * (len(arrays) > 1)
            yield f"{names}: the rows became image files, without labels. Index your arrays by the numbers in split.csv."
        divided = (self._files.names[clip_id][0] for clip_ids in self._clip_ids.values() for clip_id in clip_ids)
        for folder in sorted({above for name in divided for above in folders_above(name)}):
            if TEST_FOLDER.fullmatch(posixpath.basename(folder)):
                yield f"{folder}: it was split like training data. If it is your test set, name it with --against."
        for side in self._clip_ids if len(self._shards) > 1 else ():
            if absent := [name for name in self._shards if side not in self.destinations[name].sides]:
                yield f"{side}: shards without a sample, such as {absent[0]}, are absent ({len(absent):,}). Load it by *.tar."
        source = re.compile(rf"[/\\\"']{re.escape(root.name)}[/\\]|[/\\]{re.escape(root.name)}(?![\w.-])")
        footage = {posixpath.basename(name) for name in self._files.footage}
        folders = {name.partition("/")[0] for name in self._files.footage if "/" in name}
        for name, destination in sorted(self.destinations.items()):
            if not destination.sides or name in self._files.archives or ending_of(name) == ".md":
                continue
            if listed := self._examples.lists.get(name):
                if any(ABSOLUTE.match(mention.text.replace("\\", "/")) for row in listed.mentions for mention in row):
                    yield f"{name}: it has the rows of its side, but their absolute paths do not lead into the split."
                if listed.stale:
                    yield f"{name}: rows that name no file of the set are on no side ({len(listed.stale):,})."
                if torn := self._torn_rows(name):
                    yield f"{name}: rows that name files of both sides are on neither ({torn:,})."
            elif not self._examples.items_of([name]):
                text = decode_text(self._files.read(name, MAX_SEARCHED_BYTES))[0]
                paths = re.findall(r"[\s\"'=]((?:/|~/|\.\./|[A-Za-z]:[/\\])[^\"'\r\n]*)", text)
                if source.search(text) or any(folders.intersection(re.split(r"[/\\]+", path)) for path in paths):
                    yield f"{name}: it points at the unsplit source. Change its paths before you train."
                elif posixpath.basename(name) in BY_POSITION or footage.intersection(FILE_NAME.findall(text)):
                    yield f"{name}: it describes the unsplit set, and was copied as it is."

    def _whole_set(self) -> dict[str, Path]:
        """Path in the folder -> file, for all that lists of episodes need: their data sets, and the other placed files."""
        if not self._episode_roots:
            return {}
        files = [entry.path for root in sorted(self._episode_roots) for entry in walk_folder(Path(root))]
        files += [Path(self._files.places[name].file) for name, place in self.destinations.items() if place.sides]
        names = {self._files.name_of(file): file for file in files if not file_fault(file)}
        inner = (name for name in names if not name.startswith("../") and not self._files.is_hidden(name))
        return {f"{WHOLE_SET}/{name}": names[name] for name in inner}

    def _lacking(self, folder: SplitFolder, copy: bool | None) -> tuple[dict[str, str], int]:
        """Path in the folder -> name, for the files that are still to be copied; and the bytes of all that is to be written."""
        copies = {}
        needed = 0.0
        n_parts = Counter(place.file for place in self._files.places.values())
        for name, destination in self.destinations.items():
            file = Path(self._files.places[name].file)
            if not destination.sides or not os.path.isfile(file):
                continue
            for side in destination.sides:
                goal = f"{side}/{self._path_on_side(name)}"
                if not self._is_brought_whole(name, side):
                    needed += file.stat().st_size / n_parts[self._files.places[name].file] * self._unwritten(folder, name, side)
                elif folder.lacks(goal, file, self._copy_of(name, copy)):
                    copies[goal] = name
                    needed += file.stat().st_size
        return copies, round(needed)

    def _unwritten(self, folder: SplitFolder, name: str, side: str) -> float:
        """The fraction of a member, a table or an array that a side gets and does not have yet, 0 to 1."""
        own = self._items_on(name, side)
        if name in self._taken_apart:
            stems = (folder.out / side / self._unpacked_name(item.name, "") for item in own)
            own = [item for item, stem in zip(own, stems) if not any(os.path.exists(f"{stem}{end}") for end in PIXEL_ENDINGS)]
        elif os.path.exists(folder.out / side / self._path_on_side(name)):
            return 0.0
        return len(own) / len(self._files.footage[name]) if self._files.footage.get(name) else 1.0

    def _torn_rows(self, name: str) -> int:
        on_any_side = self._examples.rows_about(name, set[str]().union(*self._clip_ids.values()))
        return len(on_any_side.difference(*(self._rows_of(name, side) for side in self._clip_ids)))

    def _rows_of(self, name: str, side: str) -> set[int]:
        """The rows of a list for a side. A path with a wrong folder may fit files of both sides, and is then on neither."""
        others = set[str]().union(*self._clip_ids.values()) - self._clip_ids[side]
        mentions = self._examples.lists[name].mentions

        @cache
        def may_cross(mention: Mention) -> bool:
            is_unsure = len(mention.names) > 1 and "/" in posixpath.normpath(mention.text.replace("\\", "/"))
            return is_unsure and not others.isdisjoint(self._examples.items_of(mention.names))

        return {row for row in self._examples.rows_about(name, self._clip_ids[side]) if not any(map(may_cross, mentions[row]))}

    def _fail(self, name: str, reason: str) -> None:
        self.destinations[name] = Destination(frozenset(), f"not placed: {reason}")
        self.failed.append(f"{name}: {reason}")

    def _is_taken_apart(self, name: str) -> bool:
        """Whether the items of an array or a TIFF stack become files. The whole file would leak to the other side."""
        if name in self._files.stored_twice:
            return True
        clip_ids = set(self._files.footage[name])
        kinds = {parse_part(self._files.items[clip_id].place.part)[0] for clip_id in clip_ids}
        is_divided = any(0 < len(clip_ids & own) < len(clip_ids) for own in self._clip_ids.values())
        if ARRAY in kinds and not self._is_shard(self._files.places[name].file):
            return len(clip_ids) > 1
        return is_divided and bool(kinds & {ARRAY, PAGE})

    def _is_shard(self, name: str) -> bool:
        """Whether a trainer reads an archive as it is. Zips and photos.tar.gz only carry a folder, and are unpacked."""
        return ending_of(name) == ".tar" or (is_tar(name) and bool(re.search(r"\d\.t[^/]*$", name.lower())))

    def _goal(self, name: str) -> str:
        """The path of a file below a side. A list may name files anywhere."""
        if name in self._files.places and self._files.places[name].part:
            return self._unpacked_name(name)
        if not name.startswith("../") and not ABSOLUTE.match(name):
            return name
        if name in self._examples.lists and not self._files.is_list:
            return posixpath.basename(name)
        path = Path(os.path.abspath(self._files.root / name))
        return path.relative_to(path.anchor).as_posix()

    def _unpacked_name(self, name: str, ending: str | None = None) -> str:
        """A path that every system allows and that nothing else has. With an `ending`, the name loses its own."""
        *above, last = (legal_name(part.replace("#", "_")) for part in name.split("/") if part.strip("."))
        folder = "/".join(part.replace(".", "_") for part in above)
        last = last if ending is None else last.replace(".", "_") + ending
        goal = posixpath.join(folder, last)
        if goal in self._files.places or self._unpacked.setdefault(goal, name) != name:
            return posixpath.join(folder, f"{hash_text(ascii(posixpath.splitext(name)[0]))[:8]}-{last}")
        return goal

    def _item_stems(self) -> set[str]:
        """The paths of the items below a side without their endings, also those of unpacked pixels."""
        stems = {posixpath.splitext(self._goals[name])[0] for name in self._files.footage if name in self._goals}
        packed = (item for item in self._files.items.values() if item.place.part)
        return stems.union(self._files.videos_of_frames, (self._unpacked_name(item.name, "") for item in packed))

    def _items_on(self, name: str, side: str) -> list[Item]:
        return [self._files.items[clip_id] for clip_id in self._files.footage.get(name, ()) if clip_id in self._clip_ids[side]]

    def _is_brought_whole(self, name: str, side: str) -> bool:
        """Whether a side gets a file of the source as it is."""
        is_rewritten = name in self._taken_apart or name in self._examples.lists or name == "README.md"
        is_table = name in self._examples.rows and self._items_on(name, side)
        return not (is_rewritten or is_table or self._files.places[name].part)

    def _place(self, folder: SplitFolder, name: str, side: str, copy: bool | None) -> None:
        goal = f"{side}/{self._goals[name]}"
        file = Path(self._files.places[name].file)
        check_readable(file)
        if self._is_brought_whole(name, side):
            folder.bring(goal, file, self._copy_of(name, copy))
        elif name in self._taken_apart:
            for item in self._items_on(name, side):
                self._place_pixels(folder, item, side)
        elif name in self._examples.lists or self._files.places[name].part:
            folder.write(goal, self._content(name, side))
        elif name in self._examples.rows:
            self._place_rows(folder, name, side)
        else:
            on_side = (other for other, destination in self.destinations.items() if side in destination.sides)
            folder.write(goal, card_for(file.read_bytes(), {self._path_on_side(other) for other in on_side}))

    def _path_on_side(self, name: str) -> str:
        return self._files.name_of(self._files.places[name].file) if name in self._in_shards else self._goals[name]

    def _copy_of(self, name: str, asked: bool | None) -> bool | None:
        return asked if self._may_be_linked(name) else True

    def _may_be_linked(self, name: str) -> bool:
        """Tools write captions, masks and caches in place, and would write through a link into the source."""
        clip_ids = self._files.footage.get(name)
        if not clip_ids:
            return ending_of(name) in VIDEO_SUFFIXES and self._examples.kind_of(name) != MASK
        is_mask = bool(self._examples.parts[clip_ids[0]].role) and self._examples.kind_of(name) == MASK
        return is_footage(name) and not is_mask

    def _content(self, name: str, side: str) -> bytes:
        """The bytes of a list or a member for a side. Raises ClipError if a member cannot be read."""
        if listed := self._examples.lists.get(name):
            rows = self._rows_of(name, side) | self._examples.general_rows(name)
            return listed.table.only(rows, self._moved_paths(name))
        file, part = self._files.places[name]
        return read_member(Path(file), parse_part(part)[1])

    def _moved_paths(self, name: str) -> dict[str, str]:
        """Old -> new text of those relative paths of a list that would lead nowhere from its place in a side."""
        moved = {}
        for mention in (mention for row in self._examples.lists[name].mentions for mention in row):
            file = mention.names[0]
            stated = mention.text.replace("\\", "/")
            has_moved = self._goals.get(file, file) != file or self._goals[name] != name or stated.startswith("../")
            if has_moved and file in self._goals and file not in self._in_shards and not ABSOLUTE.match(stated):
                new = posixpath.relpath(f"/{self._goals[file]}", f"/{posixpath.dirname(self._goals[name])}")
                is_direct = self._files.name_of(self._files.root / posixpath.dirname(name) / stated) == file
                if is_direct and new != posixpath.normpath(stated):
                    moved[mention.text] = new
        return moved

    def _place_shard(self, folder: SplitFolder, name: str, side: str) -> None:
        members = [member for member in self._shards[name] if side in self.destinations[member].sides]
        failures = len(self.failed)

        def contents() -> Iterator[tuple[str, bytes]]:
            for member in members:
                try:
                    yield member.removeprefix(f"{name}/"), self._content(member, side)
                except ClipError as error:
                    self._fail(member, error.reason)

        if members:
            recipe = hash_text(state_of(self._files.root / name), ascii(members))
            folder.make(f"{side}/{name}", recipe, lambda file: write_tar(file, name, contents()))
        if len(self.failed) > failures:  # so that the next split names them, too
            del folder.recipes[f"{side}/{name}"]

    def _place_rows(self, folder: SplitFolder, name: str, side: str) -> None:
        import pyarrow

        source = self._files.root / name
        lines = {line for line, own in self._examples.rows[name].items() if not own.isdisjoint(self._clip_ids[side])}
        recipe = hash_text(state_of(source), sorted(lines))
        try:
            folder.make(f"{side}/{name}", recipe, lambda file: write_parquet(file, source, lines))
        except (pyarrow.ArrowException, OSError) as error:
            raise_if_machine_fault(error)
            raise ClipError("undecodable", f"a damaged table: {str(error)[:80]}") from error

    def _place_pixels(self, folder: SplitFolder, item: Item, side: str) -> None:
        """An item of an array becomes PNG files, and a page a TIFF. Its caption has no other place than a text beside them."""
        content = content_at(item.place)
        stem = f"{side}/{self._unpacked_name(item.name, '')}"
        if isinstance(content, Reel):
            for number in range(len(content.seconds)):
                folder.write(f"{stem}/{number:06d}.png", _png(content.frame(number)[0]))
        elif isinstance(content, np.ndarray):
            folder.write(f"{stem}.png", _png(content[0]))
        elif isinstance(content, bytes) and not item.problem:
            folder.write(f"{stem}.tif", content)
        if item.caption:
            folder.write(f"{stem}.txt", f"{item.caption}\n".encode())


def _png(pixels: np.ndarray) -> bytes:
    buffer = io.BytesIO()
    Image.fromarray(pixels).save(buffer, "PNG")
    return buffer.getvalue()
