"""Euclidean distances in pixels from some images to their nearest training images, in one pass over the training set."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any

import numpy as np

from ..errors import VidmemError

VALUES_PER_BLOCK = 2**23
"""Most pixel values of each side that are multiplied at once; 64 MiB as float64."""
IMAGES_PER_BLOCK = 2048
"""Most images of each side that are multiplied at once. It bounds the matrix of distances between tiny images."""
ROUNDING_ERROR = 1e-13
"""A squared distance below this share of the squared norms is 0. Otherwise two equal images of floats would differ."""

Excluded = Callable[[slice, slice], np.ndarray]
"""Says which pairs of some samples and some training images are no neighbours, by their positions; bool [n, m]."""


def nearest_distances(samples: Any, training: Iterable[Any], k: int, excluded: Excluded | None = None) -> np.ndarray:
    """The distances from each sample to its k nearest training images. They are exact for 8-bit images.

    Args:
        samples: numbers [N, ...].
        training: images of the shape and scale of a sample, or batches of them. It is read once, a block at a time.

    Returns:
        float64 [N, k], ascending; infinite where there are fewer than k training images.

    Raises:
        VidmemError: no samples, images of several shapes or scales, or values that are not finite.

    >>> nearest_distances([[0, 0]], [[6, 8], [3, 4]], 3).tolist()
    [[5.0, 10.0, inf]]
    """
    samples = _as_numbers(samples, "samples")
    if samples.ndim < 2 or not samples.size:
        raise VidmemError("at least one image, in an array [N, ...]", f"the shape {samples.shape}", "samples")
    block_size = int(np.clip(VALUES_PER_BLOCK // samples[0].size, 1, IMAGES_PER_BLOCK))
    nearest = np.full((len(samples), k), np.inf)
    images = _images_like(samples[0], training)
    n_read = 0
    while block := list(islice(images, block_size)):
        columns = slice(n_read, n_read + len(block))
        references = np.stack(block, dtype=np.float64)
        for first in range(0, len(samples), block_size):
            rows = slice(first, first + block_size)
            squared = _squared_distances(samples[rows].astype(np.float64), references)
            if excluded:
                squared[excluded(rows, columns)] = np.inf
            nearest[rows] = np.partition(np.hstack([nearest[rows], squared]), k - 1)[:, :k]
        n_read += len(block)
    return np.sqrt(np.sort(nearest))


def _squared_distances(samples: np.ndarray, references: np.ndarray) -> np.ndarray:
    samples = samples.reshape(len(samples), -1)
    references = references.reshape(len(references), -1)
    norms = np.einsum("ij,ij->i", samples, samples)[:, None] + np.einsum("ij,ij->i", references, references)
    squared = norms - 2 * (samples @ references.T)
    squared[squared < ROUNDING_ERROR * norms] = 0
    return squared


def _images_like(sample: np.ndarray, training: Iterable[Any]) -> Iterator[np.ndarray]:
    """Yield a copy of each training image, because a loader may fill one buffer again and again."""
    for position, element in enumerate(training):
        where = f"element {position} of the training set"
        values = _as_numbers(element, where)
        batch = values[None] if values.ndim == sample.ndim else values
        if batch.shape[1:] != sample.shape:
            hint = "crop and resize the training images as the training did"
            raise VidmemError(f"images of the samples' shape, {sample.shape}", values.shape, where, hint)
        if (values.dtype.kind == "f") != (sample.dtype.kind == "f"):
            hint = "bring both sets to one scale, such as uint8 from 0 to 255"
            raise VidmemError(f"values like those of the samples, {sample.dtype}", str(values.dtype), where, hint)
        yield from map(np.array, batch)


def _as_numbers(images: Any, where: str) -> np.ndarray:
    hint = "give arrays, PIL images or tensors on the CPU, without labels; `vidmem literature` reads folders"
    try:
        values = np.asarray(images)
    except (ValueError, TypeError, RuntimeError) as error:
        raise VidmemError("images of one size", error, where, hint) from error
    if values.dtype.kind not in "uif":
        raise VidmemError("pixel values", f"{type(images).__name__} of {values.dtype}", where, hint)
    if values.dtype.kind == "f" and not np.isfinite(values).all():
        raise VidmemError("finite pixel values", "NaN or infinity", where)
    return values
