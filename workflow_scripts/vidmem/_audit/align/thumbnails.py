"""Thumbnails of frames, and their correlations under the ways in which trainers crop, squash and pad."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import cv2
import numpy as np

from ..._inputs.video.keyframes import aspect_of, centred, without_bars
from ..._inputs.video.regions import FRAME, Box, cut_region
from .images import local_mean

MAX_THUMBNAIL_SIDE = 120
"""Most pixels along the shorter side of a thumbnail. Halving a larger frame leaves between 60 and this many."""
CORRELATED_SIDE = 24
"""Pixels along a side to which a part of a thumbnail is reduced before it is correlated."""
SHADING_SIDE = 9
"""Side of the local mean that is subtracted first, because unrelated frames share their broad light and dark."""
MIN_DETAIL_NORM = CORRELATED_SIDE / 4
"""Norm of a quarter of a grey level per pixel. Fainter detail is not scaled up to unit norm, so it correlates less."""
MIN_UNCROPPED_AREA = 0.97
"""Fraction of a box from which a part of it counts as the whole box."""
MIN_SEGMENT_FRAMES = 3
"""Least frames of a segment, unless the sample has fewer. A path over one or two frames may only cross the true one."""


class Geometry(NamedTuple):
    """How a sample may have been made from a source frame, such as 'cropped': the boxes of both that show the same."""

    name: str
    sample: Box
    source: Box
    mirrored: bool = False

    def parts(self, wanted: Box) -> tuple[Box, Box]:
        """The part of the sample within `wanted` that the source shows, too, and the corresponding part of the source."""
        sample = self.sample
        source = self.source
        left = max(sample.left, wanted.left)
        top = max(sample.top, wanted.top)
        width = min(sample.left + sample.width, wanted.left + wanted.width) - left
        height = min(sample.top + sample.height, wanted.top + wanted.height) - top
        if min(width, height) <= 0:
            return sample, source
        if self.mirrored:
            margin = sample.left + sample.width - left - width
        else:
            margin = left - sample.left
        source_part = Box(
            source.left + margin / sample.width * source.width,
            source.top + (top - sample.top) / sample.height * source.height,
            width / sample.width * source.width,
            height / sample.height * source.height,
        )
        if width * height > MIN_UNCROPPED_AREA * wanted.area:
            return wanted, source_part
        return Box(left, top, width, height), source_part


class Thumbnail(NamedTuple):
    """What alignment needs of a frame.

    Attributes:
        grey: its grey levels, halved down to MAX_THUMBNAIL_SIDE or less; uint8 [h, w].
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
        """Only the grey levels of that thumbnail, which saves the search for bars."""
        return Thumbnail.halved(cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2GRAY))

    @staticmethod
    def halved(grey: np.ndarray) -> np.ndarray:
        """The grey levels of the thumbnail of a frame that is grey already, uint8 [h, w]."""
        while min(grey.shape) > MAX_THUMBNAIL_SIDE:
            grey = cv2.resize(grey, None, fx=0.5, fy=0.5, interpolation=cv2.INTER_AREA)
        return grey


def geometries(sample: Thumbnail, source: Thumbnail) -> list[Geometry]:
    """The ways in which trainers bring footage to their frame size, for two similar frames. The central crop is first."""
    between_bars = _geometries_of_boxes(sample, source, sample.content, source.content)
    of_whole_frames = _geometries_of_boxes(sample, source, FRAME, FRAME)
    distinct: dict[tuple, Geometry] = {}
    for geometry in between_bars + of_whole_frames:
        boxes = np.round([*geometry.sample, *geometry.source], decimals=2)
        distinct.setdefault(tuple(boxes), geometry)
    return list(distinct.values())


def correlate(
    sample: Sequence[Thumbnail], source: Sequence[Thumbnail], candidates: Sequence[Geometry]
) -> tuple[Geometry, np.ndarray]:
    """The geometry that fits best, and its correlations of all pairs of frames, float [len(sample), len(source)]."""
    sample_details = {box: _details(sample, box) for box in {geometry.sample for geometry in candidates}}
    source_details = {box: _details(source, box) for box in {geometry.source for geometry in candidates}}

    def plain_and_mirrored() -> Iterator[tuple[Geometry, np.ndarray]]:
        for geometry in candidates:
            rows = sample_details[geometry.sample]
            columns = source_details[geometry.source].reshape(len(source), -1).T
            yield geometry._replace(mirrored=False), rows.reshape(len(sample), -1) @ columns
            yield geometry._replace(mirrored=True), rows[:, :, ::-1].reshape(len(sample), -1) @ columns

    def mean_of_best_frames(candidate: tuple[Geometry, np.ndarray]) -> float:
        _, correlations = candidate
        return float(np.sort(correlations.max(axis=1))[-MIN_SEGMENT_FRAMES:].mean())

    return max(plain_and_mirrored(), key=mean_of_best_frames)


def _geometries_of_boxes(sample: Thumbnail, source: Thumbnail, sample_box: Box, source_box: Box) -> list[Geometry]:
    central_crop = centred(source.shape, source_box, aspect_of(sample.shape, sample_box))
    shifted_crop = _shifted(cut_region(sample.grey, sample_box), source.grey, central_crop)
    within_padding = centred(sample.shape, sample_box, aspect_of(source.shape, source_box))
    if sample_box != FRAME:
        name = "padded"
    elif central_crop.area < MIN_UNCROPPED_AREA * source_box.area:
        name = "cropped"
    else:
        name = ""
    return [
        Geometry(name, sample_box, central_crop),
        Geometry("squashed", sample_box, source_box),
        Geometry("padded", within_padding, source_box),
        Geometry("cropped", sample_box, shifted_crop),
    ]


def _shifted(sample: np.ndarray, source: np.ndarray, box: Box) -> Box:
    """A box of the source, moved to where the sample fits best."""
    height, width = cut_region(source, box).shape
    resized = cv2.resize(sample, (width, height), interpolation=cv2.INTER_AREA)
    left, top = cv2.minMaxLoc(cv2.matchTemplate(source, resized, cv2.TM_CCOEFF_NORMED))[3]
    return box._replace(left=left / source.shape[1], top=top / source.shape[0])


def _details(thumbnails: Sequence[Thumbnail], box: Box) -> np.ndarray:
    """A box of each thumbnail without its shading and at unit norm, float32 [n, CORRELATED_SIDE, CORRELATED_SIDE]."""
    size = (CORRELATED_SIDE, CORRELATED_SIDE)
    frames = []
    for thumbnail in thumbnails:
        small = cv2.resize(cut_region(thumbnail.grey, box), size, interpolation=cv2.INTER_AREA).astype(np.float32)
        frames.append(small - local_mean(small, SHADING_SIDE))
    details = np.stack(frames)
    return details / np.maximum(np.linalg.norm(details, axis=(1, 2), keepdims=True), MIN_DETAIL_NORM)
