"""Thumbnails."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import cv2
import numpy as np

from .._video.keyframes import aspect_of, centred, without_bars
from .._video.regions import FRAME, Box, cut_region

THUMBNAIL_SIDE = 80
"""Pixels along the shorter side of a thumbnail, to within a half."""
COMPARED_SIDE = 24
"""Pixels along a side of the part of a thumbnail that is correlated."""
MIN_SEGMENT_FRAMES = 3
"""Frames of a segment, unless the sample has fewer."""


class Geometry(NamedTuple):
    """How a sample may have been made of a training frame: the parts of both that show the same."""

    name: str
    sample: Box
    training: Box
    mirrored: bool = False

    def parts(self, wanted: Box) -> tuple[Box, Box]:
        """The part of the sample within `wanted` that the training frame has, too, and that part of the training frame."""
        sample, source = self.sample, self.training
        left, top = max(sample.left, wanted.left), max(sample.top, wanted.top)
        width = min(sample.left + sample.width, wanted.left + wanted.width) - left
        height = min(sample.top + sample.height, wanted.top + wanted.height) - top
        if min(width, height) <= 0:
            return sample, source
        across = (sample.left + sample.width - left - width if self.mirrored else left - sample.left) / sample.width
        mapped = Box(
            source.left + across * source.width, source.top + (top - sample.top) / sample.height * source.height,
            width / sample.width * source.width, height / sample.height * source.height,
        )  # fmt: skip
        return wanted if width * height > 0.97 * wanted.area else Box(left, top, width, height), mapped


class Thumbnail(NamedTuple):
    """What alignment needs of a frame.

    Attributes:
        grey: its grey levels, halved down to about THUMBNAIL_SIDE; uint8 [h, w].
        shape: height and width of the frame itself.
        content: the part of it without bars.
    """

    grey: np.ndarray
    shape: tuple[int, int]
    content: Box

    @classmethod
    def of(cls, frame: np.ndarray) -> Thumbnail:
        """The thumbnail of a frame uint8 [h, w, 3]."""
        return cls(cls.grey_of(frame), frame.shape[:2], without_bars(frame))

    @staticmethod
    def grey_of(frame: np.ndarray) -> np.ndarray:
        """Its `grey` alone."""
        grey = cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2GRAY)
        while min(grey.shape) > 1.5 * THUMBNAIL_SIDE:
            grey = cv2.resize(grey, None, fx=0.5, fy=0.5, interpolation=cv2.INTER_AREA)
        return grey


def geometries(sample: Thumbnail, source: Thumbnail) -> list[Geometry]:
    """The ways in which trainers bring footage to their frame size, for two similar frames. Cropping is first."""
    found: dict[tuple, Geometry] = {}
    for inner, outer in ((sample.content, source.content), (FRAME, FRAME)):
        cropped = centred(source.shape, outer, aspect_of(sample.shape, inner))
        ways = [
            Geometry("padded" if inner != FRAME else "cropped" if cropped.area < 0.97 * outer.area else "", inner, cropped),
            Geometry("squashed", inner, outer),
            Geometry("padded", centred(sample.shape, inner, aspect_of(source.shape, outer)), outer),
            Geometry("cropped", inner, _shifted(cut_region(sample.grey, inner), source.grey, cropped)),
        ]
        for way in ways:
            found.setdefault(tuple(np.round([*way.sample, *way.training], 2)), way)
    return [*found.values()]


def _shifted(sample: np.ndarray, training: np.ndarray, box: Box) -> Box:
    """A box of the training frame, moved to where the sample fits best."""
    height, width = cut_region(training, box).shape
    fits = cv2.matchTemplate(training, cv2.resize(sample, (width, height), interpolation=cv2.INTER_AREA), cv2.TM_CCOEFF_NORMED)
    left, top = cv2.minMaxLoc(fits)[3]
    return box._replace(left=left / training.shape[1], top=top / training.shape[0])


def _details(thumbnails: Sequence[Thumbnail], box: Box) -> np.ndarray:
    """Unit vectors float32 [n, COMPARED_SIDE, COMPARED_SIDE] without the broad light and dark that unrelated frames share."""
    size = COMPARED_SIDE, COMPARED_SIDE
    small = [cv2.resize(cut_region(one.grey, box), size, interpolation=cv2.INTER_AREA).astype(np.float32) for one in thumbnails]
    detail = np.stack([one - cv2.blur(one, (9, 9)) for one in small])
    return detail / np.maximum(np.linalg.norm(detail, axis=(1, 2), keepdims=True), COMPARED_SIDE / 4)


def correlate(
    sample: Sequence[Thumbnail], source: Sequence[Thumbnail], ways: Sequence[Geometry]
) -> tuple[Geometry, np.ndarray]:
    """The geometry that fits best, and its correlations of all pairs of frames, float [len(sample), len(source)]."""
    rows = {box: _details(sample, box) for box in {way.sample for way in ways}}
    columns = {box: _details(source, box).reshape(len(source), -1) for box in {way.training for way in ways}}

    def tried() -> Iterator[tuple[Geometry, np.ndarray]]:
        for way in ways:
            for mirrored in (False, True):
                seen = rows[way.sample][:, :, :: -1 if mirrored else 1].reshape(len(sample), -1)
                yield way._replace(mirrored=mirrored), seen @ columns[way.training].T

    return max(tried(), key=lambda pair: float(np.sort(pair[1].max(axis=1))[-MIN_SEGMENT_FRAMES:].mean()))
