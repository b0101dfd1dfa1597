"""The calls from reading, and from the steps of an audit, up into listing/. Standard library only.

They import by name, because the digest of a rule's code follows every other import. A search may therefore keep its results
when a guess about folders changes. That is safe because a listing that gives other items also changes the digests of their
shards, so that they are read and searched again.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from importlib import import_module
from typing import Any

from .items.item import Item


def _function(module: str, name: str) -> Callable[..., Any]:
    return getattr(import_module(f"..listing.{module}", __package__), name)


def own_lister(name: str) -> Callable[[dict], Iterator[Item]]:
    """The function of _inputs/listing/own_layouts.py that lists a user's folder or list. It is imported at its first call."""
    return lambda source: _function("own_layouts", name)(source)


def find_items(sources: list[dict], clip_ids: Collection[str]) -> list[tuple[dict, Item]]:
    """The listed items with some clip ids, each with its source, for clips whose frames must be read again."""
    return _function("corpus", "items_with_ids")(sources, clip_ids)


def regularization_images(source: Mapping[str, Any]) -> list[str]:
    """The clip ids of a source's regularization images. The rule find_sources has the digest of the code that tells them."""
    return _function("examples.trainer_folders", "regularization_ids")(source)
