"""The files of arrays in a folder: which of them are opened, and the items that they hold.

Standard library only, unless the folder has such a file.

Special cases:
    * A damaged file of arrays counts as not read. It is ignored if its name says weights or other data, because a trainer may
      be writing it.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cached_property, partial
from pathlib import Path
from statistics import mode
from typing import TYPE_CHECKING, Any, NamedTuple

from ...._base.reasons import joined, reworded
from ....errors import ClipError
from ...datasets.arrays.containers.signatures import may_be_container
from ...datasets.arrays.set_axes import SET_AXES, TIME_FIRST, UNCERTAIN_AXES, Shows, are_videos
from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import IMAGE_SUFFIXES, UNREAD_ARRAYS, Item, Place, not_read
from ...datasets.items.places import ARRAY, parse_part, part_text
from ...datasets.items.roles import NO_FOOTAGE, Assigned
from ..arrays.hints import CACHE_FOLDER, WEIGHT_SHARD, is_damaged_other_data, words_of
from ..roles.sides import Entry
from ..roles.vocabulary import LATENTS
from .captions import Caption
from .embedding_files import embedding_files
from .endings import rules_out_arrays
from .sequences import FEWEST, KEPT_APART, NONE, ROUGH, SMOOTH, continuity, rate_of
from .tree import ARRAYS, Tree, is_archive
from .unread_files import namesake_of

if TYPE_CHECKING:
    from ...datasets.arrays.value_range import ValueRange
    from ..arrays.batches import Batch

PROBED = 50
"""If so many of the largest, the smallest and evenly spread files of a cache have no images, the others are not opened."""
NO_IMAGES = reworded(NO_FOOTAGE, f"{NO_FOOTAGE} its arrays of images")
IN_CACHE = "images in a cache, which may be real ones: name the file in include or in exclude"


class Listed(NamedTuple):
    """A batch of a folder, with what the whole set says of it.

    Attributes:
        name: its file, with its key if the file has several batches.
        file: where that file lies.
        continuity: how its images continue each other; see sequences.py.
        mark: SET_AXES, UNCERTAIN_AXES or ''.
    """

    name: str
    file: Place
    batch: Batch
    role: Assigned
    values: ValueRange
    continuity: int = NONE
    mark: str = ""

    def item_name(self, number: int) -> str:
        """The name of an item; see `place`."""
        return f"{self.name}#{number}" if number >= 0 and self.batch.items > 1 else self.name

    def place(self, number: int, rate: float = 0) -> Place:
        """Where an item lies; -1 stands for all as one video. The rate is in Hz, and 0 for an image."""
        where = {"member": parse_part(self.file.part)[-1], "layout": self.batch.layout}
        where = {key: value for key, value in where.items() if value}
        values = [rate, self.batch.key, number, self.values.black, self.values.white, *([where] if where else [])]
        return Place(self.file.file, part_text(ARRAY, *values))


class ArrayFiles:
    """The files of arrays among some files of a tree.

    Args:
        source: its key `sequences` must be stated.
        footage: path without its ending -> image or video of the tree.

    Attributes:
        listed: file -> its batches.
        paths: the files that have batches, or may have images that are not read.
        side_files: those that are known to have other data.
        other_data: the marks of those that were opened.
    """

    def __init__(self, source: dict, tree: Tree, files: Sequence[Path], footage: Mapping[Path, Path], guesses: Guesses) -> None:
        self._source = source
        self._tree = tree
        self._footage = footage
        self._guesses = guesses
        self.side_files = set[Path]()
        self.other_data: dict[Path, list[str]] = {}
        self._surveys: dict[Path, dict[str, Any]] = {}
        for path in self._without_caches([path for path in files if not rules_out_arrays(path.name)]):
            survey = self._survey(path)
            if survey is None:
                continue
            if _is_other_data(survey):
                self.side_files.add(path)
                self.other_data[path] = sorted({*survey.get("marks", {}).values()})
            else:
                self._surveys[path] = survey
        self.paths = self._surveys.keys()
        self.listed: dict[Path, list[Listed]] = {}

    def joins_images(self) -> bool:
        """Whether the images of some array are taken for the frames of a video."""
        return any(one.continuity in (ROUGH, SMOOTH) for batches in self.listed.values() for one in batches)

    def read_batches(self) -> list[tuple[Path, Listed]]:
        """The batches whose items are read, each with its file."""
        batches = ((path, one) for path, own in self.listed.items() for one in own)
        return [(path, one) for path, one in batches if not one.role.problem and not self._why_unread(one)]

    def _namesake(self, path: Path) -> Path | None:
        stem = None if self._tree.included(self._tree.name(path)) else namesake_of(path, self._footage)
        return self._footage[stem] if stem else None

    def _shares_stem(self, path: Path) -> bool:
        return not self._tree.included(self._tree.name(path)) and bool(namesake_of(Path(path.name), self._bare_stems))

    @cached_property
    def _bare_stems(self) -> set[Path]:
        return {Path(stem.name) for stem in self._footage}

    def _without_caches(self, files: Sequence[Path]) -> list[Path]:
        """The files that are opened. A trainer may have cached the latents of a million images, each in its own file."""
        caches = defaultdict[tuple[str, frozenset[str]], list[Path]](list)
        for path in files:
            folder = words_of(self._tree.name(path.parent))
            if folder & {*LATENTS, "label"} or self._namesake(path) or self._shares_stem(path):
                caches[path.suffix.lower(), frozenset(folder)].append(path)
        for paths in (paths for paths in caches.values() if len(paths) > PROBED):
            by_size = sorted(paths, key=self._tree.size)
            probed = {*by_size[:PROBED], *by_size[-PROBED:], *spread(paths, PROBED)}
            if all(survey is not None and _is_other_data(survey) for survey in map(self._survey, probed)):
                self.side_files.update({*paths} - probed)
        return [path for path in files if path not in self.side_files]

    def _survey(self, path: Path) -> dict[str, Any] | None:
        """The fields of a Survey, or the `fault` of a file; {} for weights; None without arrays."""
        if is_archive(path.name) or not (path.suffix.lower() in ARRAYS or may_be_container(path.name, self._tree.start(path))):
            return None
        files = [self._tree.place(one).file for one in (path, self._namesake(path)) if one]
        stated = [*map(self._source.get, ("sequences", "of_samples", "axes", "levels", "include"))]
        keys = (self._tree.name(path), self._tree.most_gb, self._shares_stem(path), stated)
        return self._guesses.of(f"array {keys}", files, partial(self._examine, path))

    def _examine(self, path: Path) -> dict[str, Any] | None:
        from ...datasets.arrays.containers.opening import open_container
        from ...datasets.contents import first_frame
        from ..arrays.batches import batches_in
        from ..arrays.other_data import Setting

        name = self._tree.name(path)
        if WEIGHT_SHARD.search(name):
            return {}
        namesake = self._namesake(path)
        try:
            container = open_container(self._tree.place(path), self._tree.most_gb)
            if container is None:
                if path.suffix.lower() not in ARRAYS:
                    return None
                raise ClipError("undecodable", "a damaged array")
            shown = partial(first_frame, self._tree.place(namesake)) if namesake else None
            is_beside_image = namesake is not None and namesake.suffix.lower() in IMAGE_SUFFIXES
            setting = Setting(
                name, False, shown, bool(self._source.get("of_samples")), is_beside_image, self._shares_stem(path)
            )
            found = batches_in(container, setting, self._source, lambda key: self._tree.included(Entry(name, key).path))
        except ClipError as error:
            is_sidecar = namesake is not None and not self._source.get("of_samples")
            is_other = is_sidecar or is_damaged_other_data(name, self._tree.start(path))
            return {} if is_other else {"fault": [error.status, error.reason]}
        if container.opaque and not found.batches and self._has_encoded_images(path):
            return {}  # embedding_files names it
        return found._asdict()

    def _has_encoded_images(self, path: Path) -> bool:
        return bool(embedding_files(self._tree, [path], self._footage, bool(self._source.get("of_samples"))))

    def entries(self) -> list[Entry]:
        """The arrays that have images, or may have some."""
        unread = [(path, key) for path, survey in self._surveys.items() for key in survey.get("unread", [""])]
        return [Entry(self._tree.name(path), key) for path, key in (*((path, one.key) for path, one in self._batches), *unread)]

    @cached_property
    def _batches(self) -> list[tuple[Path, Batch]]:
        if not self._surveys:
            return []
        from ..arrays.batches import Batch

        found = [(path, Batch(*fields)) for path, survey in self._surveys.items() for fields in survey.get("batches", ())]
        return [(path, batch) for path, batch in found if not self._is_excluded(path, batch.key)]

    def decide(self, role_of: Callable[[str], Assigned]) -> None:
        """Fill `listed`: decide the range and the axes, once for all arrays that are read. `role_of` takes an entry's path."""
        if not self._batches:
            return
        from ...datasets.arrays.value_range import ValueRange, ranges_of

        listed = []
        for path, batch in self._batches:
            entry = Entry(self._tree.name(path), batch.key)
            name = entry.file + f"/{batch.key}" * (len(self._surveys[path]["batches"]) > 1)
            listed.append(Listed(name, self._tree.place(path), batch, role_of(entry.path), ValueRange(0, 0)))
        read = [one for one in listed if not one.role.problem]
        counts = [one.batch.items * one.batch.frames for one in read]
        forms = defaultdict[str, list[Listed]](list)
        for one, values in zip(read, ranges_of([one.batch.summary for one in read], counts, self._source)):
            forms[one.batch.form].append(one._replace(values=values))
        decided = {one.name: one for arrays in forms.values() for one in self._with_axes(arrays)}
        for (path, _), one in zip(self._batches, listed):
            self.listed.setdefault(path, []).append(decided.get(one.name, one))

    def _with_axes(self, arrays: Sequence[Listed]) -> Iterator[Listed]:
        """Some arrays of one form, each with its continuity."""
        if 2 * sum(bool(one.batch.doubt) for one in arrays) < len(arrays):
            arrays = [one._replace(batch=one.batch._replace(doubt=""), mark=SET_AXES * bool(one.batch.doubt)) for one in arrays]
        yield from (one for one in arrays if not self._may_be_video(one))
        arrays = [one._replace(continuity=self._continuity(one)) for one in arrays if self._may_be_video(one)]
        shown = [Shows.FRAMES if one.continuity in (ROUGH, SMOOTH) else one.batch.shows for one in arrays]
        is_of_videos = are_videos(shown)
        usual = mode([one.continuity for one, shows in zip(arrays, shown) if shows == Shows.FRAMES] or [NONE])
        for one, shows in zip(arrays, shown):
            if is_of_videos and shows in (Shows.PERHAPS_FRAMES, Shows.NOTHING):
                yield one._replace(continuity=usual, mark=SET_AXES)
            elif shows == Shows.PERHAPS_FRAMES or is_of_videos != (shows == Shows.FRAMES):
                yield one._replace(mark=UNCERTAIN_AXES)
            else:
                yield one

    def _is_excluded(self, path: Path, key: str) -> bool:
        return bool(key) and self._tree.is_excluded(f"{self._tree.name(path)}/{key}")

    def _why_unread(self, one: Listed) -> str:
        is_cached = self._source.get("of_samples") and CACHE_FOLDER.search(one.name) and not self._tree.included(one.name)
        return IN_CACHE if is_cached else one.batch.doubt or one.values.problem

    def _has_failed_samples(self, one: Listed) -> bool:
        """Whether an array holds several samples whose values cannot be read. Each of them then counts as a failure."""
        if not (self._source.get("of_samples") and one.values.problem and one.batch.items > 1) or one.batch.doubt:
            return False
        looks_like_video = one.batch.shows == Shows.PERHAPS_FRAMES or one.batch.form in self._forms_of_videos
        return not (self._has_open_axes(one) and (looks_like_video or self._source["sequences"] == "always"))

    @cached_property
    def _forms_of_videos(self) -> set[str]:
        return {one.batch.form for batches in self.listed.values() for one in batches if one.continuity in (ROUGH, SMOOTH)}

    def _has_open_axes(self, one: Listed) -> bool:
        """Whether only its values can tell if an array has images, or the frames of one video."""
        return self._source["sequences"] != "never" and not one.batch.is_stated and one.batch.frames == 1 < one.batch.items

    def _may_be_video(self, one: Listed) -> bool:
        return self._has_open_axes(one) and not self._why_unread(one)

    def _continuity(self, one: Listed) -> int:
        from ...datasets.contents import first_frame

        if self._source["sequences"] == "always":
            return SMOOTH
        guess = partial(continuity, one.batch.items, lambda number: first_frame(one.place(number)))
        return self._guesses.of(one.place(-1).part, [one.file.file], guess) if one.batch.items >= FEWEST else NONE

    def items(self, path: Path, caption: Caption, make: Callable[..., Item]) -> Iterator[Item]:
        """The items of one of `paths`, and one for all that is not read of it.

        Args:
            caption: of the whole file.
            make: gives an item for a name, a place, a caption, marks, and further fields.
        """
        name = self._tree.name(path)
        file = self._tree.place(path)
        survey = self._surveys[path]
        if "fault" in survey:
            status, reason = survey["fault"]
            yield make(name, file, Caption(), "unread_files", UNREAD_ARRAYS, problem=not_read(reason), status=status)
            return
        unread = {key: why for key, why in survey["unread"].items() if not self._is_excluded(path, key)}
        splits = {self._source["split"]} if unread else set()
        marks = {survey["marks"].get(key, "") for key in unread}
        for key, mark in survey["marks"].items():
            if key not in unread and not self._is_excluded(path, key):
                yield make(f"{name}/{key}", file, Caption(), mark, problem=NO_IMAGES)
        for one in self.listed.get(path, ()):
            if one.role.problem:
                yield make(one.name, file, Caption(), *one.role.marks, problem=one.role.problem)
            elif self._has_failed_samples(one):
                about = {"problem": not_read(self._why_unread(one)), "split": one.role.split}
                for number in range(one.batch.items):
                    yield make(one.item_name(number), one.place(number), Caption(), "unread_files", UNREAD_ARRAYS, **about)
            elif why := self._why_unread(one):
                unread[one.batch.key] = why
                splits.add(one.role.split or self._source["split"])
                marks.add(SET_AXES * bool(one.batch.doubt))
            else:
                yield from self._of_batch(one, caption, make)
                if one.batch.time_doubt and self._source["sequences"] != "never":
                    about = {"problem": not_read(one.batch.time_doubt), "split": one.role.split}
                    yield make(f"{one.name} (as videos)", file, Caption(), "unread_files", UNREAD_ARRAYS, TIME_FIRST, **about)
        if unread:
            key, why = next(iter(unread.items()))
            if any(one.batch.key not in unread for one in self.listed.get(path, ())):
                name = f"{name}/{key}"
            if len(unread) > 1:
                why = reworded(why, f"{why} (one of {len(unread):,} unread arrays in this file)")
            problem = not_read(why)
            split = splits.pop() if len(splits) == 1 else ""
            yield make(name, file, Caption(), "unread_files", UNREAD_ARRAYS, *sorted(marks), problem=problem, split=split)

    def _of_batch(self, one: Listed, caption: Caption, make: Callable[..., Item]) -> Iterator[Item]:
        from ..arrays.batches import prompts_in

        batch = one.batch
        how = NONE if one.continuity in KEPT_APART else one.continuity
        marks = ["arrays", KEPT_APART.get(one.continuity, "")]
        marks += [*one.role.marks, *one.values.read_as, one.mark]
        if batch.layout and batch.layout[0][0] == "T" and not batch.is_stated:
            marks.append(TIME_FIRST)
        rate = rate_of(self._source, batch.items if how else batch.frames, 1, how or SMOOTH) if how or batch.frames > 1 else 0
        caption = caption._replace(noticed=joined(caption.noticed, "" if rate else one.values.noticed))
        prompts = prompts_in(one.file, batch.items) if self._source["captions"] == "sidecar" and not how else []
        for number in [-1] if how else range(batch.items):
            own = caption._replace(text=prompts[number]) if prompts else caption
            yield make(one.item_name(number), one.place(number, rate), own, *marks, split=one.role.split)


def _is_other_data(survey: Mapping[str, Any]) -> bool:
    return not any(map(survey.get, ("batches", "unread", "fault")))
