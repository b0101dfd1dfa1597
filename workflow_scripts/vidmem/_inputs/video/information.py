"""How much a picture shows: the entropy of its grey levels, and whether it is of one colour or noise."""

from __future__ import annotations

from itertools import accumulate

import cv2
import numpy as np

from ..._base.reasons import Code, Reason

SHADES, SPECKS = 24, 1e-4
"""A frame is of one colour if hardly any pixel (SPECKS) differs from the others by more than SHADES in any channel."""
RELATED = 0.05
"""Least correlation of neighbouring pixels in a picture. Noise has 0. Real frames of 32 pixels have 0.09 to 0.99."""
LUMA = np.array([0.299, 0.587, 0.114], np.float32)


def grey_levels(frames: np.ndarray) -> np.ndarray:
    """Brightness of frames uint8 [T, H, W, 3], float32 [T, H, W], 0..255."""
    grey = np.empty(frames.shape[:-1], np.float32)
    for frame, levels in zip(frames, grey):  # one frame stays in the processor's cache, which is six times as fast
        levels[:] = frame.astype(np.float32) @ LUMA
    return grey


def why_empty(frames: np.ndarray) -> str:
    """Why a generated clip can replay nothing: each of its frames is of one colour, or noise. '' if some frame shows more.

    Args:
        frames: uint8 [T, H, W, 3].

    >>> why_empty(np.ones((2, 8, 8, 3), np.uint8))
    'every frame is of one colour, as a safety checker, numbers that overflow or pixels of 0 to 1 leave it'
    >>> why_empty(np.random.default_rng(0).integers(0, 256, (1, 64, 64, 3), np.uint8))
    'every frame is noise, as too few steps or another scheduler leave it'
    """
    # Frame by frame, because the first one nearly always decides.
    apart = accumulate(map(_pixels_apart, frames))
    if all(count / frames[..., 0].size < SPECKS for count in apart):
        causes = "a safety checker, numbers that overflow or pixels of 0 to 1"
        return Reason(Code.BLANK, f"every frame is of one colour, as {causes} leave it")
    if all(neighbour_correlation(grey_levels(frame[None])[0]) < RELATED for frame in frames):
        return Reason((Code.BLANK, Code.NOISE), "every frame is noise, as too few steps or another scheduler leave it")
    return ""


def _pixels_apart(frame: np.ndarray) -> int:
    """The pixels of a frame uint8 [H, W, 3] that differ from its median by more than SHADES in some channel."""
    channels = np.ascontiguousarray(frame.reshape(-1, frame.shape[-1]).T)
    count = channels.shape[1]
    middle = np.sort(channels, kind="stable")[:, (count - 1) // 2 : count // 2 + 1]  # bytes sort faster than np.median selects
    return int((np.abs(channels - middle.mean(axis=1, keepdims=True, dtype=np.float32)) > SHADES).any(axis=0).sum())


def neighbour_correlation(grey: np.ndarray) -> float:
    """Correlation of the brightness of neighbouring pixels, from 0 for noise to 1.

    Args:
        grey: float [H, W], at least two pixels wide and high.
    """
    steps = [float(np.square(np.diff(grey, axis=axis)).mean()) for axis in (0, 1)]
    return 1 - sum(steps) / 4 / max(float(grey.var()), 1e-9)


def frame_information(frames: np.ndarray) -> float:
    """Entropy of the grey levels of a frame, averaged over the frames.

    Nearly black or flat frames resemble each other in any descriptor. This number lets an audit leave them out.

    Args:
        frames: uint8 [T, H, W, 3].

    Returns:
        Bits per pixel, from 0 (a single grey level) to 6 (all 64 bins of grey levels are equally frequent).

    >>> frame_information(np.zeros((2, 8, 8, 3), np.uint8))
    0.0
    """
    entropies = []
    for frame in grey_levels(frames):
        shares = cv2.calcHist([frame.astype(np.uint8)], [0], None, [64], [0, 256]).astype(np.float64) / frame.size
        shares = shares[shares > 0]
        entropies.append(-float((shares * np.log2(shares)).sum()))
    return abs(float(np.mean(entropies)))
