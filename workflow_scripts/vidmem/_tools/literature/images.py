"""The images of an audit at the size of their files. Its stored frames are resized, which would change their distances."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import cached_property, lru_cache
from typing import NamedTuple, cast

import numpy as np
import pandas as pd

from ..._audit.decide.results import Results
from ..._base.clip_table import usable
from ..._base.reasons import Code, Reason
from ..._base.text import short_name
from ..._inputs.datasets.contents import content_at
from ..._inputs.datasets.items.item import Item
from ..._inputs.datasets.items.places import ARRAY, is_joined, is_stack, parse_part
from ..._inputs.datasets.listing_calls import find_items
from ..._inputs.datasets.reading import Wanted, wanted_of
from ..._inputs.datasets.recording import Recording
from ..._inputs.listing.samples.listing import list_made
from ..._inputs.listing.samples.reading import wanted_of_model
from ..._inputs.video.frames import crop_fraction, fit_frames
from ..._inputs.video.reels import Reel
from ...errors import ClipError, VidmemError

KEEP_APART = "--sequences never keeps numbered images and the rows of an array apart"
READ_AGAIN = "the pixel rules read the files again"

Size = tuple[int, int]
"""Height and width in pixels."""


class NotComparable(Exception):
    """The pixel rules are not defined for a set, for a `reason`."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


class Frame(NamedTuple):
    """An image: an item, with the number 0, or a frame of a stack."""

    clip_id: str
    number: int


class Images:
    """The usable items of one set, such as 'generated-mine' or 'corpus-faces'.

    Each frame of a stack of real images is an image. So is that of a sample, if the audit has searched every frame.

    Attributes:
        resized: the images that `read` has resized.
    """

    def __init__(self, run: Results, name: str) -> None:
        self.clips = run.clip_shards(name)
        self.resized: set[Frame] = set()
        self._run = run
        self._name = name
        self._reel_of = lru_cache(maxsize=1)(self._open_reel)

    def frames_of(self, clip_id: str) -> list[Frame]:
        """The images of an item. Errors: see `read`."""
        with self._reading(clip_id):
            reel = self._reel_of(clip_id)
        return [Frame(clip_id, number) for number in range(len(reel.seconds) if reel else 1)]

    def middle_frame(self, clip_id: str) -> Frame:
        """The image that stands for an item. The first slices of a volume are often blank."""
        frames = self.frames_of(clip_id)
        return frames[len(frames) // 2]

    def middle_of(self, clip_id: str) -> np.ndarray:
        """The pixels of that image, uint8 [H, W, 3]."""
        return self._image(self.middle_frame(clip_id))

    def size_of(self, clip_id: str) -> Size:
        """The size of that image."""
        height, width, _ = self.middle_of(clip_id).shape
        return height, width

    def read(self, frames: Sequence[Frame], size: Size, may_resize: bool = False) -> Iterator[np.ndarray]:
        """Yield some images, uint8 [H, W, 3].

        Raises:
            NotComparable: one is a video, a damaged frame, or has another size.
            VidmemError: a file cannot be read again.
        """
        for frame in frames:
            image = self._image(frame)
            if image.shape[:2] != size:
                if not may_resize:
                    found = f"{self.file_of(frame.clip_id)} has {size_words(image.shape)} pixels, not {size_words(size)}"
                    raise NotComparable(Reason(Code.OTHER_SIZE, f"the pixel rules need images of one size, but {found}"))
                image = fit_frames(image[None], size, self.item_of(frame.clip_id)[1].fit)[0]
                self.resized.add(frame)
            yield image

    def item_of(self, clip_id: str) -> tuple[Item, Wanted]:
        """Where a listed item lies, and how it is read. Errors: see `read`."""
        if self.listed and clip_id in self.listed:
            return self.listed[clip_id]
        if clip_id in self._stills:
            raise VidmemError("an image of the audit", "it is gone", self.file_of(clip_id), READ_AGAIN)
        raise self._is_video(clip_id)

    def file_of(self, clip_id: str) -> str:
        """The name of an item in a message."""
        return short_name(json.loads(self.clips.rows([clip_id]).at[0, "provenance"]).get("file") or clip_id, 60)

    def _image(self, frame: Frame) -> np.ndarray:
        with self._reading(frame.clip_id):
            if reel := self._reel_of(frame.clip_id):
                return self._of_reel(reel, frame)
            if self.listed is None:
                return self._run.frames.of(self._name, frame.clip_id)[0]
            item, wanted = self.item_of(frame.clip_id)
            if parse_part(item.place.part)[0] == ARRAY and not item.crop:  # a recording would convert and hash it twice
                return cast(np.ndarray, content_at(item.place, wanted.look))[0]
            recording = Recording.of_item(item, replace(wanted, size=(sys.maxsize, sys.maxsize)))
            if recording.fps:
                raise self._is_video(frame.clip_id)
            return recording.still()

    def _of_reel(self, reel: Reel, frame: Frame) -> np.ndarray:
        try:
            image = reel.frame(frame.number)[0]
        except ClipError as error:  # the audit bears some damaged frames
            lost = f"frame {frame.number} of {self.file_of(frame.clip_id)} cannot be read ({error.reason})"
            raise NotComparable(f"{lost}; {KEEP_APART}") from error
        crop = self.item_of(frame.clip_id)[0].crop
        return crop_fraction(image[None], crop)[0] if crop else image

    def _open_reel(self, clip_id: str) -> Reel | None:
        """The frames of a stack; None for an image."""
        if clip_id in self._stills and not (self.listed and is_stack(self.item_of(clip_id)[0].place.part)):
            return None
        item, wanted = self.item_of(clip_id)
        are_images = wanted.every_frame or self._name.startswith("corpus-")
        # Several windows of one stack would each bring all its frames.
        if are_images and is_stack(item.place.part) and item.window[1] == 1:
            return cast(Reel, content_at(item.place, wanted.look))
        raise self._is_video(clip_id, f"; {KEEP_APART}" * is_joined(item.place.part))

    def _is_video(self, clip_id: str, hint: str = "") -> NotComparable:
        return NotComparable(f"the pixel rules are for images, but {self.file_of(clip_id)} is a video{hint}")

    @contextmanager
    def _reading(self, clip_id: str) -> Iterator[None]:
        try:
            yield
        except ClipError as error:
            raise VidmemError("an image of the audit", error.reason, self.file_of(clip_id), READ_AGAIN) from error

    @cached_property
    def _stills(self) -> set[str]:
        return set(usable(self.clips.where(lambda clips: clips["count"] == 1, "clip_id", "status", "count"))["clip_id"])

    @cached_property
    def listed(self) -> dict[str, tuple[Item, Wanted]] | None:
        """Clip id -> where it lies, and how it is read. None for samples that were generated here, and stored unchanged."""
        role, _, name = self._name.partition("-")
        if role == "corpus":
            corpus = self._run.settings["corpora"][name]
            wanted = {source["name"]: wanted_of(corpus, source) for source in corpus["sources"]}
            stacks = self.clips.where(_may_be_stack, "clip_id", "provenance")["clip_id"]
            items = find_items(corpus["sources"], self._stills.union(stacks))
            return {item.clip_id: (item, wanted[source["name"]]) for source, item in items}
        model = self._run.settings["models"][name]
        if model["kind"] != "files":
            return None
        of_model = wanted_of_model(model)
        return {made.item.clip_id: (made.item, of_model) for made in list_made(name, model)}


def _may_be_stack(clips: pd.DataFrame) -> pd.Series:
    """By the marks of the listing, so that no corpus of video files is held."""
    return clips["provenance"].str.contains(r'"read_as": \[[^\]]*"(?:frames|arrays)"')


def size_words(size: Sequence[int]) -> str:
    """Height and width as people write them, with the width first."""
    return f"{size[1]} x {size[0]}"
