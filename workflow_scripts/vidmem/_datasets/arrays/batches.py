"""The batches of images or videos in one file of arrays, and which of its arrays cannot be read."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from typing import Any, NamedTuple

import numpy as np

from ..._video.size_limits import MAX_FRAME_PIXELS, MAX_IMAGE_PIXELS, check_size
from ...errors import ClipError
from ..items.guesses import spread
from ..items.item import Place
from ..items.places import MEMBER, part_text
from .containers.opening import open_container
from .containers.stored import Container, StoredArray
from .hints import CACHE_FOLDER, OTHER_DATA, words_of
from .layout import SIDE, Layout, axes_of, find_layout, layout_of, shows_pictures
from .neighbours import share_edges
from .other_data import Setting, has_layers, has_plausible_size, is_other_data, is_weight
from .value_range import summarize

SUMMARIZED_FRAMES = 64
"""So many evenly spread frames of an array tell its range. The first ones alone would not: a video may fade in."""


class Batch(NamedTuple):
    """An array of images or videos. JSON can hold its fields.

    Attributes:
        key: its name in the file; '' for the only one.
        items, frames: how many items it has, and how many frames each of them.
        is_usual: whether it is a batch of numbers with an axis of channels, under a name of no other data.
        layout: the fields of its Layout; None if that follows from its shape.
        summary: of its values, from which the range of the set is decided.
    """

    key: str
    items: int
    frames: int
    is_usual: bool
    layout: Layout | None
    summary: Any


def batches_in(container: Container, setting: Setting, sequences: str) -> tuple[list[Batch], dict[str, str]]:
    """The batches of a file, and key -> reason and remedy for what may hold images and is not read.

    Args:
        sequences: the key of the source.

    Raises:
        ClipError: an array is damaged, or its frames exceed a limit.
    """
    arrays = {key: stored for key, stored in container.arrays.items() if not is_weight(key, stored)}
    setting = setting._replace(has_weights=len(arrays) < len(container.arrays) or has_layers(arrays.values()))
    batches = []
    unread = {} if CACHE_FOLDER.search(setting.file) else dict(container.opaque)
    for key, stored in arrays.items():
        if not has_plausible_size(stored):
            continue
        layout = find_layout(stored, sequences)
        if is_other_data(key, stored, layout, setting):
            continue
        if doubt := _doubt(stored, layout):
            unread[key] = f"an array of shape {stored.shape} and type {stored.dtype.name}{doubt}"
        elif layout:
            batches.append(_batch(key, stored, layout, setting))
    for batch in batches[:1]:
        _prompts(container, batch.items)  # so that a fault of theirs is one of the file
    return batches, unread


def _batch(key: str, stored: StoredArray, layout: Layout, setting: Setting) -> Batch:
    items, frames = layout.size("N"), layout.size("T")
    check_size(layout.size("W"), layout.size("H"), MAX_FRAME_PIXELS if frames > 1 else MAX_IMAGE_PIXELS)
    array = stored.read()
    places = spread(range(items * frames), SUMMARIZED_FRAMES)
    summary = summarize(layout.frame(array, *divmod(place, frames)) for place in places)
    is_usual = layout.axes == axes_of(stored.shape, stored.dtype) != "HWCN" and stored.dtype != bool
    is_usual &= not words_of(f"{setting.file} {key}") & OTHER_DATA and stored.shape[:2] != (3, 1) and "/" not in key
    return Batch(key, items, frames, is_usual, None if layout == layout_of(stored.shape, stored.dtype) else layout, summary)


def _doubt(stored: StoredArray, layout: Layout | None) -> str:
    """The end of a sentence on why an array is not read; '' if it is."""
    if layout is None:
        return f": save it as items x height x width x channels, with 1 or 3 channels and at least {SIDE} pixels a side"
    if layout.axes == "CHW" and stored.shape[0] == 3 and not share_edges(stored.read()):
        doubt = ", which may be three grey images: save it as items x height x width x channels"
        return doubt if shows_pictures(stored.read(), layout) else ""
    return ""


def open_batch(file: str, key: str, where: Mapping[str, Any]) -> tuple[np.ndarray, Layout]:
    """A listed array, mapped from its file, and its layout.

    Args:
        where: the `member` of an archive that has the array, and its `layout`, as far as its place states them.

    Raises:
        ClipError: the file cannot be read, or no longer has that array.
    """
    container = open_container(Place(file, part_text(MEMBER, where["member"]) if "member" in where else ""))
    if container is None or key not in container.arrays:
        raise ClipError("undecodable", "a damaged array")
    array = container.arrays[key].read()
    layout = Layout(*where["layout"]) if "layout" in where else layout_of(array.shape, container.arrays[key].dtype)
    if layout is None or np.prod(layout.shape) != array.size:
        raise ClipError("undecodable", "an array that has changed since it was listed")
    return array, layout


def prompts_in(place: Place, count: int) -> list[str]:
    """The texts that a listed file has under `prompts` or `captions`, if it has one for each item; else none."""
    with suppress(ClipError):  # the file has changed, and reading its items tells of that
        return _prompts(open_container(place) or Container(), count)
    return []


def _prompts(container: Container, count: int) -> list[str]:
    named = (read() for key, read in container.texts.items() if key.lower().removesuffix("s") in ("prompt", "caption", "text"))
    return next((texts for texts in named if len(texts) == count), [])
