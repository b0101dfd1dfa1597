"""Find which part of an image another one shows. Pipelines crop, pad and stretch the image that they are given."""

from __future__ import annotations

from collections.abc import Iterable
from itertools import product
from typing import NamedTuple

import cv2
import numpy as np

from ..._base.machine.faults import suppress_file_faults

SEARCH_SIDE = 32
"""Pixels of a side at which all crops are tried."""
REFINED_SIDE = 64
"""Pixels of a side at which the best crop is refined and rated."""
CROP_SIDES = (32, 30, 28, 26, 24, 22, 20, 18, 16, 14, 12, 10)
"""Widths and heights of the crops that are tried, in pixels of SEARCH_SIDE. A portrait crop of a wide frame has 10."""
MIN_AREA = 0.25
"""Fraction of an image that a crop keeps at least. Smaller parts resemble other images by chance."""
SAME_VIEW = 0.995
"""Correlation from which two images show the same part, so that no crop is searched."""
_UNTIL = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 40, 1e-4)


class Box(NamedTuple):
    """A rectangle in fractions of an image's width and height. It may reach beyond the image."""

    left: float = 0.0
    top: float = 0.0
    right: float = 1.0
    bottom: float = 1.0

    @property
    def area(self) -> float:
        """Its area as a fraction of the image's; 0 if it is empty."""
        return max(0.0, self.right - self.left) * max(0.0, self.bottom - self.top)

    def overlap(self, other: Box) -> Box:
        """The part that both boxes cover."""
        return Box(*map(max, self[:2], other[:2]), *map(min, self[2:], other[2:]))

    def within(self, other: Box) -> Box:
        """The same rectangle in fractions of another box.

        >>> Box().within(Box(0.25, 0.0, 0.75, 1.0))
        Box(left=-0.5, top=0.0, right=1.5, bottom=1.0)
        """
        width = other.right - other.left
        height = other.bottom - other.top
        return Box(
            (self.left - other.left) / width,
            (self.top - other.top) / height,
            (self.right - other.left) / width,
            (self.bottom - other.top) / height,
        )


WHOLE = Box()


class View(NamedTuple):
    """Where an image lies in another, and the correlation of the part that they share, -1..1."""

    box: Box
    likeness: float


def cropped(images: Iterable[np.ndarray], box: Box, side: int) -> np.ndarray:
    """One box of some images uint8 [H, W, 3], stretched to float32 [T, side, side, 3]. Its edges may lie between pixels."""
    parts = []
    for image in images:
        height, width = image.shape[:2]
        if box != WHOLE:
            across = box.right - box.left
            down = box.bottom - box.top
            warp = np.array([[across, 0, box.left * width + (across - 1) / 2], [0, down, box.top * height + (down - 1) / 2]])
            flags = cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP
            image = cv2.warpAffine(image, warp, (width, height), flags=flags, borderMode=cv2.BORDER_REPLICATE)
        how = cv2.INTER_AREA if min(height, width) >= side else cv2.INTER_LINEAR
        parts.append(cv2.resize(image, (side, side), interpolation=how))
    return np.array(parts, np.float32).reshape(-1, side, side, 3)


def likeness(one: np.ndarray, other: np.ndarray) -> float:
    """Correlation of two images of one shape [H, W, 3], -1..1."""
    one = one - one.mean(axis=(0, 1))
    other = other - other.mean(axis=(0, 1))
    return float((one * other).sum() / max(np.sqrt((one**2).sum() * (other**2).sum()), 1e-6))


def likeness_at(image: np.ndarray, other: np.ndarray, box: Box) -> float:
    """Correlation of the part that two images uint8 [H, W, 3] share, if the other lies at a box of the first."""
    shared = box.overlap(WHOLE)
    return likeness(cropped([image], shared, REFINED_SIDE)[0], cropped([other], shared.within(box), REFINED_SIDE)[0])


def find_view(image: np.ndarray, other: np.ndarray) -> View:
    """Where another image lies in an image, both uint8 [H, W, 3] of any size. Either may be a stretched crop of the other.

    Without clear signs of a crop, the box is the whole image.
    """
    whole = View(WHOLE, likeness_at(image, other, WHOLE))
    if whole.likeness >= SAME_VIEW:
        return whole
    boxes = [*_likely_crops(image, other), *(WHOLE.within(box) for box in _likely_crops(other, image))]
    best = max((View(box, likeness_at(image, other, box)) for box in boxes), key=lambda view: view.likeness)
    return best if 1 - best.likeness < (1 - whole.likeness) / 3 else whole


def _likely_crops(image: np.ndarray, part: np.ndarray) -> list[Box]:
    """The box of an image that is most like a part, by template matching; and that box after ECC, if this converges."""
    grey = cropped([image], WHOLE, REFINED_SIDE)[0].mean(axis=2)
    grey_part = cropped([part], WHOLE, REFINED_SIDE)[0].mean(axis=2)
    searched = cv2.resize(grey, (SEARCH_SIDE, SEARCH_SIDE), interpolation=cv2.INTER_AREA)
    tried = []
    for width, height in product(CROP_SIDES, CROP_SIDES):
        if width * height >= MIN_AREA * SEARCH_SIDE**2:
            template = cv2.resize(grey_part, (width, height), interpolation=cv2.INTER_AREA)
            _, score, _, (left, top) = cv2.minMaxLoc(cv2.matchTemplate(searched, template, cv2.TM_CCOEFF_NORMED))
            tried.append((score, Box(*(edge / SEARCH_SIDE for edge in (left, top, left + width, top + height)))))
    box = max(tried)[1]

    scales = np.subtract(box[2:], box[:2])
    shifts = np.multiply(box[:2], REFINED_SIDE) + (scales - 1) / 2
    start = np.column_stack([np.diag(scales), shifts]).astype(np.float32)
    with suppress_file_faults(cv2.error):  # it does not converge
        warp = cv2.findTransformECC(grey_part, grey, start, cv2.MOTION_AFFINE, _UNTIL)[1]
        middle = (REFINED_SIDE - 1) / 2
        centre = (warp @ np.array([middle, middle, 1]) + 0.5) / REFINED_SIDE
        refined = Box(*(centre - warp.diagonal() / 2).tolist(), *(centre + warp.diagonal() / 2).tolist())
        if refined.overlap(WHOLE).area >= MIN_AREA * 0.8:
            return [box, refined]
    return [box]
