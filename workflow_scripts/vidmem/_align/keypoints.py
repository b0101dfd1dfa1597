"""Keypoints."""

from __future__ import annotations

from typing import Any, NamedTuple

import cv2
import numpy as np

MIN_INLIERS = 12
"""Keypoints that must fit one affine map before two frames count as registered."""
LOWE_RATIO = 0.8
"""Two keypoints match if the second nearest one is so much farther away (Lowe, IJCV 60, 2004)."""


class Keypoints(NamedTuple):
    """Positions float32 [n, 2] in a frame, and their SIFT descriptors float32 [n, 128]."""

    positions: np.ndarray
    descriptors: np.ndarray

    @classmethod
    def of(cls, grey: np.ndarray, count: int, contrast: float) -> Keypoints:
        """The `count` strongest keypoints of grey levels uint8 [h, w], with at least this contrast; see cv2.SIFT."""
        found, described = cv2.SIFT.create(count, contrastThreshold=contrast).detectAndCompute(grey, None)
        positions = np.array([point.pt for point in found], np.float32).reshape(-1, 2)
        return cls(positions, described if len(found) else np.zeros((0, 128), np.float32))


def register(first: Keypoints, second: Keypoints, ratio: float, tolerance: float, mutual: bool) -> tuple[Any, np.ndarray]:
    """Find the affine map from one frame to another, by matching keypoints and RANSAC.

    Args:
        ratio: see LOWE_RATIO.
        tolerance: pixels by which an inlier may miss its keypoint in the second frame.
        mutual: whether a position counts once, and must match both ways.

    Returns:
        The map, float [2, 3], or None if fewer than four keypoints match; and its inliers in the second frame, float [n, 2].
    """
    if len(first.positions) < 4 or len(second.positions) < 2:
        return None, second.positions[:0]
    squares = [np.square(side.descriptors).sum(axis=1) for side in (first, second)]
    apart = -2 * first.descriptors @ second.descriptors.T
    apart += squares[0][:, None] + squares[1]  # squared distances; only two of each row need their root
    rows, nearest = np.arange(len(apart)), apart.argmin(axis=1)
    best, apart[rows, nearest] = apart[rows, nearest], np.inf
    kept = np.flatnonzero(np.sqrt(best.clip(0)) < ratio * np.sqrt(apart.min(axis=1).clip(0)))
    if mutual:
        apart[rows, nearest] = best
        kept = kept[apart[:, nearest[kept]].clip(0).argmin(axis=0) == kept]
        kept = kept[np.unique(first.positions[kept].round(), axis=0, return_index=True)[1]]
    if len(goals := second.positions[nearest[kept]]) < 4:
        return None, goals[:0]
    warp, fits = cv2.estimateAffine2D(first.positions[kept], goals, ransacReprojThreshold=tolerance)
    return (warp, goals[fits[:, 0] > 0]) if warp is not None and np.isfinite(warp).all() else (None, goals[:0])
