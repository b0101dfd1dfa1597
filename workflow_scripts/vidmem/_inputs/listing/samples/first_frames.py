"""A folder of the images that an image-to-video model was given, and which of them each sample starts from.

This module uses the standard library only, until a sample has to be matched by its pixels.

Special cases:
    * A sample's first frame may show its input cropped or stretched.
    * An image counts as a sample's last frame if that frame shows it, unless some sample starts from the image.
    * Later runs of the audit keep `--first-frames` until you give another folder, or `none`.
"""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Collection, Mapping
from functools import cached_property
from itertools import product
from pathlib import Path, PurePosixPath
from typing import TYPE_CHECKING, Any

from ...._base.folder_walk import walk_folder
from ...._base.identity import hash_text
from ....errors import VidmemError
from ...datasets.items.guesses import Guesses
from ...datasets.items.item import IMAGE_SUFFIXES, Item, Place, names_image
from ...datasets.items.places import files_of
from ...datasets.sample_provenance import MIN_LIKENESS
from ...video.files import state_of
from ..folders.caption_lists import key_of
from ..folders.tree import is_hidden

if TYPE_CHECKING:
    import numpy as np

OPTION = "--first-frames (first_frames)"
NO_FIRST_FRAMES = "none"
"""In place of a folder, it states that the model was given no frames."""
SHORTLIST = 8
"""Images in which every crop is tried for a sample. Thumbnails choose them."""
THUMBNAIL_SPANS = ((0.0, 1.0), (0.125, 0.875), (0.22, 0.78), (0.34, 0.66), (0.0, 0.7), (0.3, 1.0))
"""Start and end, as fractions of a side, of the crops that get a thumbnail."""
THUMBNAIL_SIDE = 8
KEPT_SIDE = 96
"""Pixels of a side at which the images are held in memory."""


class NoSampleFitsError(VidmemError):
    """No sample starts from an image of the folder. While a training runs, such a sample may still come."""


def folder_of_first_frames(model: Mapping[str, Any]) -> str:
    """The folder that the key `first_frames` of a model names; '' if it names none."""
    folder = model.get("first_frames", NO_FIRST_FRAMES)
    return "" if folder == NO_FIRST_FRAMES else folder


def checked_folder(folder: object) -> str:
    """The path of a folder of first frames. Raises VidmemError if it is none."""
    if not isinstance(folder, str | os.PathLike):
        got = f"a value of the type {type(folder).__name__}"
    elif not os.path.isdir(folder):
        got = f"{folder}, which {'is a file' if os.path.exists(folder) else 'does not exist'}"
    else:
        return os.fspath(folder)
    raise VidmemError("a folder of first frames", got, OPTION, "name the folder of the images that the model was given")


class FirstFrames:
    """The images below the folder that the key `first_frames` of a model names.

    Attributes:
        images: their paths, by their names relative to the folder.

    Raises:
        VidmemError: there is no such folder, or it has no image.
    """

    def __init__(self, model: Mapping[str, Any]) -> None:
        folder = Path(checked_folder(model["first_frames"]))
        samples = Path(model["path"]).resolve()
        holds_samples = folder.resolve() in samples.parents
        self.images: dict[str, Path] = {}
        self._by_stem = defaultdict[str, list[Path]](list)
        for entry in walk_folder(folder):
            name = entry.path.relative_to(folder).as_posix()
            is_sample = holds_samples and entry.path.resolve().is_relative_to(samples)
            if entry.path.suffix.lower() in IMAGE_SUFFIXES and not is_hidden(name) and not is_sample:
                self.images[name] = entry.path
                self._by_stem[key_of("/" + os.path.splitext(name)[0])].append(entry.path)
                self._by_stem[key_of(entry.path.stem)].append(entry.path)
        if not self.images:
            hint = "save the frames that the model was given as images; metadata.csv can name videos as inputs"
            raise VidmemError("images in the folder of first frames", f"none in {folder}", OPTION, hint)

    def of_sample(self, name: str, item: Item, guesses: Guesses) -> Path | None:
        """The image that a sample starts from; None if none fits. `name` is its path in the folder of samples."""
        if image := self.with_name(name):
            return image
        question = f"{self._state} {item.place.part} {item.crop}"
        shown = guesses.of(question, files_of(*item.place)[:1], lambda: self._shown_by(item))
        return self.images[shown] if shown else None

    def at_end_of(self, item: Item, taken: Collection[str], guesses: Guesses) -> Path | None:
        """The image that the last frame of a video shows, unless its path is `taken` as the input of some sample."""
        if names_image(item.place) or all(str(path) in taken for path in self.images.values()):
            return None
        question = f"end {self._state} {item.place.part} {item.crop}"
        shown = guesses.of(question, files_of(*item.place)[:1], lambda: self._shown_by(item, moment=1.0))
        return self.images[shown] if shown and str(self.images[shown]) not in taken else None

    def with_name(self, name: str) -> Path | None:
        """The only image with the path or the name of a file: a/cat.mp4 has a/cat.png, cat.png or cat.mp4.png."""
        path = PurePosixPath(name)
        return self._only(f"/{path.parent / path.stem}") or self._only(path.stem) or self._only(path.name)

    def _only(self, stem: str) -> Path | None:
        images = self._by_stem.get(key_of(stem), [])
        return images[0] if len(images) == 1 else None

    @cached_property
    def _state(self) -> str:
        """A digest that changes with any of the images."""
        return hash_text(*(ascii((name, os.path.isfile(path) and state_of(path))) for name, path in self.images.items()))

    def _shown_by(self, item: Item, moment: float = 0.0) -> str:
        """The name of the image that a sample shows at a fraction of its length, perhaps cropped or stretched; '' for none."""
        from ...datasets.contents import frames_at
        from ...video.crops import find_view
        from ...video.frames import crop_fraction

        frames = frames_at(item.place, [moment], lambda frame: frame)
        if not frames:
            return ""
        frame = _shrunk(crop_fraction(frames[0][None], item.crop)[0] if item.crop else frames[0])
        thumbnails = _thumbnails(frame)
        rough = {name: (theirs @ thumbnails.T).max() for name, theirs in self._thumbnails.items()}
        shortlist = sorted(rough, key=lambda name: -rough[name])[:SHORTLIST]
        likeness, best = max((find_view(self._pixels[name], frame).likeness, name) for name in shortlist)
        return best if likeness >= MIN_LIKENESS else ""

    @cached_property
    def _pixels(self) -> dict[str, np.ndarray]:
        from ...datasets.contents import glimpses

        pixels = {}
        for name, path in self.images.items():
            frames = glimpses(Place(str(path)))
            if not frames:
                raise VidmemError("an image that can be read", str(path), OPTION, "save it again, or remove it")
            pixels[name] = _shrunk(frames[0])
        return pixels

    @cached_property
    def _thumbnails(self) -> dict[str, np.ndarray]:
        return {name: _thumbnails(image) for name, image in self._pixels.items()}


def _shrunk(image: np.ndarray) -> np.ndarray:
    from ...video.crops import WHOLE, cropped

    return cropped([image], WHOLE, KEPT_SIDE)[0].astype("uint8")


def _thumbnails(image: np.ndarray) -> np.ndarray:
    """Some crops of an image as unit vectors, float32 [crops, values]. The product of two is their correlation."""
    import numpy as np

    from ...video.crops import Box, cropped

    boxes = [Box(left, top, right, bottom) for (left, right), (top, bottom) in product(THUMBNAIL_SPANS, repeat=2)]
    crops = np.concatenate([cropped([image], box, THUMBNAIL_SIDE) for box in boxes])
    centred = (crops - crops.mean(axis=(1, 2), keepdims=True)).reshape(len(boxes), -1)
    return centred / (np.linalg.norm(centred, axis=1, keepdims=True) + 1e-6)
