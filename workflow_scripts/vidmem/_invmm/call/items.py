"""The items of an inversion and their held-out baseline, read as the model's samples are: at its size, length and rate."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from statistics import median_low
from typing import Any

import numpy as np

from ..._api.python_objects import is_path
from ..._api.real_data import real_items
from ..._base.hashes import hash_frames
from ..._base.machine.system import stand_in
from ..._config.schema import Config
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.layouts import is_still
from ..._inputs.datasets.reading import read_clips
from ..._inputs.listing.corpus import list_source, mark_repeats
from ...errors import USABLE, VidmemError

SMALL = [16, 16]
"""Size at which videos are read to count their frames."""


@dataclass(frozen=True)
class ListedItem:
    """An image or a video, before it is read at full size.

    Attributes:
        source: its source in the configuration; item: its entry in the listing.
        count: frames that it has at the model's rate, at most those of a sample.
        problem: why it cannot be read; '' if it can.
    """

    source: Config
    item: Item
    count: int
    problem: str

    @property
    def is_held_out(self) -> bool:
        """Whether it belongs to the baseline."""
        return self.source["split"] == "heldout"

    def why_unfit(self, frames: int) -> str:
        """Why it cannot be inverted by a model whose samples have so many frames; '' if it can."""
        if self.problem or self.count >= frames:
            return self.problem
        if is_still(self.item):
            return f"an image, and a sample has {frames} frames"
        return f"too short: {self.count} of {frames} frames at {self.source['fps']:g} Hz"


def side_of(value: Any, folder: Path) -> Config:
    """Keys of the source for some items; see real_items. Files that are named one by one bring their captions along."""
    if is_path(value) and not Path(value).exists():
        raise VidmemError("a file or a folder", "nothing there", str(value))
    keys = real_items(value, folder)
    for link in [path for path in folder.rglob("*") if path.is_symlink() and path.is_file()]:
        for ending in (".txt", ".caption"):
            caption = link.readlink().with_suffix(ending)
            if caption.is_file() and not link.with_suffix(ending).exists():
                stand_in(caption, link.with_suffix(ending))
    return keys


def listed_items(corpus: Config) -> list[ListedItem]:
    """All items of a corpus's sources, without side files such as masks.

    Raises:
        VidmemError: a source has no image or video.
    """
    work = []
    for source in corpus["sources"]:
        own = [(source, item) for item in list_source(source)]
        if not own:
            raise VidmemError("images or videos", "none", source["path"])
        work += mark_repeats(own)
    rows = read_clips(corpus | {"size": SMALL}, "inverted", work, with_frames=False)
    return [
        ListedItem(source, item, row["count"], "" if row["status"] in USABLE else row["reason"] or row["status"])
        for (source, item), (row, _) in zip(work, rows, strict=True)
    ]


def usual_length(items: list[ListedItem], unit: int) -> int:
    """The longest sample of `unit` n + 1 frames for which at least half of the items that are asked about are long enough."""
    counts = [one.count for one in items if not one.problem and not one.is_held_out]
    return (median_low(counts) - 1) // unit * unit + 1 if counts else 1


def read_items(corpus: Config, items: list[ListedItem]) -> Iterator[tuple[ListedItem, np.ndarray, str]]:
    """Each item with its first frames, uint8 [T, H, W, 3], and why it cannot be inverted; '' if it can.

    One item is in memory at a time. A held-out item that repeats an earlier item is no baseline, so it is left out.
    """
    seen: dict[str, str] = {}
    for one in items:
        if reason := one.why_unfit(corpus["frames"]):
            yield one, np.zeros((0, *corpus["size"], 3), np.uint8), reason
            continue
        ((row, frames),) = read_clips(corpus, "inverted", [(one.source, one.item)])
        if row["status"] not in USABLE:
            yield one, frames, row["reason"] or row["status"]
        elif one.is_held_out and (first := seen.get(hash_frames(frames))):
            yield one, frames, f"the same frames as {first}"
        else:
            seen.setdefault(hash_frames(frames), one.item.name)
            yield one, frames, ""
