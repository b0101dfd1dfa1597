"""Whether a handful of numbered images are clearly frames.

So few photographs often pass the test of continuity by chance, or because they were sorted by pose. Frames that are read as
images only lose their motion, while photographs that are read as a video lose their names and count as one item.
So a handful needs two further signs of a video: a scene behind the subject, and steps that small movements explain.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise

import cv2
import numpy as np

from ...datasets.items.guesses import spread

SIDE = 64
"""Side of the thumbnails that are compared, in pixels."""
BACKDROP_LEVELS = 8
"""Largest difference from the colour of a plain backdrop, in grey levels."""
BACKDROP_OF_EDGE = 0.75
"""Fraction of an image's edge that a plain backdrop covers at least. The subject may touch the rest."""
REACH = 3
"""Farthest movement of a patch from one frame to the next, in pixels of a thumbnail."""
PATCH = 5
"""Side of a patch, in pixels of a thumbnail."""
MOST_UNEXPLAINED_LEVELS = 40
"""Mean difference in grey levels within which 99 % of the patches of a frame are found again in the next one."""
STEPS = 3
"""Pairs of neighbours that are compared."""


def are_clearly_frames(images: Sequence[np.ndarray]) -> bool:
    """Whether at least two images, uint8 [H, W, 3] each, show a scene that changes by small movements."""
    thumbnails = [cv2.resize(image, (SIDE, SIDE), interpolation=cv2.INTER_AREA).astype(np.float32) for image in images]
    if np.median([_plain_part_of_edge(thumbnail) for thumbnail in thumbnails]) >= BACKDROP_OF_EDGE:
        return False  # any two poses on one backdrop agree in most pixels
    steps = spread([*pairwise(thumbnails)], STEPS)
    return bool(np.median([_unexplained_change(*step) for step in steps]) <= MOST_UNEXPLAINED_LEVELS)


def _plain_part_of_edge(thumbnail: np.ndarray) -> float:
    """Fraction of the outermost pixels that have one colour."""
    edge = np.concatenate([thumbnail[0], thumbnail[-1], thumbnail[:, 0], thumbnail[:, -1]])
    differences = abs(edge - np.median(edge, axis=0)).max(axis=1)
    return float(np.mean(differences <= BACKDROP_LEVELS))


def _unexplained_change(first: np.ndarray, second: np.ndarray) -> float:
    """Grey levels within which block matching finds 99 % of the patches of each thumbnail in the other one."""
    return float(np.percentile(np.maximum(_best_matches(first, second), _best_matches(second, first)), 99))


def _best_matches(thumbnail: np.ndarray, other: np.ndarray) -> np.ndarray:
    """Mean difference of each patch from the most similar one within REACH. Patches at the edge may have left the view."""
    padded = np.pad(other, ((REACH, REACH), (REACH, REACH), (0, 0)), "edge")
    shifted = (padded[top : top + SIDE, left : left + SIDE] for top, left in np.ndindex(2 * REACH + 1, 2 * REACH + 1))
    mean_of_channels = np.full((1, 3), 1 / 3, np.float32)
    differences = [cv2.blur(cv2.transform(cv2.absdiff(thumbnail, one), mean_of_channels), (PATCH, PATCH)) for one in shifted]
    return np.min(differences, axis=0)[REACH:-REACH, REACH:-REACH]
