"""Whether the neighbouring values of an array resemble each other, as pixels do and weights or embeddings do not."""

from __future__ import annotations

import numpy as np

from .containers.stored import copied

SMOOTH = 0.8
"""Along a smooth axis, neighbours differ by less than this share of what any two values do. Photographs have about 0.3."""
LINES = 256
"""About so many lines along an axis are looked at."""
LINE_LENGTH = 4096
LEADING_LENGTH = 32
"""Most values of a line, and of one along the first of three or more axes, whose values lie far apart in the file."""


def numbers(view: np.ndarray) -> np.ndarray:
    """A small part of a stored array as float64, with 0 for what is not finite."""
    return np.nan_to_num(copied(view).astype(np.float64), posinf=0, neginf=0).clip(-1e30, 1e30)


def lines_along(array: np.ndarray, axis: int) -> np.ndarray:
    """Evenly spread lines along an axis of a stored array, as float64 [lines, length]."""
    axis %= array.ndim
    n_others = sum(size > 1 for other, size in enumerate(array.shape) if other != axis)
    places = min(32, round(LINES ** (1 / max(1, n_others))))
    steps = [-(-size // places) for size in array.shape]
    index = [slice(step // 2, None, step) for step in steps]
    length = min(array.shape[axis], LEADING_LENGTH if axis == 0 and array.ndim > 2 else LINE_LENGTH)
    start = (array.shape[axis] - length) // 2
    index[axis] = slice(start, start + length)
    return np.moveaxis(numbers(array[tuple(index)]), axis, -1).reshape(-1, length)


def difference(lines: np.ndarray, distance: int = 1) -> float:
    """Mean absolute difference of the values that lie so far apart along the last axis."""
    return float(np.abs(lines[..., distance:] - lines[..., :-distance]).mean())


def any_difference(lines: np.ndarray) -> float:
    """Mean absolute difference of any two values of a line, along the last axis (Gini's mean difference)."""
    length = lines.shape[-1]
    ranks = 2 * np.arange(length) - length + 1
    ordered = np.sort(lines)
    return float(((ordered - ordered[..., :1]) * ranks).mean() * 2 / (length - 1))


def is_smooth(array: np.ndarray, *axes: int) -> bool:
    """Whether neighbours resemble each other along all these axes. A constant axis is not smooth."""
    along = (lines_along(array, axis) for axis in axes)
    return all(lines.shape[1] > 1 and difference(lines) < SMOOTH * any_difference(lines) for lines in along)


def correlation(one: np.ndarray, other: np.ndarray) -> float:
    """Pearson's correlation of two arrays of one shape; 1 if either is constant, which contradicts nothing."""
    scale = one.std() * other.std()
    return float(((one - one.mean()) * (other - other.mean())).mean() / scale) if scale else 1.0


def share_edges(planes: np.ndarray) -> bool:
    """Whether the first three planes of [C, H, W] have their edges at the same places, as the colours of an image do."""
    step = -(-max(planes.shape[1:]) // 256)
    edges = np.diff(numbers(planes[:3, ::step, ::step]))
    pairs = [(edges[first], edges[first - 1]) for first in range(3)]
    signed = np.median([abs(correlation(*pair)) for pair in pairs])
    return bool(signed > 0.4 or np.median([correlation(*np.abs(pair)) for pair in pairs]) > 0.6)
