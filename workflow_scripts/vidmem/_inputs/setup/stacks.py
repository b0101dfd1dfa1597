"""Where every frame of a stack must be searched, because the other side consists of images.

A video is searched by a keyframe in each second. The slices of a volume change too fast for that, so copies would be missed.

Special cases:
    * If the samples are mostly images, every frame is searched of the training videos that come from folders of frames or
      from arrays. Each stays one training source.
    * Likewise, every frame of such a sample is searched if the training items are images. Grey samples of this kind count as
      images themselves.
    * A stated `--frame-rate`, `--sequences always` or `every_frame: false` keeps the keyframes, which cost less. With
      `--sequences never`, each numbered slice is an item.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from itertools import islice

from ..._config.coverage import is_whole
from ..._config.schema import Config
from ...errors import VidmemError
from ..datasets.items.guesses import spread
from ..datasets.items.item import Item
from ..datasets.items.places import is_joined, is_stack
from ..datasets.layouts import is_still
from ..listing.corpus import LISTED_FILES, listed_items
from ..listing.folders.sequences import EVERY_FRAME
from ..listing.samples.listing import list_made

PROBED = 4
"""Stacks of a side whose first frame is looked at."""


def searched_by_frame(config: Config, corpus: str, entries: Mapping[str, Config]) -> list[str]:
    """The names of the entries that need the key `every_frame`.

    Args:
        entries: name -> keys of the sources and models of the corpus that have files of the user.
    """
    models = {name: model for name, model in config["models"].items() if model["corpus"] == corpus}
    if not models or not is_whole(config):
        return []
    samples = {name: _items(name, keys) for name, keys in entries.items() if keys["kind"] == "files"}
    samples_are_images = all(
        _are_images(samples[name]) if name in samples else model.get("frames") == 1 for name, model in models.items()
    )
    joined = [name for name, items in samples.items() if any(is_joined(item.place.part) for item in items)]
    if not samples_are_images and not joined:
        return []

    kinds = ("folder", "images", "list") if joined else ("folder", "images")  # a list has no stacks, and may be long
    real = {name: _items(name, keys) for name, keys in entries.items() if keys["kind"] in kinds}
    names = [name for name, items in real.items() if samples_are_images and any(is_stack(item.place.part) for item in items)]
    names = [name for name in names if _is_open(entries[name])]
    training = [item for items in real.values() for item in items if item.split != "heldout"]
    # The key changes the guessed rate, and motion needs the same rate on both sides.
    if joined and (names or (training and all(map(is_still, training)))):
        names += [name for name in joined if _is_open(entries[name])]
    return names


def _is_open(keys: Config) -> bool:
    """Whether the user has neither stated the key, nor said that these are videos."""
    return not keys.keys() & {EVERY_FRAME, "frame_rate"} and keys.get("sequences") != "always"


def _items(name: str, keys: Config) -> list[Item]:
    with suppress(VidmemError, OSError):  # the checks before the first job say what is wrong
        listed: Iterable[Item] = (
            (made.item for made in list_made(name, keys)) if keys["kind"] == "files" else listed_items(keys)
        )
        return [item for item in islice(listed, LISTED_FILES) if not item.problem]
    return []


def _are_images(samples: Sequence[Item]) -> bool:
    """Whether most samples are images. Grey ones that were joined count, too: these are more often slices than frames."""
    videos = [item for item in samples if not is_still(item)]
    if 2 * len(videos) < len(samples):
        return True
    return bool(videos) and all(is_joined(item.place.part) for item in videos) and all(map(_is_grey, spread(videos, PROBED)))


def _is_grey(item: Item) -> bool:
    from ..datasets.contents import glimpses

    return any((frame == frame[..., :1]).all() for frame in glimpses(item.place))
