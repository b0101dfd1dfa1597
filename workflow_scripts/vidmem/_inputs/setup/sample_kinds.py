"""For an audit whose samples change: which of them are known already, and when the configuration must be made again."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import replace
from pathlib import Path

from ..datasets.items.item import Item, file_state, parse_place
from ..datasets.layouts import is_still
from ..listing.samples.listing import Made
from .aspects import image_sizes


def key_of(made: Made, states: list) -> str:
    """All that the matches of a sample depend on, given the states of its files.

    The clip id is no part of the key: the samples of a prompt are numbered, so a new file may change the ids of others.
    """
    given = [file_state(Item("", "", "folder", parse_place(path))) for path in made.inputs]
    return repr((replace(made, item=replace(made.item, clip_id="")), made.item.read_as, states, given))


def kind_of(made: Made) -> Hashable:
    """What the configuration may depend on in a sample. Configuring lists the training data, too slowly for each new file."""
    item = made.item
    if item.problem:
        return "unread"
    if not is_still(item):
        return bool(item.caption), Path(item.path).suffix, item.read_as
    # A grid stays whole if it copies a collage of the training data, which is decided file by file.
    return bool(item.caption), tuple(image_sizes([item])), item.place if item.crop else None, item.read_as
