"""The optical flow of a first pass: DIS with a quarter of the patches, and without its variational refinement."""

from __future__ import annotations

from itertools import pairwise

import cv2
import numpy as np

SIDE = 128
"""Side in pixels at which flow is estimated. The full estimator ends at this scale, too."""
PATCH_STRIDE = 6
DESCENT_STEPS = 8
"""These two gave the fields closest to the full estimator's on UCF-101, among the settings that cost a seventh of it."""


def fast_flows(frames: np.ndarray, grid: int) -> np.ndarray:
    """What clip_flows gives, roughly: uint8 [T, H, W, 3] to float16 [T - 1, 2, grid, grid], in grid pixels per frame step."""
    engine = cv2.DISOpticalFlow.create(cv2.DISOPTICAL_FLOW_PRESET_MEDIUM)
    engine.setFinestScale(0)
    engine.setPatchStride(PATCH_STRIDE)
    engine.setGradientDescentIterations(DESCENT_STEPS)
    engine.setVariationalRefinementIterations(0)
    greys = (
        cv2.resize(cv2.cvtColor(frame, cv2.COLOR_RGB2GRAY), (SIDE, SIDE), interpolation=cv2.INTER_AREA) for frame in frames
    )
    flows = np.zeros((len(frames) - 1, 2, grid, grid), np.float32)
    for flow, (grey, following) in zip(flows, pairwise(greys)):
        if not np.array_equal(grey, following):  # a video with a low frame rate repeats its frames
            planes = cv2.split(engine.calc(grey, following, None))
            flow[:] = [cv2.resize(plane, (grid, grid), interpolation=cv2.INTER_AREA) for plane in planes]
    return (flows * (grid / SIDE)).astype(np.float16)
