"""The one listing of a folder as trainers leave it: which files are images and videos, and what the others are.

Numbered images are the frames of one video if they continue each other; see sequences.py.
Standard library only, unless a guess has to look at pixels.
"""

from __future__ import annotations

import os
import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property, partial
from itertools import groupby
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from ...._base.folder_walk import ATTRIBUTES, Entry
from ...._base.reasons import Code, code_of, has_code, joined, reworded
from ....errors import ClipError
from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import (
    IMAGE_SUFFIXES,
    JOINED_TARS,
    UNREAD_ARCHIVES,
    UNREAD_ARRAYS,
    USUAL_IMAGES,
    USUAL_VIDEOS,
    VIDEO_SUFFIXES,
    Item,
    Place,
    is_unread,
    make_item,
    not_read,
    readable,
)
from ...datasets.items.places import FRAMES, numbered, parse_part, part_text
from ...datasets.items.roles import FORKED, HIDDEN_ARRAYS, LATENT_SHAPES, NO_FOOTAGE, Assigned
from ...video.headers import is_animated
from ..trainers.other_trainers import OTHER_TRAINER
from .array_files import ArrayFiles
from .assignment import Roles
from .captions import Caption, FolderCaptions
from .embedding_files import EMBEDDED_IMAGES, embedding_files, why_member_embeds
from .folder_segments import FolderSegments
from .lerobot import UNKNOWN_EPISODES, Episodes
from .logged_samples import LoggedSamples
from .media_tables import MediaTables
from .second_forms import counted_once
from .sequences import (
    FEWEST,
    KEPT_APART,
    LARGEST_STEP,
    NONE,
    SITTING,
    SMOOTH,
    continuity,
    numbered_runs,
    rate_of,
    taken_apart,
)
from .tiff_pages import page_items, stacks_among
from .tree import ARRAYS, Tree, is_archive
from .unread_files import has_latent_columns, is_dump, may_hold_footage, why_unknown, why_unread

if TYPE_CHECKING:
    from ...datasets.formats.archives import Member


MONTHS = "january|february|march|april|may|june|july|august|september|october|november|december"
NO_REPEATS = re.compile(rf"(128|224|256|384|512|640|720|768)_.*|[0-9]{{3}}_[A-Z]{{4,5}}|[0-9]+_(?i:{MONTHS})([^a-z].*)?", re.S)
"""Folders that are named after a resolution, by a camera, or after a day."""
REPEATED = re.compile(r"([1-9][0-9]{0,2})_([^0-9].*)", re.S)
"""Name of a folder whose images kohya's scripts show so many times an epoch. Its words are their caption if they have none."""
OF_TRAINING = re.compile(r"(^|[^a-z])(e|ep|epoch|steps?|it|iter|iteration|ckpt|checkpoint|seed)[-_= ]?$", re.I)
"""What stands before the numbers of samples that change slowly from one checkpoint to the next."""


class Frames(NamedTuple):
    """Images that are one video, and its rate in Hz."""

    paths: Sequence[Path]
    rate: float


def _numbered(path: Path) -> tuple[tuple[str, str], int]:
    return numbered(path.name) or (("", ""), 0)


class Folder:
    """A source of the configuration whose path is a folder, or a file that stands for one; see is_packed.

    Args:
        wanted: endings of its footage. Without those of videos, no frames become a video.

    Raises:
        VidmemError: no such folder, it may not be entered, or its metadata list has mistakes.
    """

    def __init__(self, source: dict, wanted: frozenset[str]) -> None:
        self.source, self.wanted = source, wanted
        moves = bool(wanted & VIDEO_SUFFIXES) and source["split"] != "image"
        self.sequences = source.get("sequences", "auto" if moves else "never")
        self._of_samples = bool(source.get("of_samples"))
        self.tree = Tree(source, self._matters)
        self.captions = FolderCaptions(self.tree.entries, wanted, source["captions"], self.tree, source)
        files = [entry.path for entry in self.tree.entries if entry.path.suffix.lower() in wanted]
        self._stems = {path.with_suffix(""): path for path in files}
        loose = self.tree.loose_files()
        # A sample is a whole file, whatever the metadata that was saved with it says.
        described = loose if moves and not self._of_samples else []
        self._episodes = Episodes(source, self.tree, described)
        self._logged = LoggedSamples(source, self.tree, loose if self._of_samples else ())
        self._segments = FolderSegments(described)
        self._kept_apart = dict[Path, str]()
        found = (entry.path for entry in self.tree.entries if not entry.problem and entry.path.suffix.lower() in wanted)
        self._roles = Roles(source, self.tree, {self.tree.name(path): path for path in found}, self._logged.names())
        with Guesses("folder", self.tree.root / Path(source["path"]).name) as guesses:
            self._arrays = ArrayFiles(source | {"sequences": self.sequences}, self.tree, self._others, self._stems, guesses)
            tables = (path for path in loose if path not in self._episodes.tables)
            self._tables = MediaTables(source, self.tree, tables, guesses)
            self._roles.assign(self._arrays.entries(), self._tables.entries(), self._episodes.leftovers, guesses)
            self._arrays.decide(self._roles.of)
            self._footage = [*self._roles.read_files().values()]
            self._stacks = stacks_among(self.tree, self._footage, guesses)
            self.videos = {frames.paths[0]: frames for frames in self._videos(guesses)}

    def _matters(self, name: str, member: Member) -> bool:
        if Path(name).suffix.lower() in self.wanted or may_hold_footage(name, member):
            return True
        return bool(why_member_embeds(name, member, self._of_samples))

    @cached_property
    def _others(self) -> list[Path]:
        """The visible files that are no images or videos by their names."""
        footage = self.wanted | VIDEO_SUFFIXES
        paths = (entry.path for entry in self.tree.entries if not entry.problem and entry.path.suffix.lower() not in footage)
        return [path for path in paths if not self.tree.is_hidden(path) and not path.name.startswith(ATTRIBUTES)]

    @cached_property
    def _unread(self) -> dict[Path, str]:
        """What why_unread says of each visible file that is read neither as footage nor for captions."""
        read = {*self.captions.files, *self._tables.paths, *self._episodes.items, *self._arrays.paths}
        others = (path for path in self._others if path not in read)
        return {path: "" if self._is_other_data(path) else why_unread(self.tree, path, self._stems) for path in others}

    def _is_other_data(self, path: Path) -> bool:
        return path in self._arrays.side_files or (not self._of_samples and has_latent_columns(self.tree, path))

    @cached_property
    def _embedding(self) -> dict[Path, str]:
        """The files that are side files by their names and first bytes, but have images inside."""
        side_files = (path for path, why in self._unread.items() if not why)
        return embedding_files(self.tree, side_files, self._stems, self._of_samples)

    @cached_property
    def _unknown(self) -> dict[Path, str]:
        """The remaining files that are not known to hold something else than images."""
        rest = (path for path, why in self._unread.items() if not why and path not in self._embedding)
        rest = (path for path in rest if path not in self._arrays.side_files)
        return {path: why for path in rest if (why := why_unknown(self.tree, path, () if self._of_samples else self._stems))}

    def joins_images(self) -> bool:
        """Whether some images, in files or in an array, are taken for the frames of a video."""
        return bool(self.videos) or self._arrays.joins_images()

    def items(self) -> Iterator[Item]:
        """Yield an item for every image and video, and one with a problem for every other file but those of captions."""
        yield from counted_once([*self._stored_items()], self.source, self.tree, self._roles, self._arrays.read_batches())

    def _stored_items(self) -> Iterator[Item]:
        in_sequences = {path for frames in self.videos.values() for path in frames.paths}
        alone = Counter(path.parent for path in self.videos)
        made = {first: self._of_frames(frames, alone[first.parent] == 1) for first, frames in self.videos.items()}
        captions = {path: self.captions.of_array(path) for path in self._arrays.listed}
        for entry in self.tree.entries:
            if entry.path in made:
                yield made[entry.path]
            elif entry.path in self._arrays.paths:
                yield from self._arrays.items(entry.path, captions.get(entry.path, Caption()), partial(self._item, entry.path))
            elif entry.path in self._stacks:
                yield from page_items(self._of_file(entry), self._stacks[entry.path])
            elif entry.path in self._logged.paths:
                yield from self._logged.items(entry.path, self._roles.of)
            elif entry.path in self._tables.paths:
                yield from self._tables.items(entry.path, self._roles.of)
            elif entry.path in self._episodes.items and not self._is_mask(entry.path):
                yield from self._of_episodes(entry)
            elif entry.path not in in_sequences and entry.path not in self.captions.files:
                item = self._of_file(entry)
                if not item.problem and (fault := self._episodes.faults.get(entry.path)):
                    noticed = joined(item.noticed, fault)
                    item = replace(item, noticed=noticed, read_as=(*item.read_as, UNKNOWN_EPISODES))
                if not item.problem and self._segments.lists_of(entry.path) and not self.tree.included(item.name):
                    yield from self._segments.items(item, self.captions.how == "sidecar")
                else:
                    yield item
        for absent in sorted(self._episodes.items.keys() - (entry.path for entry in self.tree.entries)):
            yield from self._episodes.items[absent]

    def _of_episodes(self, entry: Entry) -> Iterator[Item]:
        """The episodes in a file. A caption that somebody gave the file of a single episode comes before the task."""
        whole = self._of_file(entry) if entry.path.suffix.lower() in self.wanted else None
        for item in self._episodes.items[entry.path]:
            if whole and whole.name == item.name and whole.caption:
                item = replace(item, caption=whole.caption, noticed=whole.noticed, read_as=whole.read_as + item.read_as)
            yield item

    def _item(self, path: Path, name: str, place: Place, caption: Caption, *read_as: str, **about: Any) -> Item:
        """An item that lies at a path, or that has the path as its folder of frames."""
        copies, words = (1, "") if about.get("problem") else self._repeats.get(path.parent, (1, ""))
        named = bool(words) and not caption.text and not caption.noticed and self.captions.how == "sidecar"
        marks = (*read_as, caption.read_as, "folder_names" * (named or copies > 1), "archives" * self.tree.is_member(path))
        marks += (JOINED_TARS * self.tree.is_joined(path), self._kept_apart.get(path, ""))
        about |= {"caption": readable(words) if named else caption.text, "noticed": caption.noticed, "copies": copies}
        return make_item(self.source, readable(name), place.file, part=place.part, read_as=tuple(filter(None, marks)), **about)

    def _of_file(self, entry: Entry) -> Item:
        path = entry.path
        name = self.tree.name(path)
        role = self._roles.of(name)
        problem = entry.problem or self._problem_of(path, role)
        if entry.status == "skipped":
            caption = Caption()
        else:
            caption = (
                self.captions.of_side_file(path) if problem else self.captions.of_file(path, self._roles.preview_of.get(path))
            )
        mark = "unread_files" if is_unread(problem) else "side_files" if has_code(problem, Code.HIDDEN, Code.MASK) else ""
        packed = UNREAD_ARCHIVES * (is_unread(entry.problem) and is_archive(path.name))
        content = EMBEDDED_IMAGES * (is_unread(problem) and path in self._embedding)
        if path in self._unknown or (self._unread.get(path) and is_dump(path.name)):
            content = UNREAD_ARRAYS
        about = {"problem": problem, "status": entry.status or "skipped"}
        marks = [mark, packed, content, *role.marks]
        if code_of(problem) is Code.NO_FOOTAGE:
            marks.append(HIDDEN_ARRAYS * (path.suffix.lower() in (*ARRAYS, ".pt", ".zip") and self.tree.is_hidden(path)))
            marks += self._arrays.other_data.get(path, ())
            marks.append(LATENT_SHAPES * (path in self._unread and has_latent_columns(self.tree, path)))
        return self._item(path, name, self.tree.place(path), caption, *marks, **about)

    def _problem_of(self, path: Path, role: Assigned) -> str:
        """Why a file is no image or video of its own; '' if it is one."""
        ending = path.suffix.lower()
        if path.name.startswith(ATTRIBUTES):
            return FORKED
        if ending not in self.wanted:
            why = self._unread.get(path) or self._embedding.get(path) or self._unknown.get(path)
            if why:
                return not_read(why)
            return reworded(NO_FOOTAGE, f"{NO_FOOTAGE} {' '.join(sorted(self.wanted & (USUAL_IMAGES | USUAL_VIDEOS)))}")
        return role.problem

    def _is_mask(self, path: Path) -> bool:
        return code_of(self._roles.of(self.tree.name(path)).problem) is Code.MASK

    @cached_property
    def _repeats(self) -> Mapping[Path, tuple[int, str]]:
        """Repeats and words of the folders that are named as kohya's. Folders that are numbered one after another are not."""
        beside = defaultdict[Path, dict[Path, tuple[int, str]]](dict)
        parents = {path.parent for path in self._footage}
        folders = parents | {parent.parent for parent in parents if parent != self.tree.root}
        for folder in folders if self.source.get("repeats", True) else ():
            name = os.path.basename(os.path.abspath(folder))
            if (found := REPEATED.fullmatch(name)) and ("repeats" in self.source or not NO_REPEATS.fullmatch(name)):
                beside[folder.parent][folder] = int(found[1]), found[2].replace("_", " ").strip()
        known: dict[Path, tuple[int, str]] = {}
        for named in beside.values():
            numbers = sorted(number for number, _ in named.values())
            counted = len(numbers) > 2 and numbers == [*range(numbers[0], numbers[0] + len(numbers))]
            known |= named if "repeats" in self.source or not counted else {}
        return known

    def _videos(self, guesses: Guesses) -> Iterator[Frames]:
        forced = self.sequences == "always"
        images = [path for path in self._footage if path.suffix.lower() in IMAGE_SUFFIXES] if self.sequences != "never" else []
        runs = numbered_runs(images, fewest := 2 if forced else FEWEST)
        for paths, step in ((own, step) for run, step in runs for own in self._by_prompt(run) if len(own) >= fewest):
            # Images with captions of their own, or in a folder of kohya's, were trained on as images, wherever they came from.
            apart = paths[0].parent in self._repeats or 2 * sum(map(self.captions.has_own, paths)) > len(paths)
            if not forced and (apart or not 0 < step <= LARGEST_STEP or OF_TRAINING.search(_numbered(paths[0])[0][0])):
                continue
            if not self._stacks.keys().isdisjoint(paths) or (not forced and self._are_samples_of_trainer(paths)):
                continue
            places = [self.tree.place(path) for path in paths]
            question, files = f"frames {forced} {places[0].part} {len(paths)}", dict.fromkeys(place.file for place in places)
            how = guesses.of(question, files, lambda: self._continuity(paths, forced))  # noqa: B023
            if how in KEPT_APART:
                self._kept_apart |= dict.fromkeys(paths, KEPT_APART[how])
            elif how:
                yield Frames(paths, rate_of(self.source, len(paths), step, how))

    def _are_samples_of_trainer(self, paths: Sequence[Path]) -> bool:
        """Whether numbered images are of several checkpoints, or of a trainer that is known to write no single frames."""
        named = [parts for path in paths if (parts := self._roles.of_trainer.get(self.tree.name(path)))]
        return len({(parts.step, parts.epoch) for parts in named}) > 1 or any(parts.trainer != OTHER_TRAINER for parts in named)

    def _by_prompt(self, paths: list[Path]) -> list[list[Path]]:
        """ComfyUI numbers the frames of all its runs in a row. The prompts in their metadata tell the runs apart."""
        prompt = self.captions.embedded
        several = len({prompt(path) for path in spread(paths, 3)} - {""}) > 1
        return [list(run) for _, run in groupby(paths, prompt)] if several else [paths]

    def _continuity(self, paths: Sequence[Path], forced: bool) -> int:
        from ...datasets.contents import first_frame

        try:
            ends = [self.tree.content(path) for path in (paths[0], paths[-1])]
        except ClipError:
            return NONE
        if any(map(is_animated, ends)):
            return NONE
        if forced:
            return SMOOTH
        how = continuity(
            len(paths), lambda at: first_frame(self.tree.place(paths[at])), [*map(self.tree.size, paths)], paths[0].name
        )
        return SITTING if how and taken_apart(*ends) else how

    @cached_property
    def _skipped(self) -> Mapping[tuple, list[int]]:
        """Numbers of the excluded files, by their folders and what their names share."""
        found = defaultdict[tuple, list[int]](list)
        for path in self.tree.excluded:
            pattern, number = _numbered(path)
            found[path.parent, pattern].append(number)
        return found

    def _of_frames(self, frames: Frames, alone: bool) -> Item:
        """One video. It has the name of its folder, unless that has other videos or is the root."""
        first, folder = frames.paths[0], frames.paths[0].parent
        ((before, after), start), (_, last) = map(_numbered, (first, frames.paths[-1]))
        own = alone and folder != self.tree.root
        named = folder if own else folder / (before.rstrip("-_. ") or "frames")
        file, part = self.tree.place(first)
        skipped = self._skipped.get((folder, (before, after)), [])
        place = Place(file, part_text(FRAMES, frames.rate, last, skipped, parse_part(part)[-1]))
        mark = JOINED_TARS * any(map(self.tree.is_joined, frames.paths))
        name = self.tree.name(folder if own else folder / f"{before}{start}-{last}{after}")
        return self._item(named, name, place, self.captions.of_frames(named, first), "frames", "archives" * bool(part), mark)
