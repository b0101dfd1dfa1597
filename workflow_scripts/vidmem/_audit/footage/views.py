"""The views of two real frames: how one lies on the other, whether they are equal, and how much of each the other lacks."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property

import cv2
import numpy as np

from ..._inputs.video.keyframes import BAR, EDGE, without_bars
from ..._inputs.video.regions import FRAME, Box
from ..align.images import DETAIL_SIGMAS, Image, scaling
from ..align.in_space import closeness_of, overlay, overlay_by_boxes, polish_overlay
from ..align.keypoints import MIN_INLIERS
from ..align.overlays import EQUAL_CORRELATION, MIN_CORRELATION_WITHOUT_KEYPOINTS, MIN_SCENE_AREA, Overlay, at_contrast_of
from ..verify.colours import Colouring, colouring_of
from ..verify.pairs import EXACT_CORRELATION, MAX_DIFFERING

SCALES = 1.12 ** np.arange(-4, 5)
"""Zooms that are tried where keypoints fail. The polish of an overlay bridges the steps."""
SEARCH_SIDE = 40
"""Pixels along a side of the frames in that search."""
CENTRE = Box(0.2, 0.2, 0.6, 0.6)
"""The part of a frame that is sought in the other one."""
MAX_UNSEEN = 0.02
"""Share of a frame that may lie outside another which still shows all of it. Encoders round the sides of a video."""
MIN_MARGIN = 0.02
"""Share of a side from which plain lines are a margin."""
EDGE_LINES = 4
"""Lines over which the edge of a bar is blurred."""
RINGING_LINES = 8
"""Lines of a bar in which the blocks of an encoder reach into the picture."""
NEAR_AGREEMENT = 0.85
"""Share of their detail in which two nearly identical frames agree. A caption or a logo leaves more."""
NEAR_COARSE_CORRELATION = 0.8
"""The correlation that takes its place in tiny images. Chosen on five classes of ciFAIR, where other images reach 0.5."""
MIN_COARSE_COVERED = 0.4
"""Share of a tiny image that must agree in detail, too. Any two digits or silhouettes on a plain ground correlate."""


class View(Overlay):
    """An overlay that leaves out bars of any colour, and in which the rim of the shared part adds no detail."""

    @classmethod
    def of(cls, found: Overlay) -> View:
        """The view under the map of an overlay."""
        return cls(found.sample, found.source, found.warp, found.matched)

    @cached_property
    def shared(self) -> np.ndarray:
        """255 where both frames have their picture, else 0; uint8, as large as the sample's Image.grey."""
        theirs = self.warped(_picture_mask(self.source.grey, EDGE), cv2.BORDER_CONSTANT)
        both = np.minimum(_picture_mask(self.sample.grey, EDGE), theirs)
        return cv2.erode(cv2.threshold(both, 127, 255, cv2.THRESH_BINARY)[1], np.ones((5, 5), np.uint8))

    @cached_property
    def inside(self) -> np.ndarray:
        """`shared` on the grid, bool [h, w]."""
        return cv2.resize(self.shared, self.sample.grid, interpolation=cv2.INTER_AREA) == 255

    @cached_property
    def details(self) -> tuple[np.ndarray, np.ndarray]:
        """See Overlay.details."""
        greys = self.sample.grey, self.warped(self.source.grey)
        small = [cv2.resize(grey, self.sample.grid, interpolation=cv2.INTER_AREA) for grey in greys]
        weighted = np.dstack([*small, self.inside]).astype(np.float32) * self.inside[..., None]
        means = []
        for sigma in DETAIL_SIGMAS:
            blurred = cv2.GaussianBlur(weighted, (0, 0), sigma)
            means.append(blurred[..., :2] / np.maximum(blurred[..., 2:], 1e-3))
        sample, source = ((means[0][..., side] - means[1][..., side]) * self.inside for side in (0, 1))
        return sample, at_contrast_of(sample, source)

    @property
    def is_blank(self) -> bool:
        """Whether both frames have too little detail to tell anything, as in a fade."""
        return bool(self.textured.mean() < MIN_SCENE_AREA / 2 and not self.differing and not self.shows_one_scene)

    @cached_property
    def is_recoloured(self) -> bool:
        """Whether the frames are flat drawings in different colours. Between real files, a paler colour is another one."""
        return colouring_of(self) is not Colouring.SAME

    @property
    def is_equal(self) -> bool:
        """Whether the part that both frames have is one picture."""
        return self.shows_one_scene and self.has_one_source and self.differing <= MAX_DIFFERING and not self.is_recoloured

    @property
    def is_nearly_equal(self) -> bool:
        """Whether that part may be one picture, after an edit or heavy compression."""
        if not self.shows_one_scene or self.is_recoloured:
            return False
        if self.has_one_source and self.agreement >= NEAR_AGREEMENT:
            return True
        is_coarse = self.sample.is_coarse or self.source.is_coarse
        return is_coarse and self.correlation >= NEAR_COARSE_CORRELATION and self.covered >= MIN_COARSE_COVERED

    @cached_property
    def unseen(self) -> tuple[float, float]:
        """Share of the sample that the source lacks, and the reverse, 0..1. Plain margins show nothing."""
        return _unseen(self), _unseen(self.swapped())

    @property
    def has_bars(self) -> tuple[bool, bool]:
        """Whether the sample has a bar at some side, and whether the source has."""
        return not _picture_mask(self.sample.grey, EDGE).all(), not _picture_mask(self.source.grey, EDGE).all()

    @property
    def closeness(self) -> float:
        """Its correlation, which counts less if the frames share under half of the sample."""
        return closeness_of(self)

    def swapped(self) -> View:
        """The same, with the sample under the source."""
        return View(self.source, self.sample, cv2.invertAffineTransform(self.warp))

    def polished(self) -> View:
        """The view after small moves, if they bring the frames closer."""
        return max(self, View.of(polish_overlay(self)), key=closeness_of)


def usual_views(one: Image, other: Image) -> Iterator[View]:
    """One whole frame on the other, and their pictures between bars on each other; each plain and mirrored."""
    for boxes in dict.fromkeys([(FRAME, FRAME), (without_bars(one.pixels), without_bars(other.pixels))]):
        for mirrored in (False, True):
            yield View.of(overlay_by_boxes(one, other, *boxes, mirrored))


def closest_view(one: Image, other: Image) -> View:
    """As `overlay`, and with a search over zooms and shifts for frames that have too few keypoints, as tiny ones do."""
    usual = []
    for view in usual_views(one, other):
        if view.correlation >= EXACT_CORRELATION:
            return view
        usual.append(view)
    found = max(usual, key=closeness_of)
    if found.correlation >= EQUAL_CORRELATION:
        return found
    found = max(found, View.of(overlay(one, other)), key=closeness_of)
    if found.inliers < MIN_INLIERS and found.correlation < MIN_CORRELATION_WITHOUT_KEYPOINTS:
        _, box, mirrored = max(_places_of_centre(one, other))
        found = max(found, View.of(overlay_by_boxes(one, other, CENTRE, box, mirrored)), key=closeness_of)
    return found.polished()


def pixel_warp(view: Overlay, shapes: tuple[tuple[int, ...], tuple[int, ...]]) -> np.ndarray:
    """The map of a view, float [2, 3], between its two frames at other sizes. A shape begins with height and width."""
    to_view = scaling(shapes[0][1::-1], view.sample.size)
    return (scaling(view.source.size, shapes[1][1::-1]) @ np.vstack([view.warp, (0, 0, 1)]) @ to_view)[:2]


def _places_of_centre(one: Image, other: Image) -> Iterator[tuple[float, Box, bool]]:
    """For each zoom, plain and mirrored: the best correlation of the CENTRE of one frame, and its place in the other."""
    small = cv2.resize(one.detail, (SEARCH_SIDE, SEARCH_SIDE), interpolation=cv2.INTER_AREA)
    margin = round(CENTRE.left * SEARCH_SIDE)
    centre = small[margin:-margin, margin:-margin]
    for scale in SCALES:
        side = round(SEARCH_SIDE * scale)
        zoomed = cv2.resize(other.detail, (side, side), interpolation=cv2.INTER_AREA)
        for mirrored in (False, True):
            sought = cv2.flip(centre, 1) if mirrored else centre
            _, best, _, (left, top) = cv2.minMaxLoc(cv2.matchTemplate(zoomed, sought, cv2.TM_CCOEFF_NORMED))
            yield best, Box(left / side, top / side, len(centre) / side, len(centre) / side), mirrored


def _picture_mask(grey: np.ndarray, min_edge: float = 0.0) -> np.ndarray:
    """0 in the plain margins of a frame uint8 [h, w], and 255 elsewhere.

    Args:
        min_edge: share of a margin's length along which the picture must begin. A bar has such an edge, a backdrop has none.
    """
    mask = np.full_like(grey, 255)
    for turns in range(4):
        lines = np.rot90(grey, turns)
        if np.ptp(lines[0]) > BAR:
            continue
        filled = (np.abs(lines.astype(np.int16) - int(lines[0, 0])) > BAR).mean(axis=1)
        width = int((filled > min_edge / 2).argmax())  # an encoder leaves specks at the edge of a bar
        is_plain = width >= MIN_MARGIN * len(lines) and not filled[: max(1, width - RINGING_LINES)].any()
        if is_plain and filled[width : width + EDGE_LINES].max() >= min_edge:
            np.rot90(mask, turns)[:width] = 0
    return mask


def _unseen(found: Overlay) -> float:
    """Share of the sample's picture that lies outside the source, or that a margin of the source paints over."""
    in_frame = found.warped(np.full_like(found.source.grey, 255), cv2.BORDER_CONSTANT) > 0
    in_picture = found.warped(_picture_mask(found.source.grey), cv2.BORDER_CONSTANT) > 0
    is_alike = cv2.absdiff(found.sample.grey, found.warped(found.source.grey)) <= 2 * BAR
    seen = (in_picture | (in_frame & is_alike)).astype(np.uint8)
    seen = cv2.dilate(seen, np.ones((3, 3), np.uint8))  # the edge of a margin is blurred
    return float(1 - seen[_picture_mask(found.sample.grey) > 0].mean())
