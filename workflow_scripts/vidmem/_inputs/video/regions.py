"""Regions of a frame: the boxes that are described by themselves, so that a copied part of a picture is found."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np

from ...errors import VidmemError
from .information import frame_information

WHOLE = ""
"""Text of the box that is the whole frame."""


class Box(NamedTuple):
    """A rectangle in a frame. All sides are shares of the frame's sides, 0..1.

    Attributes:
        left, top: the upper left corner.
        width, height: the sides.
    """

    left: float
    top: float
    width: float
    height: float

    @property
    def area(self) -> float:
        """Share of the frame that the box covers."""
        return self.width * self.height

    def text(self) -> str:
        """The box as a text for tables, '' for the whole frame.

        >>> Box(0, 0, 1, 1).text(), Box(0.4, 0, 0.6, 0.6).text()
        ('', '0.400 0.000 0.600 0.600')
        """
        return WHOLE if self == FRAME else " ".join(f"{side:.3f}" for side in self)


FRAME = Box(0.0, 0.0, 1.0, 1.0)
"""The whole frame."""
WHOLE_PICTURE = "the whole picture"
"""That box in words. Verdicts store them."""
HALVES = (Box(0.0, 0.0, 0.5, 1.0), Box(0.5, 0.0, 0.5, 1.0), Box(0.0, 0.0, 1.0, 0.5), Box(0.0, 0.5, 1.0, 0.5))
"""The left, right, upper and lower half of a frame."""


def box_of(text: str) -> Box:
    """The box that a text of Box.text states.

    >>> box_of("0.400 0.000 0.600 0.600"), box_of("") == FRAME
    (Box(left=0.4, top=0.0, width=0.6, height=0.6), True)
    """
    return Box(*map(float, text.split())) if text else FRAME


def region_boxes(scales: Iterable[float], overlap: float) -> list[Box]:
    """The whole frame, its four halves, and overlapping rectangles of some scales that cover it.

    Args:
        scales: sides of the regions, as shares of the frame's sides, 0..1.
        overlap: smallest overlap of neighbours, as a share of their side, 0 to below 1.

    Raises:
        VidmemError: a scale or an overlap out of its range.

    >>> len(region_boxes([0.6, 0.4], 0.5))
    30
    """
    if not 0 <= overlap < 1:
        raise VidmemError("an overlap from 0 to below 1", overlap, "region_boxes")
    boxes = [FRAME, *HALVES]
    for scale in scales:
        if not 0 < scale < 1:
            raise VidmemError("scales between 0 and 1", scale, "region_boxes")
        count = 1 + math.ceil(round((1 - scale) / (scale * (1 - overlap)), 9))
        places = [round(float(place), 3) for place in np.linspace(0, 1 - scale, count)]
        boxes += [Box(left, top, scale, scale) for top in places for left in places]
    return boxes


def cut_region(picture: np.ndarray, box: Box) -> np.ndarray:
    """The pixels of a region, at least one.

    Args:
        picture: uint8 [H, W, 3].

    Returns:
        uint8 [h, w, 3], a view of the picture.
    """
    height, width = picture.shape[:2]
    top, left = min(height - 1, round(box.top * height)), min(width - 1, round(box.left * width))
    bottom, right = round((box.top + box.height) * height), round((box.left + box.width) * width)
    return picture[top : max(bottom, top + 1), left : max(right, left + 1)]


def chosen_frames(count: int, most: int) -> np.ndarray:
    """Frames of a clip whose regions are described, spread evenly over the clip: int [min(count, most)].

    >>> chosen_frames(8, 2).tolist(), chosen_frames(1, 2).tolist(), chosen_frames(8, 8).tolist()
    ([2, 6], [0], [0, 1, 2, 3, 4, 5, 6, 7])
    """
    wanted = min(count, most)
    return ((np.arange(wanted) + 0.5) * count / wanted).astype(int) if wanted else np.zeros(0, int)


@dataclass(frozen=True)
class RegionPlan:
    """Which regions of a clip are described.

    Attributes:
        scales, overlap: as for region_boxes.
        frames: number of frames of a clip whose regions are described, at least 1.
        min_information: least entropy of a region in bits; see frame_information.
    """

    scales: tuple[float, ...] = (0.6, 0.4)
    overlap: float = 0.5
    frames: int = 2
    min_information: float = 2.0

    @classmethod
    def of(cls, section: Mapping) -> RegionPlan:
        """The plan that the section `regions` of the configuration states. The other keys of the section are not read."""
        return cls(tuple(section["scales"]), section["overlap"], section["frames"], section["min_information"])

    def regions(self, frames: np.ndarray) -> Iterator[tuple[int, Box, np.ndarray]]:
        """The regions of a clip: frame, box, and pixels uint8 [h, w, 3]. Flat regions are left out, but no whole frame is.

        Args:
            frames: uint8 [T, H, W, 3].
        """
        boxes = region_boxes(self.scales, self.overlap)
        for frame in chosen_frames(len(frames), self.frames).tolist():
            for box in boxes:
                pixels = cut_region(frames[frame], box)
                if box == FRAME or frame_information(pixels[None]) >= self.min_information:
                    yield frame, box, pixels


def overlap_of(first: Box, second: Box) -> float:
    """Intersection over union of two boxes, 0..1.

    >>> round(overlap_of(Box(0, 0, 0.5, 1), Box(0.25, 0, 0.5, 1)), 3)
    0.333
    """
    width = min(first.left + first.width, second.left + second.width) - max(first.left, second.left)
    height = min(first.top + first.height, second.top + second.height) - max(first.top, second.top)
    common = max(0.0, width) * max(0.0, height)
    return common / (first.area + second.area - common)


def place_words(box: Box) -> str:
    """Where a box lies in its frame, in words.

    >>> place_words(FRAME), place_words(Box(0.02, 0.05, 0.35, 0.35)), place_words(Box(0, 0, 0.5, 1))
    ('the whole picture', 'the upper left third', 'the left half')
    >>> place_words(Box(0.3, 0.3, 0.4, 0.4)), place_words(Box(0.1, 0.1, 0.8, 0.8))
    ('the middle', 'most of the picture')
    """
    if box.width > 0.95 and box.height > 0.95:
        return WHOLE_PICTURE
    if box.area > 0.6:
        return "most of the picture"
    across = _side(box.left + box.width / 2, ("left", "", "right")) if box.width < 0.9 else ""
    down = _side(box.top + box.height / 2, ("upper", "", "lower")) if box.height < 0.9 else ""
    where = " ".join(filter(None, (down, across)))
    if not where:
        return "the middle"
    longest = max(side for side in (box.width, box.height) if side < 0.9)
    return f"the {where} {'third' if longest < 0.42 else 'half' if longest < 0.58 else 'part'}"


def _side(centre: float, names: Sequence[str]) -> str:
    return names[0] if centre < 0.42 else names[2] if centre > 0.58 else names[1]
