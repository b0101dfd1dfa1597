"""The optical flow of a first pass: DIS with a quarter of the patches, and without its variational refinement."""

from __future__ import annotations

from itertools import pairwise

import cv2
import numpy as np

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.borders import without_borders
from ..._metrics.background import GRID
from ..._video_paper.method.flow_measures import FlowFeatures, flow_features

SIDE = 128
"""Side in pixels at which flow is estimated. The full estimator ends at this scale, too."""
PATCH_STRIDE = 6
DESCENT_STEPS = 8
"""These two gave the fields closest to the full estimator's on UCF-101, among the settings that cost a seventh of it."""
MEASURED_GRID = 32
"""Cells per side on which the natural motion filter measures this flow. Its patches resolve no more."""


def small_grey(recording: Recording, frame: np.ndarray) -> np.ndarray:
    """A frame of a recording as fast_flows takes it: uint8 [h, w, 3] to [SIDE, SIDE]."""
    grey = cv2.cvtColor(np.ascontiguousarray(frame), cv2.COLOR_RGB2GRAY)
    return cv2.resize(recording.fitted(grey), (SIDE, SIDE), interpolation=cv2.INTER_AREA)


def fast_flows(greys: np.ndarray, size: tuple[int, int], grid: int) -> tuple[np.ndarray, FlowFeatures]:
    """The pooled flows between some frames, float16 [T - 1, 2, GRID, GRID], and their measures.

    Args:
        greys: uint8 [T, SIDE, SIDE].
        size: height and width of the frames that they stand for.
        grid: the flows count in pixels of a grid with this side, per frame step.
    """
    engine = cv2.DISOpticalFlow.create(cv2.DISOPTICAL_FLOW_PRESET_MEDIUM)
    engine.setFinestScale(0)
    engine.setPatchStride(PATCH_STRIDE)
    engine.setGradientDescentIterations(DESCENT_STEPS)
    engine.setVariationalRefinementIterations(0)
    measured = np.zeros((len(greys) - 1, 2, MEASURED_GRID, MEASURED_GRID), np.float32)
    pooled = np.zeros((len(greys) - 1, 2, GRID, GRID), np.float32)
    for pair, (grey, following) in enumerate(pairwise(greys)):
        if not np.array_equal(grey, following):  # a video with a low frame rate repeats its frames
            flow = cv2.resize(engine.calc(grey, following, None), measured.shape[2:], interpolation=cv2.INTER_AREA)
            measured[pair] = flow.transpose(2, 0, 1)
            pooled[pair] = cv2.resize(flow, (GRID, GRID), interpolation=cv2.INTER_AREA).transpose(2, 0, 1)
    picture = without_borders(greys[:, ::2, ::2, None].repeat(3, axis=3))
    measures = flow_features(measured * (MEASURED_GRID / SIDE), size=size, picture=picture)
    return (pooled * (grid / SIDE)).astype(np.float16), measures
