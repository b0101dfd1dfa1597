"""The images of an audit at the size of their files. Its stored frames are resized, which would change their distances."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property

import numpy as np

from ..._base.clip_table import usable
from ..._base.text import short_name
from ..._datasets.items.item import Item
from ..._datasets.listing import find_items
from ..._datasets.reading import Wanted, wanted_of
from ..._datasets.recording import Recording
from ..._datasets.samples.listing import list_made
from ..._datasets.samples.reading import wanted_of_model
from ..._decide.results import Results
from ..._video.frames import fit_frames
from ...errors import ClipError, VidmemError

ONE_SIZE = "the pixel rules need images of one size"

Size = tuple[int, int]
"""Height and width in pixels."""


class NotComparable(Exception):
    """The pixel rules are not defined for a set. The message says why."""


class Images:
    """The usable items of one set, such as 'generated-mine' or 'corpus-faces'.

    Attributes:
        resized: the ids of those that `read` has resized.
    """

    def __init__(self, run: Results, name: str) -> None:
        self.clips = run.clip_shards(name)
        self.resized: set[str] = set()
        self._run = run
        self._name = name

    def size_of(self, clip_id: str) -> Size:
        """The size of one image. Errors: see `read`."""
        height, width, _ = self._image(clip_id).shape
        return height, width

    def read(self, clip_ids: Sequence[str], size: Size, may_resize: bool = False) -> Iterator[np.ndarray]:
        """Yield some images, uint8 [H, W, 3].

        Raises:
            NotComparable: one is a video, or has another size.
            VidmemError: a file cannot be read again.
        """
        for clip_id in clip_ids:
            image = self._image(clip_id)
            if image.shape[:2] != size:
                if not may_resize:
                    found = f"{self._file(clip_id)} has {size_words(image.shape)} pixels, not {size_words(size)}"
                    raise NotComparable(f"{ONE_SIZE}, but {found}")
                image = fit_frames(image[None], size, (self._listed or {})[clip_id][1].fit)[0]
                self.resized.add(clip_id)
            yield image

    def _image(self, clip_id: str) -> np.ndarray:
        if clip_id in self._stills:
            if self._listed is None:
                return self._run.frames.of(self._name, clip_id)[0]
            try:
                if clip_id not in self._listed:
                    raise ClipError("missing", "it is gone")
                item, wanted = self._listed[clip_id]
                recording = Recording.of_item(item, replace(wanted, size=(sys.maxsize, sys.maxsize)))
                if not recording.fps:
                    return recording.still()
            except ClipError as error:
                hint = "the pixel rules read the files again"
                raise VidmemError("an image of the audit", error.reason, self._file(clip_id), hint) from error
        raise NotComparable(f"the pixel rules are for images, but {self._file(clip_id)} is a video")

    def _file(self, clip_id: str) -> str:
        return short_name(json.loads(self.clips.rows([clip_id]).at[0, "provenance"]).get("file") or clip_id, 60)

    @cached_property
    def _stills(self) -> set[str]:
        return set(usable(self.clips.where(lambda clips: clips["count"] == 1, "clip_id", "status", "count"))["clip_id"])

    @cached_property
    def _listed(self) -> dict[str, tuple[Item, Wanted]] | None:
        """Clip id -> where it lies, and how it is read. None for samples that were generated here, and stored unchanged."""
        role, _, name = self._name.partition("-")
        if role == "corpus":
            corpus = self._run.settings["corpora"][name]
            items = find_items(corpus["sources"], self._stills)
            return {item.clip_id: (item, wanted_of(corpus, source)) for source, item in items}
        model = self._run.settings["models"][name]
        if model["kind"] != "files":
            return None
        return {made.item.clip_id: (made.item, wanted_of_model(model)) for made in list_made(name, model)}


def size_words(size: Sequence[int]) -> str:
    """Height and width as people write them, with the width first."""
    return f"{size[1]} x {size[0]}"
