"""The files of arrays in a folder: which of them are opened, and the items that they hold.

Standard library only, unless the folder has such a file.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import cached_property, partial
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

from ...errors import ClipError
from ..arrays.containers.signatures import may_be_container
from ..arrays.hints import CACHE_FOLDER, LATENTS, WEIGHT_SHARD, is_damaged_other_data, words_of
from ..items.guesses import Guesses, spread
from ..items.item import IMAGE_SUFFIXES, UNREAD, UNREAD_ARRAYS, Item, Place
from ..items.places import ARRAY, parse_part, part_text
from .array_sides import Side, sides_of
from .captions import Caption
from .embedding_files import embedding_files
from .endings import rules_out_arrays
from .sequences import FEWEST, KEPT_APART, NONE, ROUGH, SMOOTH, continuity, rate_of
from .tree import ARRAYS, Tree, is_archive
from .unread_files import namesake_of, was_named

if TYPE_CHECKING:
    import numpy as np

    from ..arrays.batches import Batch
    from ..arrays.value_range import ValueRange

ARRAY_FORMATS = "array_formats"
"""Mark in Item.read_as of an array that 0.5.0 may have ignored, or read in another layout."""
PROBED = 50
"""If so many of the largest, the smallest and evenly spread files of a cache have no images, the others are not opened."""
IN_CACHE = "images in a cache, which may be real ones: name the file in include or in exclude"


class Listed(NamedTuple):
    """A batch of a folder, with what the whole set says of it.

    Attributes:
        name: its file, with its key if the file has several batches.
        file: where that file lies.
        continuity: how its images continue each other; see sequences.py.
    """

    name: str
    file: Place
    batch: Batch
    side: Side
    values: ValueRange
    continuity: int = NONE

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
    """

    def __init__(self, source: dict, tree: Tree, files: Sequence[Path], footage: Mapping[Path, Path], guesses: Guesses) -> None:
        self._source = source
        self._tree = tree
        self._footage = footage
        self._guesses = guesses
        self.side_files = set[Path]()
        self._surveys: dict[Path, dict[str, Any]] = {}
        for path in self._without_caches([path for path in files if not rules_out_arrays(path.name)]):
            if survey := self._survey(path):
                self._surveys[path] = survey
            elif survey is not None:
                self.side_files.add(path)
        self.paths = self._surveys.keys()
        self.listed = self._listed() if self._surveys else {}

    def joins_images(self) -> bool:
        """Whether the images of some array are taken for the frames of a video."""
        return any(one.continuity in (ROUGH, SMOOTH) for batches in self.listed.values() for one in batches)

    def read_batches(self) -> list[tuple[Path, Listed]]:
        """The batches whose items are read, each with its file."""
        batches = ((path, one) for path, own in self.listed.items() for one in own)
        return [(path, one) for path, one in batches if not one.side.problem and not self._why_unread(one)]

    @cached_property
    def formerly_read(self) -> set[Path]:
        """Some side files, such as masks.npy, that 0.5.0 took for images. One tells the gate why the sets differ."""
        arrays = (path for path in self.side_files if path.suffix.lower() in ARRAYS and not self._tree.is_member(path))
        named = sorted(path for path in arrays if not words_of(self._tree.name(path)) & LATENTS and not self._namesake(path))
        return set(filter(self._has_unnamed_batch, spread(named, PROBED))) if named else set()

    def _has_unnamed_batch(self, path: Path) -> bool:
        from ..arrays.containers.opening import open_container
        from ..arrays.layout import axes_of

        with suppress(ClipError):
            if container := open_container(self._tree.place(path), self._tree.most_gb):
                unnamed = (one for key, one in container.arrays.items() if not words_of(key) & {*LATENTS, "embed", "hidden"})
                return any(axes_of(one.shape, one.dtype) for one in unnamed)
        return False

    def _namesake(self, path: Path) -> Path | None:
        stem = None if self._tree.included(self._tree.name(path)) else namesake_of(path, self._footage)
        return self._footage[stem] if stem else None

    def _without_caches(self, files: Sequence[Path]) -> list[Path]:
        """The files that are opened. A trainer may have cached the latents of a million images, each in its own file."""
        caches = defaultdict[tuple[str, frozenset[str]], list[Path]](list)
        for path in files:
            folder = words_of(self._tree.name(path.parent))
            if folder & {*LATENTS, "label"} or self._namesake(path):
                caches[path.suffix.lower(), frozenset(folder)].append(path)
        for paths in (paths for paths in caches.values() if len(paths) > PROBED):
            by_size = sorted(paths, key=self._tree.size)
            if all(self._survey(path) == {} for path in {*by_size[:PROBED], *by_size[-PROBED:], *spread(paths, PROBED)}):
                self.side_files.update(paths)
        return [path for path in files if path not in self.side_files]

    def _survey(self, path: Path) -> dict[str, Any] | None:
        """The `batches` and the `unread` arrays of a file, or its `fault`; {} if it has other data; None without arrays."""
        if is_archive(path.name) or not (path.suffix.lower() in ARRAYS or may_be_container(path.name, self._tree.start(path))):
            return None
        files = [self._tree.place(one).file for one in (path, self._namesake(path)) if one]
        keys = (self._tree.name(path), self._tree.most_gb, self._source["sequences"], self._source.get("of_samples"))
        return self._guesses.of(f"array {keys}", files, partial(self._examine, path))

    def _examine(self, path: Path) -> dict[str, Any] | None:
        from ..arrays.batches import batches_in
        from ..arrays.containers.opening import open_container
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
            shown = partial(_glimpse, self._tree.place(namesake)) if namesake else None
            is_beside_image = namesake is not None and namesake.suffix.lower() in IMAGE_SUFFIXES
            setting = Setting(name, False, shown, bool(self._source.get("of_samples")), is_beside_image)
            batches, unread = batches_in(container, setting, self._source["sequences"])
        except ClipError as error:
            is_sidecar = namesake is not None and not self._source.get("of_samples")
            is_other = is_sidecar or is_damaged_other_data(name, self._tree.start(path))
            return {} if is_other else {"fault": [error.status, error.reason]}
        if container.opaque and not batches and self._has_encoded_images(path):
            return {}  # embedding_files names it
        return {"batches": batches, "unread": unread} if batches or unread else {}

    def _has_encoded_images(self, path: Path) -> bool:
        return bool(embedding_files(self._tree, [path], self._footage, bool(self._source.get("of_samples"))))

    def _listed(self) -> dict[Path, list[Listed]]:
        from ..arrays.batches import Batch
        from ..arrays.value_range import ranges_of

        found = [(path, Batch(*fields)) for path, survey in self._surveys.items() for fields in survey.get("batches", ())]
        found = [(path, batch) for path, batch in found if not self._is_excluded(path, batch.key)]
        names = [(self._tree.name(path), batch.key) for path, batch in found]
        unread = [path / key for path, survey in self._surveys.items() for key in survey.get("unread", [""])]
        sides = sides_of(names, self._source, [*map(self._tree.name, (*self._footage.values(), *unread))])
        ranges: dict[int, ValueRange] = {}
        for is_left_out in {bool(side.problem) for side in sides}:  # the other side may have another range
            own = {number: found[number][1] for number, side in enumerate(sides) if bool(side.problem) == is_left_out}
            counts = [batch.items * batch.frames for batch in own.values()]
            ranges |= dict(zip(own, ranges_of([batch.summary for batch in own.values()], counts, self._source)))
        listed = defaultdict[Path, list[Listed]](list)
        for number, (path, batch) in enumerate(found):
            name = self._tree.name(path) + f"/{batch.key}" * (len(self._surveys[path]["batches"]) > 1)
            one = Listed(name, self._tree.place(path), batch, sides[number], ranges[number])
            listed[path].append(one._replace(continuity=self._continuity(one)))
        return dict(listed)

    def _is_excluded(self, path: Path, key: str) -> bool:
        return bool(key) and self._tree.is_excluded(f"{self._tree.name(path)}/{key}")

    def _why_unread(self, one: Listed) -> str:
        is_cached = self._source.get("of_samples") and CACHE_FOLDER.search(one.name) and not self._tree.included(one.name)
        return IN_CACHE if is_cached else one.values.problem

    def _continuity(self, one: Listed) -> int:
        sequences = self._source["sequences"]
        if one.batch.frames > 1 or one.batch.items < 2 or sequences == "never" or one.side.problem or self._why_unread(one):
            return NONE
        if sequences == "always":
            return SMOOTH
        guess = partial(continuity, one.batch.items, lambda number: _glimpse(one.place(number)))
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
        was_opened = path.suffix.lower() in ARRAYS and not file.part  # by 0.5.0, too
        if "fault" in survey:
            status, reason = survey["fault"]
            mark = "" if (was_opened or was_named(path)) and not self._namesake(path) else UNREAD_ARRAYS
            yield make(name, file, Caption(), "unread_files", mark, problem=f"{UNREAD}: {reason}", status=status)
            return
        unread = {key: why for key, why in survey["unread"].items() if not self._is_excluded(path, key)}
        splits = {self._source["split"]} if unread else set()
        for one in self.listed.get(path, ()):
            if one.side.problem:
                yield make(one.name, file, Caption(), *one.side.read_as, problem=one.side.problem)
            elif why := self._why_unread(one):
                unread[one.batch.key] = why
                splits.add(one.side.split)
            else:
                yield from self._of_batch(one, caption, make, was_opened and one.batch.is_usual)
        if unread:
            key, why = next(iter(unread.items()))
            if any(one.batch.key not in unread for one in self.listed.get(path, ())):
                name = f"{name}/{key}"
            problem = f"{UNREAD}: {why}" + f" (one of {len(unread):,} unread arrays in this file)" * (len(unread) > 1)
            split = splits.pop() if len(splits) == 1 else ""
            yield make(name, file, Caption(), "unread_files", UNREAD_ARRAYS, problem=problem, split=split)

    def _of_batch(self, one: Listed, caption: Caption, make: Callable[..., Item], was_read: bool) -> Iterator[Item]:
        from ..arrays.batches import prompts_in

        batch = one.batch
        how = NONE if one.continuity in KEPT_APART else one.continuity
        marks = ["arrays", "" if was_read else ARRAY_FORMATS, KEPT_APART.get(one.continuity, "")]
        marks += [*one.side.read_as, *one.values.read_as]
        rate = rate_of(self._source, batch.items if how else batch.frames, 1, how or SMOOTH) if how or batch.frames > 1 else 0
        caption = caption._replace(noticed="; ".join(filter(None, (caption.noticed, "" if rate else one.values.noticed))))
        prompts = prompts_in(one.file, batch.items) if self._source["captions"] == "sidecar" and not how else []
        for number in [-1] if how else range(batch.items):
            name = one.name + f"#{number}" * (not how and batch.items > 1)
            own = caption._replace(text=prompts[number]) if prompts else caption
            yield make(name, one.place(number, rate), own, *marks, split=one.side.split)


def _glimpse(place: Place) -> np.ndarray | None:
    from .contents import glimpses

    return next(iter(glimpses(place)), None)
