"""SIFT keypoints, and the affine map that they give between two frames."""

from __future__ import annotations

from typing import Any, NamedTuple

import cv2
import numpy as np

from ..._base.cache import Entry, array_hash

MAX_KEYPOINTS = 600
"""Strongest keypoints that are kept of a frame. The time to match two frames grows with the square of this number."""
MIN_KEYPOINT_CONTRAST = 0.02
"""The `contrastThreshold` of cv2.SIFT. It is half of the default, so fainter detail has keypoints, too."""
LOWE_RATIO = 0.8
"""Two keypoints match if their distance is below this fraction of that to the second nearest (Lowe, IJCV 60, 2004)."""
MIN_AFFINE_MATCHES = 4
"""Matches from which an affine map is fitted. Any three points fit one exactly."""
MIN_INLIERS = 12
"""Keypoints that must fit one affine map before two frames count as registered."""
SIFT_LENGTH = 128
"""Numbers in a SIFT descriptor: 4 x 4 cells with 8 directions each."""


class Keypoints(NamedTuple):
    """Positions float32 [n, 2] in a frame, and their SIFT descriptors float32 [n, 128]."""

    positions: np.ndarray
    descriptors: np.ndarray

    @classmethod
    def of(cls, grey: np.ndarray, count: int, contrast: float) -> Keypoints:
        """The `count` strongest keypoints of grey levels uint8 [h, w], with at least this contrast; see cv2.SIFT."""
        points, descriptors = cv2.SIFT.create(count, contrastThreshold=contrast).detectAndCompute(grey, None)
        if not len(points):
            descriptors = np.zeros((0, SIFT_LENGTH), np.float32)
        positions = np.array([point.pt for point in points], np.float32).reshape(-1, 2)
        return cls(positions, descriptors)

    def mirrored(self) -> Keypoints:
        """The same positions, with the descriptors that they would have in the mirror image."""
        # In a mirror the 4 x 4 cells of a descriptor change sides, and its 8 directions turn the other way.
        cells = self.descriptors.reshape(-1, 4, 4, 8)[:, ::-1, :, -np.arange(8)]
        return Keypoints(self.positions, cells.reshape(-1, SIFT_LENGTH))


def root_sift(grey: np.ndarray) -> Keypoints:
    """Keypoints of a frame uint8 [h, w] with RootSIFT descriptors. They are cached: a training frame is in many pairs."""

    def detect() -> tuple[np.ndarray, np.ndarray]:
        keypoints = Keypoints.of(grey, MAX_KEYPOINTS, MIN_KEYPOINT_CONTRAST)
        return keypoints.positions, keypoints.descriptors.astype(np.uint8)  # they are whole numbers

    positions, descriptors = Entry(array_hash(grey), "keypoints", are_frames=True, raw=True).get(detect)
    descriptors = descriptors.astype(np.float32)
    sums = np.maximum(descriptors.sum(axis=1, keepdims=True), 1)
    return Keypoints(positions, np.sqrt(descriptors / sums))


def register(first: Keypoints, second: Keypoints, ratio: float, tolerance: float, mutual: bool) -> tuple[Any, np.ndarray]:
    """Find the affine map from one frame to another, by matching keypoints and RANSAC.

    Args:
        ratio: see LOWE_RATIO.
        tolerance: pixels by which an inlier may miss its keypoint in the second frame.
        mutual: whether a position counts once, and must match both ways.

    Returns:
        The map, float [2, 3], or None if fewer than four keypoints match; and its inliers in the second frame, float [n, 2].
    """
    no_inliers = second.positions[:0]
    if len(first.positions) < MIN_AFFINE_MATCHES or len(second.positions) < 2:
        return None, no_inliers
    in_first, in_second = _matching_positions(first, second, ratio, mutual)
    if len(in_first) < MIN_AFFINE_MATCHES:
        return None, no_inliers
    warp, is_inlier = cv2.estimateAffine2D(in_first, in_second, ransacReprojThreshold=tolerance)
    if warp is None or not np.isfinite(warp).all():
        return None, no_inliers
    return warp, in_second[is_inlier[:, 0] > 0]


def _matching_positions(first: Keypoints, second: Keypoints, ratio: float, mutual: bool) -> tuple[np.ndarray, np.ndarray]:
    """Positions of the keypoints that pass the ratio test, in the first and in the second frame, float32 [n, 2] each."""
    squared_distances = -2 * first.descriptors @ second.descriptors.T
    squared_distances += np.square(first.descriptors).sum(axis=1)[:, None] + np.square(second.descriptors).sum(axis=1)
    rows = np.arange(len(squared_distances))
    nearest = squared_distances.argmin(axis=1)
    smallest = squared_distances[rows, nearest]
    squared_distances[rows, nearest] = np.inf
    second_smallest = squared_distances.min(axis=1)
    kept = np.flatnonzero(np.sqrt(smallest.clip(0)) < ratio * np.sqrt(second_smallest.clip(0)))
    if mutual:
        squared_distances[rows, nearest] = smallest
        nearest_in_first = squared_distances[:, nearest[kept]].clip(0).argmin(axis=0)
        kept = kept[nearest_in_first == kept]
        _, distinct = np.unique(first.positions[kept].round(), axis=0, return_index=True)
        kept = kept[distinct]
    return first.positions[kept], second.positions[nearest[kept]]
