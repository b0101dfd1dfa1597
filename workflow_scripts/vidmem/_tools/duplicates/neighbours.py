"""Which nearest neighbours of a real item are compared with it, and which show its scene by their score alone.

The margins were chosen on five classes of ciFAIR, and on the fourth to seventh class of UCF-101.
"""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

MIN_SCORE, MIN_IMAGE_SCORE = 0.35, 0.5
"""GSSCD from which a pair is tested. The keyframes of two videos may be half a second apart, so they need less."""
NEAREST, MAX_SHORTFALL = 2, 0.1
"""So many neighbours may score so much less, if they stand out. A picture on a blurred filling scores 0.3."""
BACKGROUND_RANK, MAX_BACKGROUND = 64, 0.5
"""The neighbour whose score stands for unrelated items: tiny or blurred ones all score high. Above 0.5 it is related itself."""
SCENE_MARGIN, NEAREST_VIDEO_MARGIN = 0.2, 0.12
"""By how much a neighbour stands out from that score. Weak links to more than the nearest would join all scenes."""


class Neighbour(NamedTuple):
    """A clip id with its GSSCD, whether that score alone makes it the same scene, and whether it may share footage."""

    name: str
    score: float
    is_scene: bool
    may_share: bool


Neighbours = list[Neighbour]
"""The best first."""


def worth_a_test(names: np.ndarray, scores: np.ndarray, is_video: bool, least: float = 0.0) -> Neighbours:
    """Choose among the nearest other items, str [n] and float [n], the best first. `least` replaces the usual limit."""
    limit = least or (MIN_SCORE if is_video else MIN_IMAGE_SCORE)
    background = min(MAX_BACKGROUND, float(np.nan_to_num(scores[BACKGROUND_RANK - 1 :]).max(initial=0.0)))
    margin = NEAREST_VIDEO_MARGIN if is_video else SCENE_MARGIN
    is_nearest = (np.arange(len(scores)) < NEAREST) & (scores >= max(limit - MAX_SHORTFALL, background + margin))
    is_scene = (scores >= max(limit, background + SCENE_MARGIN)) | (is_nearest & is_video)
    chosen = is_nearest | (scores >= limit)
    may_share = (scores >= limit) | (np.arange(len(scores)) == 0)
    return [*map(Neighbour, *(values[chosen].tolist() for values in (names, scores, is_scene, may_share)))]
