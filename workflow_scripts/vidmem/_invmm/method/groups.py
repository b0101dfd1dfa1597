"""Named groups of the images to invert, such as confirmed and normal ones: the key `groups` of an inversion.

Special cases:
    * With `groups: groups.csv`, every listed image that has a group is inverted. Paths are relative to their source's folder.
      Groups that are defined by conditions get `images_each` random images.
    * Groups must not overlap or be empty. If there are several, one must be named `normal`, `held-out` or `heldout`.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd

from ..._base.lists.list_files import read_list
from ..._config.audit import absent_group_lists
from ...errors import VidmemError

NEGATIVE = ("normal", "held-out", "heldout")
"""Names of the groups that the others are compared with."""
CIFAR_BATCH = 10_000
IMAGE_COLUMN = "image|path|file|file_name|clip_id"


class Groups:
    """The groups of an inversion. It has none if an optional list is absent.

    Raises:
        VidmemError: a list cannot be read.
    """

    def __init__(self, inversion: Mapping[str, Any]) -> None:
        stated = {} if absent_group_lists(inversion) else inversion.get("groups", {})
        if isinstance(stated, str):
            self._listed = _read_groups(stated)
            self._conditions: Mapping[str, Any] = {name: {} for name in self._listed}
        else:
            self._listed = {name: _read_images(own["list"]) for name, own in stated.items() if "list" in own}
            self._conditions = stated
        self.names = [*self._conditions]
        self._unmatched = {image for images in self._listed.values() for image in images}
        self._empty = {*self.names}

    def group_of(self, clip_id: str, file: str, source: str, split: str, copies: int) -> str:
        """The group of an item; '' for none. Raises VidmemError if it has two."""
        names = {clip_id, file, *_cifar_number(file)}
        self._unmatched -= names
        found = [
            group
            for group, own in self._conditions.items()
            if (own.get("source", source), own.get("split", split)) == (source, split)
            and copies >= own.get("min_copies", 0)
            and not names.isdisjoint(self._listed.get(group, names))
        ]
        if len(found) > 1:
            raise VidmemError("one group for an image", " and ".join(found), f"the key groups, for {file or clip_id}")
        self._empty.difference_update(found)
        return "".join(found)

    def members(self, clips: pd.DataFrame) -> pd.DataFrame:
        """The rows of a clip table that have a group, with the column `group`. Without groups, the whole table."""
        if not self.names:
            return clips
        files = (json.loads(text or "{}").get("file", "") for text in clips["provenance"])
        groups = map(self.group_of, clips["clip_id"], files, clips["source"], clips["split"], clips["copies"])
        clips = clips.assign(group=pd.Series([*groups], index=clips.index, dtype="str"))
        return clips[clips["group"] != ""]

    def check_complete(self) -> None:
        """Raise VidmemError if the items so far lack a listed image, a whole group, or negatives to compare groups with."""
        if self._unmatched:
            got = f"{len(self._unmatched):,} that it lacks, such as {min(self._unmatched)!r}"
            raise VidmemError("images of the corpus", got, "the key groups", "name files as their folder or list does")
        if self._empty:
            raise VidmemError("images in every group", f"none in {min(self._empty)!r}", "the key groups")
        if len(self.names) > 1 and {*self.names}.isdisjoint(NEGATIVE):
            raise VidmemError("a group of negatives", ", ".join(self.names), "the key groups", "name it normal or held-out")


def count_groups(inversion: Mapping[str, Any]) -> int:
    """The number of groups, for an estimate. It is 0 while their lists cannot be read, which the preflight reports."""
    try:
        return len(Groups(inversion).names)
    except VidmemError:
        return 0


def _cifar_number(file: str) -> Iterator[str]:
    """How lists may write an image's index among the 50,000 training images of CIFAR-10, as torchvision counts them."""
    batch, _, index = file.replace("#", "-").removeprefix("data_batch_").partition("-")
    if file.startswith("data_batch_") and batch.isdecimal() and index.isdecimal():
        number = (int(batch) - 1) * CIFAR_BATCH + int(index)
        yield from (f"{number:0{digits}}{ending}" for digits in (1, 5) for ending in ("", ".png"))


def _read_groups(path: str) -> dict[str, set[str]]:
    groups: dict[str, set[str]] = {}
    for _, row in read_list(path, (IMAGE_COLUMN, "group")):
        if group := row["group"].strip().lower():
            groups.setdefault(group, set()).add(row["image"])
    if not groups:
        raise VidmemError("at least one image with a group", "none", path)
    return groups


def _read_images(path: str) -> set[str]:
    """The names or numbers in a .npy, in a JSON list, or on the lines of a text."""
    try:
        with open(path, "rb") as file:
            is_array = file.read(6) == b"\x93NUMPY"
        if is_array:
            return {str(value) for value in np.load(path, allow_pickle=False).ravel().tolist()}
        text = Path(path).read_text(encoding="utf-8-sig").strip()
        return {str(value).strip() for value in (json.loads(text) if text.startswith("[") else text.splitlines())} - {""}
    except (OSError, ValueError) as error:
        raise VidmemError("one image on each line, a JSON list or a .npy", error, path) from error
