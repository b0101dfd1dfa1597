"""In a flat drawing, colour is content: two flags with the same stripes are different pictures. See `colouring_of`.

The other tests compare grey levels, so that a graded photograph, or a recoloured sprite with detail, stays a copy.

Special cases:
    * A flat drawing has at most four colours, few edges and little shading. A photograph of an even object on a plain backdrop
      can pass for one.
    * Flat drawings in other colours are no copies, rivals, versions or duplicates of each other. The margin goes by the score,
      and can still make such a sample memorized.
    * A small sample may be *faded*: all its colours have another level and contrast, and a slight cast, as an unconverged model
      draws them. It can be a copy, but is no version or duplicate. So a small grey square can verify as a black one.
    * A small shape that only one drawing has is ignored, because it may be a logo, or may have moved.
    * If only one drawing is grey, their grey levels must agree.
    * A drawing is not mirrored if its shapes also fit without that. So the flag of Ireland is no copy of that of Ivory Coast.
    * The flags of Romania and Chad differ only in a shade, and can verify. So can recoloured flags that are tiny and
      compressed.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from enum import IntEnum
from functools import cached_property

import cv2
import numpy as np

from ..align.images import Image, blurred
from ..align.in_space import CONCLUSIVE_INLIERS, overlay_by_keypoints
from ..align.overlays import MAX_CONTRAST_GAIN, MIN_SMALL_CONTRAST, Overlay

COLOUR_GRID = (64, 64)
"""Size in pixels at which drawings are compared, whatever the size of their files."""
COLOUR_BLUR_SIGMA = 0.6
"""Blur against noise and the ringing of JPEG, in pixels of that grid."""
GRAIN_SLOPE = 0.01
"""Change of colour per pixel that is taken for noise, as a fraction of the frame's contrast."""
MIN_EDGE_SLOPE = 0.04
"""Change of colour per pixel from which a pixel lies on an edge, as such a fraction."""
MAX_FILL_ERROR = 0.05
"""Distance up to which a pixel has the colour of a fill, as such a fraction."""
MIN_FILL_DISTANCE = 0.12
"""Distance between the colours of two fills, as such a fraction. Anything nearer is shading."""
MAX_FILLS = 4
"""Colours of a flat drawing, with that of its ground."""
MIN_REGION_AREA = 0.004
"""Fraction of the frame that a region of one colour covers between its edges. Anything smaller is detail."""
MAX_FLAT_STRUCTURE = 5.5
"""Structure of a flat drawing; see _Drawing.structure. A tricolour has under 2, and a Nordic cross up to 5."""
SHADING_COST = 50.0
"""Structure that a subject adds if all of it is shaded. In a tiny flag, JPEG shades up to 7 %."""
OUTLINE_REACH = 2
"""Pixels of the grid by which blur and registration may displace an edge."""
MIN_SHARED_OUTLINE = 0.9
"""Fraction of an outline that must run along edges of another frame for that frame to have the shape, too."""
MAX_ADDED_AREA = 0.1
"""Fraction of the frame up to which a shape that only one frame has may be a logo, or an object that has moved."""
MAX_COLOUR_DISTANCE = 25.0
"""Distance in CIELAB up to which a region has the same colour in two frames."""
MAX_GREY_SPREAD = 12.0
"""Levels by which the channels of a region differ in a grey frame."""
MAX_GREY_ERROR = 20.0
"""Grey levels by which a region of a grey version may differ from that of the coloured drawing."""
MAX_CAST = 20.0
"""Levels by which a channel of a faded sample may be shifted beyond its grey levels."""


class Colouring(IntEnum):
    """How the colours of two frames differ, from the least to the most. Those of photographs always count as the same."""

    SAME = 0
    FADED = 1
    OTHER = 2


class _Drawing:
    """A frame uint8 [*COLOUR_GRID, 3] as *fills*: the areas of its commonest colours, without their edges.

    Attributes:
        colours: RGB, float32 [*COLOUR_GRID, 3], 0..255.
        edges: where the colour changes, bool COLOUR_GRID.
    """

    def __init__(self, pixels: np.ndarray) -> None:
        self.colours = blurred(pixels.astype(np.float32), COLOUR_BLUR_SIGMA)
        self._scaled = self.colours / max(1.0, float(np.linalg.norm(np.ptp(self.colours, axis=(0, 1)))))
        slopes = np.linalg.norm(np.dstack(np.gradient(self._scaled, axis=(0, 1))), axis=2)
        self.edges = slopes >= MIN_EDGE_SLOPE
        self._edge_length = float(np.maximum(slopes - GRAIN_SLOPE, 0).sum() / len(slopes))

    @cached_property
    def _distances(self) -> list[np.ndarray]:
        """For each fill, the largest first: the distance of each pixel from its colour, float32 COLOUR_GRID."""
        distances: list[np.ndarray] = []
        left = ~self.edges
        while len(distances) < MAX_FILLS and left.any():
            drawn = self._scaled[left][:: left.sum() // len(left) + 1]
            near = np.linalg.norm(drawn[:, None] - drawn, axis=2) < MAX_FILL_ERROR
            colour = drawn[near[near.sum(axis=1).argmax()]].mean(axis=0)
            distances.append(np.linalg.norm(self._scaled - colour, axis=2))
            left = left & (distances[-1] > MIN_FILL_DISTANCE)
        return distances

    @property
    def regions(self) -> Iterator[np.ndarray]:
        """The connected parts of each fill that have MIN_REGION_AREA, each bool COLOUR_GRID."""
        for distances in self._distances:
            fill = ~self.edges & (distances <= MIN_FILL_DISTANCE)
            labels = cv2.connectedComponents(fill.astype(np.uint8), connectivity=4)[1]
            for label in np.flatnonzero(np.bincount(labels[fill]) >= MIN_REGION_AREA * fill.size):
                yield labels == label

    @cached_property
    def structure(self) -> float:
        """The length of the edges in sides of the frame, plus SHADING_COST times the shaded fraction of the subject.

        The length is the total variation, so an edge counts by its contrast, and a blur hardly changes it.
        The subject is all but the edges and the largest fill, because a photograph may have a plain backdrop.
        """
        if not self._distances:
            return math.inf
        subject = ~self.edges & (self._distances[0] > MIN_FILL_DISTANCE)
        is_shaded = subject & (np.min(self._distances, axis=0) >= MAX_FILL_ERROR)
        return self._edge_length + SHADING_COST * float(is_shaded.sum() / max(1, subject.sum()))

    def has_outline(self, outline: np.ndarray) -> bool:
        """Whether some pixels, bool COLOUR_GRID, run along the edges of this frame."""
        return bool((outline & _grown(self.edges, OUTLINE_REACH)).sum() >= MIN_SHARED_OUTLINE * outline.sum())


def colouring_of(pair: Overlay) -> Colouring:
    """Whether two registered frames are flat drawings, and some region has another colour in one than in the other."""
    sample = _Drawing(_on_grid(_at_keypoint_size(pair.sample)))
    if sample.structure > 2 * MAX_FLAT_STRUCTURE:  # this settles most photographs
        return Colouring.SAME
    source = _registered_source(pair, sample)
    if (sample.structure + source.structure) / 2 > MAX_FLAT_STRUCTURE:
        return Colouring.SAME
    # Overlay.inside would not do: that of a View leaves out bars, which look like the outer stripes of a flag.
    inside = _on_grid(pair.warped(np.full_like(pair.source.grey, 255), cv2.BORDER_CONSTANT)) == 255
    regions = [*_compared_regions(sample, source, inside), *_compared_regions(source, sample, inside)]
    if not regions:
        return Colouring.SAME
    # The median ignores a caption or a watermark.
    medians = np.array([[np.median(drawing.colours[region], axis=0) for region in regions] for drawing in (sample, source)])
    if not _colours_differ(medians) or _share_fine_detail(pair):
        return Colouring.SAME
    is_faded = pair.sample.is_small and _is_faded(medians, sample.colours[inside], source.colours[inside])
    return Colouring.FADED if is_faded else Colouring.OTHER


def _is_faded(colours: np.ndarray, sample: np.ndarray, source: np.ndarray) -> bool:
    """Whether one change of level, contrast and cast gives all regions of a sample the colours of the source.

    Args:
        colours: see _colours_differ.
        sample, source: RGB of the pixels that both frames have, float32 [n, 3], 0..255.
    """
    gain = float(sample.std(axis=0).sum()) / max(float(source.std(axis=0).sum()), 1e-6)
    if not MIN_SMALL_CONTRAST <= gain <= MAX_CONTRAST_GAIN:
        return False
    shifts = sample.mean(axis=0) - gain * source.mean(axis=0)
    shifts = shifts.clip(shifts.mean() - MAX_CAST, shifts.mean() + MAX_CAST)
    restored = ((colours[0] - shifts) / gain).clip(0, 255)
    return _largest_distance(np.stack([restored, colours[1]])) <= MAX_COLOUR_DISTANCE


def _share_fine_detail(pair: Overlay) -> bool:
    """Whether many keypoints match. A performer on a dark stage is too small for the grid, and has few edges there."""
    registered = overlay_by_keypoints(pair.sample, pair.source)
    return registered is not None and registered.inliers >= CONCLUSIVE_INLIERS


def _registered_source(pair: Overlay, sample: _Drawing) -> _Drawing:
    """The source on the sample's grid. It is not mirrored if its shapes fit without that: a mirror would only swap colours."""
    pixels = _at_keypoint_size(pair.source)
    if np.linalg.det(pair.warp[:, :2]) < 0:
        unmirrored = _Drawing(_on_grid(pair.warped(cv2.flip(pixels, 1))))
        if unmirrored.has_outline(sample.edges) and sample.has_outline(unmirrored.edges):
            return unmirrored
    return _Drawing(_on_grid(pair.warped(pixels)))


def _compared_regions(drawing: _Drawing, other: _Drawing, inside: np.ndarray) -> Iterator[np.ndarray]:
    """The regions of a drawing within a mask, each bool COLOUR_GRID. A small one counts only if both have its shape."""
    for region in drawing.regions:
        shared = region & inside
        if shared.mean() < MIN_REGION_AREA:
            continue
        if shared.mean() > MAX_ADDED_AREA or other.has_outline(_grown(shared, 1) & drawing.edges):
            yield shared


def _colours_differ(colours: np.ndarray) -> bool:
    """Whether any region differs between two frames, given its RGB in each: float32 [2, n, 3], 0..255."""
    is_grey = np.ptp(colours, axis=2).max(axis=1) <= MAX_GREY_SPREAD
    if is_grey.sum() == 1:  # as the samples of a model with one channel are
        sample, source = cv2.cvtColor(colours, cv2.COLOR_RGB2GRAY)
        return bool(np.abs(sample - source).max() > MAX_GREY_ERROR)
    return _largest_distance(colours) > MAX_COLOUR_DISTANCE


def _largest_distance(colours: np.ndarray) -> float:
    """The distance in CIELAB of the region that differs most; see _colours_differ."""
    sample, source = cv2.cvtColor(colours / 255, cv2.COLOR_RGB2Lab)
    return float(np.linalg.norm(sample - source, axis=1).max())


def _at_keypoint_size(image: Image) -> np.ndarray:
    """The colours of a frame at the size of Image.grey, to which an overlay refers; uint8 [h, w, 3]."""
    method = cv2.INTER_AREA if image.size[0] < image.pixels.shape[1] else cv2.INTER_CUBIC
    return cv2.resize(np.ascontiguousarray(image.pixels), image.size, interpolation=method)


def _on_grid(pixels: np.ndarray) -> np.ndarray:
    return cv2.resize(pixels, COLOUR_GRID, interpolation=cv2.INTER_AREA)


def _grown(mask: np.ndarray, reach: int) -> np.ndarray:
    return cv2.dilate(mask.astype(np.uint8), np.ones((2 * reach + 1,) * 2, np.uint8)) > 0
