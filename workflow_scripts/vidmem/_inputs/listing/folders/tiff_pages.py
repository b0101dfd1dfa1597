"""Make an item of each page of a TIFF stack. The pages of one file are one training source.

A damaged page counts as not read, and the other pages are compared. The same holds if the chain of pages breaks off or
runs in a circle.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator
from dataclasses import replace
from functools import partial
from pathlib import Path

from ....errors import ClipError
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import Item, Place, not_read, scene_of
from ...datasets.items.part_ids import PartIds
from ...datasets.items.places import PAGE, parse_part, part_text
from ...video.tiff_pages import TIFF_ENDINGS, Page, Stack, stack_of
from .tree import Tree

TIFF_PAGES = "tiff_pages"
"""Mark in Item.read_as of a page, and of the item that stands for the unread rest of a stack."""


def stacks_among(tree: Tree, paths: Iterable[Path], guesses: Guesses) -> dict[Path, Stack]:
    """The files and members of a tree that have several pages."""

    def listed(path: Path) -> Stack:
        try:
            return stack_of(tree.content(path))
        except ClipError as error:
            return Stack([], error.reason)

    def remembered(path: Path) -> Stack:
        """A member must be unpacked whole to be listed."""
        file, part = tree.place(path)
        pages, fault = guesses.of(f"pages {part}", [file], partial(listed, path))
        return Stack([Page(*page) for page in pages], fault)

    tiffs = (path for path in paths if path.suffix.lower() in TIFF_ENDINGS)
    stacks = ((path, remembered(path) if tree.is_member(path) else listed(path)) for path in tiffs)
    return {path: stack for path, stack in stacks if stack.has_several}


def page_items(whole: Item, stack: Stack) -> Iterator[Item]:
    """Yield the pages of an item as NAME#0, NAME#1 and so on, and then an item with a problem if some are lacking.

    The first page has the clip id of the file, under which stored decisions and verdicts know it.
    """
    whole = replace(whole, read_as=(*whole.read_as, TIFF_PAGES))
    member = parse_part(whole.place.part)[-1]
    scene = scene_of({"name": whole.source}, whole.name)
    ids = PartIds()
    for number, page in enumerate(stack.pages):
        place = Place(whole.place.file, part_text(PAGE, 0, *page, member))
        yield replace(whole, clip_id=ids.of(whole.clip_id, number), name=f"{whole.name}#{number}", place=place, scene=scene)
    if stack.fault:
        yield replace(whole, clip_id=ids.of(whole.clip_id), problem=not_read(stack.fault), status="undecodable")


def as_pages(item: Item) -> list[Item]:
    """The pages of a file that a list or a user names; the item itself if it is no stack."""
    if item.problem or item.place.part or not item.place.file.lower().endswith(TIFF_ENDINGS):
        return [item]
    place = next((place for place in item.places if os.path.isfile(place.file)), item.place)
    stack = stack_of(Path(place.file))
    return [*page_items(replace(item, place=place), stack)] if stack.has_several else [item]
