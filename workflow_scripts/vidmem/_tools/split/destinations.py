"""The sides of a split that get each file of a set, given the sides of its items."""

from __future__ import annotations

import os
import posixpath
import re
from collections import defaultdict
from collections.abc import Mapping
from typing import NamedTuple

from ..._inputs.datasets.items.item import VIDEO_SUFFIXES
from ..._inputs.datasets.items.roles import TEST_ARRAYS
from ..._inputs.listing.examples.assembly import Examples
from ..._inputs.listing.examples.file_lists import NO_LISTS
from ..._inputs.listing.examples.part_names import CACHES, ending_of, folders_above, of_folder
from ..._inputs.listing.examples.set_files import is_footage
from ..._inputs.listing.examples.trainer_folders import WEIGHTS
from ..._inputs.listing.folders.episode_lists import TRAINING, Placed, episode_files
from ..._inputs.listing.folders.tree import CHECKPOINTS

CACHE_OF_THE_SET = re.compile(r".*\.cache|aspect_ratio_bucket_.*\.json|dataset_infos\.json|metadata_cache\.json")
"""Indexes of YOLO, SimpleTuner, `datasets` and sd-scripts. With them, a trainer would look for the held-out files."""
MAX_SHARED_BYTES = 10**8
"""A larger file of no example is not copied twice."""


class Destination(NamedTuple):
    """The sides that get a file or a part of it, and what is to be said of that. Without sides there is always a reason."""

    sides: frozenset[str]
    reason: str = ""


def destinations(examples: Examples, placed: Placed, reasons: Mapping[str, str]) -> dict[str, Destination]:
    """Name -> destination, for every file and member. A list brings only the files of its examples.

    Args:
        placed: side -> its items.
        reasons: clip id -> what the table of the split says of the item.
    """
    files = examples.files
    clip_ids = {side: {item.clip_id for item in items} for side, items in placed.items()}
    found = {}
    for name in files.places:
        if name in examples.lists:
            sides = frozenset(side for side in placed if examples.rows_about(name, clip_ids[side]))
            found[name] = Destination(sides, "a list, with the rows of each side" if sides else "none of its rows is on a side")
        elif name in files.stored_twice and name not in files.footage:
            found[name] = Destination(frozenset(), "it repeats other items of the set, and may hold held-out ones")
        elif own := examples.items_of([name]):
            sides = frozenset(side for side in placed if not own.isdisjoint(clip_ids[side]))
            found[name] = _of_example(examples, name, sides, reasons)
    if not files.is_list:
        found |= _of_no_example(examples, found)
    for path, stated in episode_files(placed, files.listed).items():
        name = files.add(path)
        if not stated.sides or name not in files.footage:  # the cameras that an earlier split has parted do not move
            found[name] = Destination(frozenset(stated.sides), stated.reason)
    return found


def _of_example(examples: Examples, name: str, sides: frozenset[str], reasons: Mapping[str, str]) -> Destination:
    if name not in examples.files.footage:
        return Destination(sides, examples.described(name) + ("" if sides else ", which is left out"))
    first, *others = examples.files.footage[name]
    if not sides and examples.files.items[first].split == "heldout":
        if name in examples.rows:
            return Destination(frozenset({TRAINING}), "the set's own test data, which is not split")
        if TEST_ARRAYS in examples.files.items[first].read_as:  # beside image files, it would pass for training data
            return Destination(sides, "the set's own test data, which is not split")
        return Destination(sides, "its list states that it is held out")
    if others:
        return Destination(sides, "split.csv has the side of each of its items")
    return Destination(sides, reasons.get(first, "" if sides else "it was added after the search"))


def _of_no_example(examples: Examples, known: Mapping[str, Destination]) -> dict[str, Destination]:
    """Such a file goes where the footage around it goes. An empty class folder would break a loader."""
    files = examples.files
    around = defaultdict[str, set[str]](set)
    for name in files.footage.keys() & known.keys():
        for folder in (*folders_above(name), ""):
            around[folder] |= known[name].sides
    of_sidecars = {(posixpath.dirname(name), ending_of(name)) for name in examples.owners}
    found = {}
    for name in files.places.keys() - known.keys():
        folder, file = posixpath.split(name)
        sides = frozenset(next((around[above] for above in folders_above(name) if above in around), around[""]))
        is_orphan = is_footage(name) or ((folder, ending_of(name)) in of_sidecars and not NO_LISTS.fullmatch(file))
        path = files.root / name
        if reason := _why_left_out(examples, name):
            found[name] = Destination(frozenset(), reason)
        elif not sides:
            found[name] = Destination(sides, "all footage of its folder is left out")
        elif is_orphan or (os.path.isfile(path) and path.stat().st_size > MAX_SHARED_BYTES):
            found[name] = Destination(sides & {TRAINING} or sides, examples.described(name))
        else:
            found[name] = Destination(sides, examples.described(name))
    return found


def _why_left_out(examples: Examples, name: str) -> str:
    """Why no side gets a file of no example; '' if one does."""
    files = examples.files
    *folders, file = name.split("/")
    if name in files.excluded or name in examples.owners:
        return examples.described(name)
    if files.is_hidden(name):
        return "a hidden file"
    if name.startswith("../"):
        return "it lies outside the set"
    if CACHE_OF_THE_SET.fullmatch(file) or any(of_folder(folder).words & CACHES for folder in folders):
        return "a cache that may hold held-out examples; the trainer makes it again"
    if file.lower().endswith((*WEIGHTS, *CHECKPOINTS)):
        return "weights, or a cache of no example"
    if ending_of(name) in VIDEO_SUFFIXES:
        return "a video that was not compared"
    return ""
