"""Find the items of arrays that a set also has in another form: as files, in another format, or in smaller arrays.

Names and first images only propose what to compare. An item is a repeat only if all its pixels equal those of its original.
Items are paired one to one, so an image that a model has made twice still counts twice.

Special cases:
    * If a folder of PNG files lies beside the `.npz` of its name, as DiT saves them, the files are read. The array adds only
      the images whose files are gone.
    * If `samples.npy` and `samples.pt` are equal, the first is read. Batches are read in place of their concatenation, and
      unpacked files in place of their `.gz` or `.tar.gz`.
    * A JPEG file and its array both count, because their pixels differ. So do two equal arrays of one format, and equal
      samples of two checkpoints.
"""

from __future__ import annotations

import hashlib
import posixpath
import re
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import accumulate, combinations, zip_longest
from typing import NamedTuple

import numpy as np

from ....errors import ClipError
from ...datasets.arrays.containers.stored import copied
from ...datasets.arrays.listed_arrays import open_batch
from ...datasets.items.guesses import Guesses, spread
from ...datasets.items.item import Place
from ...datasets.items.places import parse_part

MAX_DIFFERENCE = 1
"""In grey levels. One script rounds floating-point pixels to bytes, and another truncates them."""
PROBED = 8
"""Pairs that are compared first. Unless most of them are equal, the others are not read."""
BLOCK_VALUES = 2**20
"""Numbers of two arrays that are compared at once."""
IMAGE_FILE = ""
"""The form of a file that is a single image."""

ReadFrames = Callable[[Place], Iterator[np.ndarray | None]]
"""Yields the frames of an item as uint8 [H, W, 3], and None for one that cannot be read."""
Pairs = Sequence[tuple[int, int]]


class Stored(NamedTuple):
    """An image file, or an array.

    Attributes:
        name: its path in the set.
        stem: that path without its suffixes.
        form: IMAGE_FILE, or the suffixes of the array's file and of its archive.
        checkpoint: the step and the epoch that its name states, or None.
        place: gives the place of each of its `length` items.
    """

    name: str
    stem: str
    form: str
    split: str
    checkpoint: tuple[int | None, int | None] | None
    length: int
    place: Callable[[int], Place]

    def item_name(self, number: int) -> str:
        """The name of one of its items."""
        return self.name if self.length == 1 else f"{self.name}#{number}"


class _Series:
    """The items of some files of one form, one after another. `stem` is what an array of all of them would be called."""

    def __init__(self, stem: str, parts: Sequence[Stored]) -> None:
        self.stem = stem
        self.parts = parts
        self.first = parts[0]
        self._starts = [0, *accumulate(part.length for part in parts)]

    def __len__(self) -> int:
        return self._starts[-1]

    def locate(self, index: int) -> tuple[Stored, int]:
        position = bisect_right(self._starts, index) - 1
        return self.parts[position], index - self._starts[position]

    def place(self, index: int) -> Place:
        part, number = self.locate(index)
        return part.place(number)

    def preference(self) -> tuple[bool, bool, str, int]:
        """What comes first is kept. Files have names and captions of their own, and a plain array is the fastest to read."""
        form = self.first.form
        return form != IMAGE_FILE, ".gz" in form or "/" in form, form, -len(self.parts)


def find_repeats(stored: Iterable[Stored], read: ReadFrames, guesses: Guesses) -> dict[str, str]:
    """The name of each repeated item of an array -> the name of its original."""
    originals: dict[str, str] = {}
    paired = set[tuple[str, str]]()
    for series, other in _candidates(_series_of(stored), read, guesses):
        if all(part.item_name(number) in originals for part in other.parts for number in range(part.length)):
            continue
        places = [part.place(0) for part in (*series.parts, *other.parts)]
        files = dict.fromkeys(place.file for place in places)
        question = f"{series.stem} {other.stem} {[place.part for place in places]}"
        for index, other_index in guesses.of(question, files, partial(_equal_items, series, other, read)):
            part, number = series.locate(index)
            array, item = other.locate(other_index)
            original = part.item_name(number)
            repeat = array.item_name(item)
            keeps_step = series.stem == other.stem or array.checkpoint in (None, part.checkpoint)
            pairing = (original, _without_numbers(array.name))
            if keeps_step and pairing not in paired and original not in originals and repeat not in originals:
                originals[repeat] = original
                paired.add(pairing)
    return originals


def _without_numbers(name: str) -> str:
    return re.sub(r"\d+", "*", name)


def _numbers_in(name: str) -> list[int]:
    return [int(digits) for digits in re.findall(r"\d{1,18}", name)]


def _series_of(stored: Iterable[Stored]) -> list[_Series]:
    """Each array, the images that have the name of an array or lie in a folder of it, and the files that differ in numbers."""
    parts = sorted(stored, key=lambda part: (_numbers_in(part.name), part.name))
    of_arrays = {part.stem for part in parts if part.form != IMAGE_FILE}
    named = defaultdict[str, list[Stored]](list)
    numbered = defaultdict[tuple[str, ...], list[Stored]](list)
    for part in parts:
        folder, file = posixpath.split(part.name)
        for stem in of_arrays & {part.stem, folder, posixpath.dirname(folder)} if part.form == IMAGE_FILE else ():
            named[stem].append(part)
        for home in dict.fromkeys([folder, re.sub(r"(?<![^/])\d+$", "*", folder)]):  # EDM's folders of seeds belong together
            numbered[home, _without_numbers(file), part.form, part.split].append(part)
    series = [_Series(part.stem, [part]) for part in parts if part.form != IMAGE_FILE]
    series += [_Series(stem, own) for stem, own in named.items()]
    series += [_Series("/".join(key), own) for key, own in numbered.items() if len(own) > 1]
    return sorted(series, key=_Series.preference)


def _candidates(series: Sequence[_Series], read: ReadFrames, guesses: Guesses) -> Iterator[tuple[_Series, _Series]]:
    """A series, and an array or a series of arrays that may repeat it: one with its name, or with a first image as bright."""
    by_stem = defaultdict[str, list[_Series]](list)
    for one in series:
        by_stem[one.stem].append(one)
    yield from (pair for own in by_stem.values() for pair in combinations(own, 2) if _may_repeat(*pair))

    several = [one for one in series if len(one) > 1]
    if len({_without_numbers(one.first.name) for one in several}) < 2:
        return
    places = [one.place(0) for one in several]
    levels = [guesses.of(place.part, [place.file], partial(_brightness, place, read)) for place in places]
    order = sorted(range(len(several)), key=levels.__getitem__)
    for index, one in enumerate(several):
        start = bisect_left(order, levels[index] - MAX_DIFFERENCE, key=levels.__getitem__)
        end = bisect_right(order, levels[index] + MAX_DIFFERENCE, key=levels.__getitem__)
        later = (several[other] for other in order[start:end] if other > index)
        yield from ((one, other) for other in later if one.stem != other.stem and _may_repeat(one, other))


def _may_repeat(series: _Series, other: _Series) -> bool:
    """Two equal arrays of one form both count: two processes may have had one seed. So do training and test data."""
    if other.first.form == IMAGE_FILE or series.first.split != other.first.split:
        return False
    if series.first.form != other.first.form:
        return True
    may_join_batches = len(series.parts) > 1 and len(other.parts) == 1 and len(other) > series.first.length
    return may_join_batches and other.first not in series.parts


def _brightness(place: Place, read: ReadFrames) -> float:
    frame = next(read(place))
    return -1.0 if frame is None else float(frame.mean())


def _equal_items(series: _Series, other: _Series, read: ReadFrames) -> Pairs:
    """The indices of the items that two series share; none if they are not one set.

    Two sets may share some images, because both have copies. So most items must agree, and all if the names differ.
    """

    def are_equal(pair: tuple[int, int]) -> bool:
        return _are_equal(read(series.place(pair[0])), read(other.place(pair[1])))

    in_order = [(index, index) for index in range(min(len(series), len(other)))]
    if series.stem == other.stem and _are_identical_arrays(series, other):
        return in_order
    if series.stem != other.stem:
        if not all(map(are_equal, in_order)):
            return []
        is_collapsed = all(_are_equal(read(other.place(0)), read(other.place(index))) for index, _ in in_order)
        return [] if is_collapsed else in_order
    found: Pairs = []
    for pairs in (_by_file_number(series, len(other)), in_order):
        probed = spread(pairs, PROBED)
        if len(found) < len(pairs) and 2 * sum(map(are_equal, probed)) > len(probed):
            found = max(found, list(filter(are_equal, pairs)), key=len)
    if not found and series.first.form == IMAGE_FILE:
        found = _in_any_order(series, other, read)
    return found if 2 * len(found) > len(in_order) else []


def _are_identical_arrays(series: _Series, other: _Series) -> bool:
    """Whether two arrays have the same numbers, range and layout. This is much faster than comparing their images."""
    if series.first.form == IMAGE_FILE:
        return False
    try:
        array, reading = _stored_numbers(series.place(0))
        other_array, other_reading = _stored_numbers(other.place(0))
        if reading != other_reading or array.shape != other_array.shape:
            return False
        rows = max(1, BLOCK_VALUES * len(array) // array.size)
        blocks = (slice(start, start + rows) for start in range(0, len(array), rows))
        return all(np.array_equal(copied(array[block]), copied(other_array[block])) for block in blocks)
    except ClipError:
        return False


def _stored_numbers(place: Place) -> tuple[np.ndarray, tuple]:
    """The array in which an item lies, and all else that determines its pixels."""
    _, _, key, _, black, white, *where = parse_part(place.part)
    array, layout = open_batch(place.file, key, where[0] if where else {})
    return array, (layout, black, white)


def _by_file_number(series: _Series, length: int) -> Pairs:
    """Pair 000007.png with item 7, because the files before it may have been deleted."""
    parts = series.parts if series.first.form == IMAGE_FILE else ()
    indices = {number: index for index, part in enumerate(parts) for number in _numbers_in(part.stem)[-1:]}
    return [(index, number) for number, index in indices.items() if number < length]


def _in_any_order(series: _Series, other: _Series, read: ReadFrames) -> Pairs:
    """Pair exactly equal images. A script may have packed the files in the order of the disk."""
    waiting = defaultdict[bytes, list[int]](list)
    for index in range(len(other)):
        if digest := _digest(read(other.place(index))):
            waiting[digest].append(index)
    equal = (waiting.get(_digest(read(series.place(index)))) for index in range(len(series)))
    return [(index, indices.pop()) for index, indices in enumerate(equal) if indices]


def _digest(frames: Iterable[np.ndarray | None]) -> bytes:
    """Empty if a frame cannot be read."""
    digest = hashlib.sha256()
    for frame in frames:
        if frame is None:
            return b""
        digest.update(str(frame.shape).encode() + frame.tobytes())
    return digest.digest()


def _are_equal(frames: Iterable[np.ndarray | None], others: Iterable[np.ndarray | None]) -> bool:
    for frame, other in zip_longest(frames, others):
        if frame is None or other is None or frame.shape != other.shape:
            return False
        if (np.maximum(frame, other) - np.minimum(frame, other)).max() > MAX_DIFFERENCE:
            return False
    return True
