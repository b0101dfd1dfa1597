"""Whether two reads of an item show the same seconds and the same region, under any flip, noise or colour jitter."""

from __future__ import annotations

import math
from itertools import combinations_with_replacement, product
from pathlib import Path
from typing import NamedTuple

import numpy as np

from .._inputs.datasets.arrays.layout import SIDE, layout_of

THUMBNAIL = 32
"""Pixels of a side. A shift by less than one of them goes unnoticed."""
MOST_FRAMES = 16
ALIKE = 0.5
"""Least correlation of two reads. It is low, because strong noise must pass; the test of shifts is the sharp one."""
NEAR_BEST = 0.03
"""A flip is tried if it correlates at most this much less than the best one."""
REACH = 2
"""Pixels of a thumbnail by which it is shifted in each direction."""
ROUNDING = 1e-3
"""Correlations that differ by less are equal."""
CHANCE = 4
"""Standard errors by which a shifted read may correlate better, as noise or stripes let it."""
COHERENT = 0.1
"""Changes between frames are motion, and no noise, if those of neighbouring pixels correlate above this."""
STILL = 1e-4
"""Mean square of changes up to which nothing moves, as a share of the variance of a frame."""
SAME_MOTION = 0.5
"""Least agreement of the motion of two reads, -1 to 1."""
LUMA = np.array([0.299, 0.587, 0.114], np.float32)


class View(NamedTuple):
    """A small form of an item.

    Attributes:
        n_frames: of the whole item.
        greys: float32 [2, T, side, side], each frame with mean 0. The first is the luma, which bears a change of saturation,
            and the second the lightness, which bears one of hue.
        changes: float32 [2, T, side, side], by how much each of these frames differs from the video's mean.
    """

    n_frames: int
    greys: np.ndarray
    changes: np.ndarray


def view_of(file: Path) -> View | None:
    """The view of a stored array that has one item; None for any other file."""
    if file.suffix != ".npy":
        return None
    array = np.load(file, mmap_mode="r")
    if (layout := layout_of(array.shape, array.dtype)) is None:
        return None
    n_frames = layout.size("T")
    side = THUMBNAIL if min(layout.size("H"), layout.size("W")) >= THUMBNAIL else SIDE
    first_half = np.linspace(0, (n_frames - 1) // 2, MOST_FRAMES // 2).astype(int)
    numbers = np.union1d(first_half, n_frames - 1 - first_half)  # the same frames if the video is reversed
    frames = np.stack([_shrunk(layout.frame(array, 0, number)[..., :3], side) for number in numbers])
    frames = np.broadcast_to(frames, (*frames.shape[:3], 3))
    greys = np.stack([frames @ LUMA, (frames.max(axis=-1) + frames.min(axis=-1)) / 2])
    greys -= greys.mean(axis=(2, 3), keepdims=True)
    return View(n_frames, greys, _changes(greys, frames.mean(axis=0)))


def _changes(greys: np.ndarray, mean: np.ndarray) -> np.ndarray:
    """What is left of grey frames beyond a recolouring of the mean frame [side, side, 3]. Jitter may differ by frame."""
    if greys.shape[1] == 1:
        return np.zeros_like(greys)
    colours = ((mean - mean.mean()) / (mean.std() or 1)).reshape(-1, 3).T
    products = [one * other for one, other in combinations_with_replacement(colours, 2)]
    terms = np.stack([np.ones_like(colours[0]), *colours, *products, colours.max(axis=0), colours.min(axis=0)], axis=1)
    variances = greys.var(axis=(2, 3), keepdims=True)
    # A black frame of a fade has only noise, which must not grow to full contrast.
    pixels = (greys / np.sqrt(np.maximum(variances, variances.mean() / 10) + 1e-12)).reshape(-1, len(terms)).T
    rest = (pixels - terms @ np.linalg.lstsq(terms, pixels, rcond=1e-4)[0]).T.reshape(greys.shape)
    return rest - rest.mean(axis=1, keepdims=True)


def _shrunk(frame: np.ndarray, side: int) -> np.ndarray:
    """The means of side x side blocks. No two blocks share a pixel, so noise stays independent between them."""
    small = np.nan_to_num(frame.astype(np.float32), posinf=0, neginf=0)
    for _ in range(2):
        edges = np.linspace(0, len(small), side + 1).round().astype(int)
        small = (np.add.reduceat(small, edges[:-1]) / np.diff(edges)[:, None, None]).swapaxes(0, 1)
    return small.astype(np.float32)


def likeness(one: View, other: View) -> float:
    """The correlation of two views under the flip that suits them best; -1 if their sizes differ."""
    return max(_by_flip(one, other).values(), default=-1)


def is_same_view(one: View, other: View) -> bool:
    """Whether two views show the same region at the same seconds. A blank one shows nothing that could be missed."""
    scores = _by_flip(one, other)
    return not np.ptp(one.greys, axis=(2, 3)).any() or any(
        _is_aligned(np.flip(one.greys[kind], axes), other.greys[kind])
        and _moves_alike(np.flip(one.changes[kind], axes), other.changes[kind])
        for (kind, axes), score in scores.items()
        if score >= max(scores.values()) - NEAR_BEST
    )


def _by_flip(one: View, other: View) -> dict[tuple[int, tuple[int, ...]], float]:
    """Each kind of grey, and the flipped axes of [T, side, side] -> the correlation of two views; {} if their sizes differ."""
    if one.n_frames != other.n_frames or one.greys.shape != other.greys.shape:
        return {}
    flips: list[tuple[int, ...]] = [(), (1,), (2,), (1, 2)]
    if one.n_frames > 1:
        flips += [(0, *axes) for axes in flips]
    ways = product(range(len(one.greys)), flips)
    return {(kind, axes): _correlation(np.flip(one.greys[kind], axes), other.greys[kind]) for kind, axes in ways}


def _correlation(first: np.ndarray, second: np.ndarray) -> float:
    norm = float(np.linalg.norm(first)) * float(np.linalg.norm(second))
    return float(np.vdot(first, second)) / norm if norm else 0.0


def _is_aligned(first: np.ndarray, second: np.ndarray) -> bool:
    """Whether two stacks of frames are alike, and no small shift makes them more so. Noise lowers all shifts alike."""
    without_noise = _coherence(first, second) / max(_coherence(first, first), _coherence(second, second), 1e-12)
    if max(_correlation(first, second), without_noise) < ALIKE:
        return False
    inner = first[:, REACH:-REACH, REACH:-REACH]
    side = inner.shape[1]
    corners = np.ndindex(2 * REACH + 1, 2 * REACH + 1)
    scores = {(top, left): _correlation(inner, second[:, top : top + side, left : left + side]) for top, left in corners}
    best = max(scores.values())
    return best - scores[REACH, REACH] <= CHANCE * (1 - best) / math.sqrt(inner.size) + ROUNDING


def _moves_alike(one: np.ndarray, other: np.ndarray) -> bool:
    """Whether two stacks of changes agree. Before a fixed camera, nothing else tells two windows apart."""
    own = _coherence(one, one) + _coherence(other, other)
    if own <= COHERENT * float(np.vdot(one, one) + np.vdot(other, other)) + STILL * one.size:
        return True
    return 2 * _coherence(one, other) >= SAME_MOTION * own


def _coherence(one: np.ndarray, other: np.ndarray) -> float:
    """The product of two stacks, with each pixel of one against its neighbours in the other. Noise adds nothing to it."""
    beside = np.vdot(one[:, :, 1:], other[:, :, :-1]) + np.vdot(one[:, :, :-1], other[:, :, 1:])
    below = np.vdot(one[:, 1:], other[:, :-1]) + np.vdot(one[:, :-1], other[:, 1:])
    return float(beside + below) / 4
