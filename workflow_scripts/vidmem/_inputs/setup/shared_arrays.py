"""Divide the arrays of a file that several sides were given, as in `--training mnist.npz --held-out mnist.npz`.

Standard library only, unless such a file is listed.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Mapping
from contextlib import suppress
from functools import cache
from typing import NamedTuple

from ..._config.schema import Config
from ...errors import VidmemError
from ..datasets.items.item import Item, readable
from ..datasets.items.places import array_name
from ..datasets.items.roles import NAMED_ARRAYS, TEST_ARRAYS
from ..listing.corpus import listed_items
from ..listing.samples.listing import as_source

UNNAMED_SAMPLES, TEST_OF_TRAINING, HELD_OUT, TRAINING, NAMED_SAMPLES, ASKED_FOR = range(6)
"""The claims of a side to an array, from the weakest."""


class Claim(NamedTuple):
    """How surely an array belongs to a side, and its name there. Only an array can be taken from a side."""

    strength: int
    name: str
    is_array: bool


Claims = Mapping[tuple[str, str], Claim]
"""Resolved path of a file, and a name inside it -> the claim to that."""


def claims_of(keys: Config, files: Mapping[str, str]) -> Claims:
    """The claims of a source or a model to all that it reads. `files` has the resolved path for the name of each file."""
    names = {file: readable(name) for name, file in files.items()}
    resolved = cache(os.path.realpath)
    claims = {}
    with suppress(VidmemError):  # the checks before the first job say what is wrong
        for item in listed_items(as_source("samples", keys) if keys["kind"] == "files" else keys):
            if item.place.part and not item.problem:
                file, name = resolved(item.place.file), array_name(item.name)
                claims[file, name.removeprefix(names.get(file, ""))] = Claim(
                    _strength(keys, item), name, "arrays" in item.read_as
                )
    return claims


def names_a_part(keys: Config) -> bool:
    """Whether a side is a part of one file."""
    return "only" in keys and os.path.isfile(keys["path"])


def _strength(keys: Config, item: Item) -> int:
    if names_a_part(keys):
        return ASKED_FOR
    if keys["kind"] == "files":
        return NAMED_SAMPLES if NAMED_ARRAYS in item.read_as else UNNAMED_SAMPLES
    return TEST_OF_TRAINING if TEST_ARRAYS in item.read_as else HELD_OUT if item.split == "heldout" else TRAINING


def lost_arrays(own: Claims, other: Claims, files: Collection[str]) -> set[str] | None:
    """Names of the arrays in some files that the other side keeps; None unless each side keeps something of these files."""
    mine, theirs = ({key for key in claims if key[0] in files} for claims in (own, other))
    both = mine & theirs
    if any(not own[key].is_array or own[key].strength == other[key].strength for key in both):
        return None
    lost = {key for key in both if own[key].strength < other[key].strength}
    return {own[key].name for key in lost} if mine - lost and theirs - (both - lost) else None
