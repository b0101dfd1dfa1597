"""Where exactly a part of a training frame stands in a generated frame: found after the search has named the pair.

The search compares a grid of regions. Here the geometry of the two frames (matching SIFT points, RANSAC) says where the copy
lies. In flat drawings too few points match. There a small search moves and scales the region of the grid, as long as it comes
closer to the training frame. The score stays that of the search.

Special cases:
    * Frames that share only white lettering do not align.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NamedTuple

import cv2
import numpy as np

from ..._inputs.video.regions import Box, cut_region
from ..align.keypoints import Keypoints, register
from ..extract.descriptors import Describe

ALIGNED = 12
"""Matching points that agree, from which on two frames may show the same thing."""
ALIGNED_SIDE = 0.3
"""Least width and height of what both then show, as shares of the training frame: logos and subtitles are in many clips."""
RATIO = 0.75
"""A point matches if its nearest descriptor is closer than this share of the distance of the second (Lowe 2004)."""
STEPS = (0.25, 0.1)
"""Moves and changes of scale that the small search tries, as shares of the side of the region."""
BLOCKS = 16
"""Blocks a side in which two aligned frames are compared."""
AGREES = 0.6
"""Least correlation of the grey levels of a block that both frames show."""

SPAN = ("query_first", "query_last", "reference_first", "reference_last")
"""Columns with the first and the last matching frame of the generated and of the training clip."""


class Sharpened(NamedTuple):
    """A matching region, found more precisely than by the grid.

    Attributes:
        box: the region in the generated frame.
        reference_box: the region in the training frame.
        inliers: matching points that agree with one affine map.
        aligned: whether the two frames show the same thing there, see aligned_regions.
    """

    box: Box
    reference_box: Box
    inliers: int
    aligned: bool


def sharpen(
    query: np.ndarray, reference: np.ndarray, box: Box, reference_box: Box, describe: Describe | None = None
) -> Sharpened:
    """Find the matching regions of two frames, starting from those that the search compared.

    Args:
        query, reference: generated frame and training frame, uint8 [H, W, 3].
        box, reference_box: the regions that the search compared.
        describe: function that computes descriptors, for frames without enough matching points; None leaves their regions.
    """
    found, inliers = aligned_regions(query, reference)
    if found is not None:
        return Sharpened(*found, inliers, True)
    if describe is not None:
        box, _ = climb(query, box, describe([cut_region(reference, reference_box)])[0], describe)
    return Sharpened(box, reference_box, inliers, False)


def matching_frames(similarities: np.ndarray, threshold: float) -> tuple[int, int, int, int]:
    """First and last matching frame of both clips.

    Args:
        similarities: cosines of the region in every frame of the first and of the second clip, float [T, U].
        threshold: least cosine of frames that match. The most similar pair always does.

    Returns:
        First and last frame of the first clip, first and last frame of the second.

    >>> matching_frames(np.array([[0.1, 0.2, 0.3], [0.2, 0.7, 0.4], [0.1, 0.4, 0.8]]), 0.6)
    (1, 2, 1, 2)
    """
    matching = similarities >= min(threshold, similarities.max())
    first, second = (np.flatnonzero(matching.any(axis=axis)) for axis in (1, 0))
    return int(first[0]), int(first[-1]), int(second[0]), int(second[-1])


def sharpened_match(
    query: np.ndarray, reference: np.ndarray, frames: tuple[int, int], boxes: tuple[Box, Box], score: float, threshold: float,
    describe: Describe,
) -> dict[str, Any]:  # fmt: skip
    """The matching regions of two clips, and the frames in which they match.

    Args:
        query, reference: generated clip and training clip, uint8 [T, H, W, 3] and [U, H, W, 3].
        frames, boxes: frame and region of each clip that the search compared.
        score: cosine of these regions; threshold: least cosine of a match.
        describe: function that computes descriptors. It is called for matches alone; other pairs get no frames (-1).

    Returns:
        query_box, reference_box, inliers, aligned, and the first and last matching frame of each clip.
    """
    found = sharpen(query[frames[0]], reference[frames[1]], *boxes, describe if score >= threshold else None)
    row: dict[str, Any] = {"query_box": found.box.text(), "reference_box": found.reference_box.text()}
    row |= {"inliers": found.inliers, "aligned": found.aligned}
    if score < threshold and not found.aligned:
        return row | dict.fromkeys(SPAN, -1)
    sides = ((query, found.box), (reference, found.reference_box))
    first, second = (describe([cut_region(frame, box) for frame in clip]) for clip, box in sides)
    return row | dict(zip(SPAN, matching_frames(first @ second.T, threshold), strict=True))


def climb(query: np.ndarray, box: Box, wanted: np.ndarray, describe: Describe) -> tuple[Box, float]:
    """Move and scale a region as long as it comes closer to a descriptor.

    Args:
        query: uint8 [H, W, 3].
        box: the first region.
        wanted: descriptor float [d], unit norm.

    Returns:
        The best region, and its cosine with `wanted`.
    """
    best, score = box, float(describe([cut_region(query, box)])[0] @ wanted)
    for step in STEPS:
        for _ in range(3):
            tried = list(neighbours(best, step))
            scores = describe([cut_region(query, near) for near in tried]) @ wanted if tried else np.zeros(0)
            if not len(scores) or scores.max() <= score:
                break
            best, score = tried[int(scores.argmax())], float(scores.max())
    return best, score


def neighbours(box: Box, step: float) -> Iterator[Box]:
    """Regions beside a region, and larger and smaller ones around its centre, all inside the frame.

    Args:
        step: how far, as a share of the sides of the region.
    """
    wide, high = step * box.width, step * box.height
    for left, top, width, height in (
        (-wide, 0, 0, 0), (wide, 0, 0, 0), (0, -high, 0, 0), (0, high, 0, 0),
        (-wide / 2, -high / 2, wide, high), (wide / 2, high / 2, -wide, -high),
        (0, 0, wide, 0), (-wide, 0, wide, 0), (0, 0, 0, high), (0, -high, 0, high),
        (0, 0, -wide, 0), (wide, 0, -wide, 0), (0, 0, 0, -high), (0, high, 0, -high),
    ):  # fmt: skip
        near = inside(box.left + left, box.top + top, box.width + width, box.height + height)
        if near != box and min(near.width, near.height) > 0.1:
            yield near


def inside(left: float, top: float, width: float, height: float) -> Box:
    """The part of a rectangle that lies in the frame.

    >>> inside(-0.1, 0.5, 0.4, 0.8)
    Box(left=0.0, top=0.5, width=0.3, height=0.5)
    """
    right, bottom = min(1.0, left + width), min(1.0, top + height)
    left, top = max(0.0, left), max(0.0, top)
    return Box(*(round(float(side), 3) for side in (left, top, max(0.0, right - left), max(0.0, bottom - top))))


def aligned_regions(query: np.ndarray, reference: np.ndarray) -> tuple[tuple[Box, Box] | None, int]:
    """The regions that two frames have in common, from their matching points.

    Args:
        query, reference: uint8 [H, W, 3].

    Returns:
        The region in each frame, and the number of points that agree. The regions are None if fewer than ALIGNED points agree,
        if what both frames show is smaller than ALIGNED_SIDE, or if it is only white lettering.
    """
    matrix, inliers = alignment(query, reference)
    if matrix is None or inliers < ALIGNED:
        return None, inliers
    height, width = reference.shape[:2]
    seen = cv2.warpAffine(query, matrix, (width, height), flags=cv2.INTER_LINEAR | cv2.WARP_INVERSE_MAP)
    shown = cv2.warpAffine(np.full(query.shape[:2], 255, np.uint8), matrix, (width, height), flags=cv2.WARP_INVERSE_MAP)
    agreeing = agreeing_blocks(seen, reference) & (cv2.resize(shown, (BLOCKS, BLOCKS), interpolation=cv2.INTER_AREA) > 127)
    if not agreeing.any():
        return None, inliers
    rows, columns = (np.flatnonzero(agreeing.any(axis=axis)) / BLOCKS for axis in (1, 0))
    left, top, right, bottom = columns[0], rows[0], columns[-1] + 1 / BLOCKS, rows[-1] + 1 / BLOCKS
    corners = np.array([[left, top], [right, top], [right, bottom], [left, bottom]]) * (width, height)
    moved = corners @ matrix[:, :2].T + matrix[:, 2]
    (x, y), (far_x, far_y) = moved.min(axis=0) / query.shape[1::-1], moved.max(axis=0) / query.shape[1::-1]
    regions = inside(x, y, far_x - x, far_y - y), inside(left, top, right - left, bottom - top)
    large = min(regions[1].width, regions[1].height) >= ALIGNED_SIDE and regions[0].area > 0.01
    if not large or _only_lettering(*(cut_region(picture, regions[1]) for picture in (seen, reference))):
        return None, inliers
    return regions, inliers


def _only_lettering(one: np.ndarray, other: np.ndarray) -> bool:
    """Whether two aligned regions, uint8 [h, w, 3], agree only in what is white in both, and show different things around it.

    Letters have so much contrast that their blocks correlate over any background.
    """
    first, second = (cv2.cvtColor(np.ascontiguousarray(region), cv2.COLOR_RGB2GRAY) for region in (one, other))
    white = cv2.dilate((np.minimum(first, second) >= 230).astype(np.uint8), np.ones((5, 5), np.uint8)) > 0
    if not 0.1 <= white.mean() <= 0.7 or min(first[~white].std(), second[~white].std()) < 8:
        return False  # no letters, or nothing around them to compare
    return bool(np.corrcoef(first[~white], second[~white])[0, 1] < 0.4)


def alignment(query: np.ndarray, reference: np.ndarray) -> tuple[np.ndarray | None, int]:
    """The affine map that brings points of a training frame to matching points of a generated frame.

    It has a scale for each side, because a model may make frames of another shape.

    Returns:
        float [2, 3], None if there are too few matching points; and the number of points that agree with it.
    """
    greys = (cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2GRAY) for frame in (reference, query))
    source, sample = (Keypoints.of(grey, 1000, 0.04) for grey in greys)
    matrix, inliers = register(source, sample, RATIO, 3, mutual=False)
    return matrix, len(np.unique(inliers.round(), axis=0))


def agreeing_blocks(seen: np.ndarray, reference: np.ndarray) -> np.ndarray:
    """Blocks in which two aligned frames show the same: bool [BLOCKS, BLOCKS]. Blocks that stand alone do not count.

    Args:
        seen, reference: uint8 [H, W, 3].
    """
    side = 8 * BLOCKS
    first, second = (
        cv2.resize(cv2.cvtColor(picture, cv2.COLOR_RGB2GRAY), (side, side), interpolation=cv2.INTER_AREA).astype(np.float32)
        for picture in (seen, reference)
    )

    def mean(values: np.ndarray) -> np.ndarray:
        return cv2.blur(values, (17, 17))

    spread = [np.maximum(mean(values**2) - mean(values) ** 2, 0) + 4 for values in (first, second)]  # flat blocks tell nothing
    correlation = (mean(first * second) - mean(first) * mean(second)) / np.sqrt(spread[0] * spread[1])
    blocks = cv2.resize(correlation, (BLOCKS, BLOCKS), interpolation=cv2.INTER_AREA) >= AGREES
    _, labels, stats, _ = cv2.connectedComponentsWithStats(blocks.astype(np.uint8), connectivity=4)
    return (labels == 1 + int(stats[1:, cv2.CC_STAT_AREA].argmax())) if len(stats) > 1 else blocks
