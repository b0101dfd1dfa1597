"""Euclidean distances in pixels from some images to their nearest training images, in one pass over the training set."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any

import numpy as np
from PIL import Image

from ..errors import VidmemError

VALUES_PER_BLOCK = 2**23
"""Most pixel values of each side that are multiplied at once; 64 MiB as float64."""
IMAGES_PER_BLOCK = 2048
"""Most images of each side that are multiplied at once. It bounds the matrix of distances between tiny images."""
MAX_CHANNELS = 4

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
        VidmemError: no samples, images of several shapes or types, or values that are not finite.

    >>> nearest_distances([[0, 0]], [[6, 8], [3, 4]], 3).tolist()
    [[5.0, 10.0, inf]]
    """
    samples = _as_numbers(samples, "samples")
    if samples.ndim < 2 or not samples.size:
        raise VidmemError("at least one image, in an array [N, ...]", f"the shape {samples.shape}", "samples")
    if (samples.ndim == 3 and samples.shape[2] <= MAX_CHANNELS) or getattr(training, "shape", ())[1:] == samples.shape:
        raise VidmemError("several images, [N, ...]", f"one of the shape {samples.shape}", "samples", "put it into a list")
    block_size = int(np.clip(VALUES_PER_BLOCK // samples[0].size, 1, IMAGES_PER_BLOCK))
    # Sums of floats are rounded, so that two equal images would differ. Those of 8-bit values are exact.
    rounding = 0.0 if samples.itemsize == 1 else samples[0].size * float(np.finfo(np.float64).eps)
    nearest = np.full((len(samples), k), np.inf)
    images = _images_like(samples[0], training)
    n_read = 0
    while block := list(islice(images, block_size)):
        columns = slice(n_read, n_read + len(block))
        references = np.stack(block, dtype=np.float64)
        if not n_read and samples.dtype.kind == "f" and _range_of(samples) != _range_of(references):
            ranges = f"The samples seem to range {_range_of(samples)}, but the training images {_range_of(references)}."
            warnings.warn(f"{ranges} Distances in pixels need one range.", stacklevel=4)
        for first in range(0, len(samples), block_size):
            rows = slice(first, first + block_size)
            squared = _squared_distances(samples[rows].astype(np.float64), references, rounding)
            if excluded:
                squared[excluded(rows, columns)] = np.inf
            nearest[rows] = np.partition(np.hstack([nearest[rows], squared]), k - 1)[:, :k]
        n_read += len(block)
    return np.sqrt(np.sort(nearest))


def _range_of(images: np.ndarray) -> str:
    """Which of the usual ranges some floats have. It is a guess, with room for samples that were not clipped."""
    if images.max() > 16:
        return "from 0 to 255"
    return "from -1 to 1" if images.min() < -0.25 else "from 0 to 1"


def _squared_distances(samples: np.ndarray, references: np.ndarray, rounding: float) -> np.ndarray:
    """A result below the share `rounding` of the squared norms is 0."""
    samples = samples.reshape(len(samples), -1)
    references = references.reshape(len(references), -1)
    norms = np.einsum("ij,ij->i", samples, samples)[:, None] + np.einsum("ij,ij->i", references, references)
    squared = norms - 2 * (samples @ references.T)
    squared[squared < rounding * norms] = 0
    return squared


def _images_like(sample: np.ndarray, training: Iterable[Any]) -> Iterator[np.ndarray]:
    """Yield a copy of each training image, because a loader may fill one buffer again and again."""
    for position, element in enumerate(training):
        where = f"element {position} of the training set"
        values = _as_numbers(element, where)
        batch = values[None] if values.ndim == sample.ndim else values
        if batch.shape[1:] != sample.shape:
            hint = "give the images as the training saw them, alone or in batches, and not in tuples"
            raise VidmemError(f"images of the samples' shape, {sample.shape}", values.shape, where, hint)
        if values.dtype != sample.dtype and not values.dtype.kind == sample.dtype.kind == "f":
            hint = "bring both sets to one scale, such as uint8 from 0 to 255"
            raise VidmemError(f"values like those of the samples, {sample.dtype}", str(values.dtype), where, hint)
        yield from map(np.array, batch)


def _plain(images: Any) -> Any:
    """PIL images in RGB, because NumPy would read the indices of a palette."""
    if isinstance(images, list | tuple):
        return [_plain(image) for image in images]
    return images.convert("RGB") if isinstance(images, Image.Image) and images.mode in ("P", "PA") else images


def _as_numbers(images: Any, where: str) -> np.ndarray:
    hint = "give arrays, PIL images or tensors on the CPU, without labels; `vidmem literature` reads folders"
    try:
        values = np.asarray(_plain(images))
    except (ValueError, TypeError, RuntimeError) as error:
        raise VidmemError("images of one size that NumPy can read", error, where, hint) from error
    if values.dtype.kind not in "uif":
        raise VidmemError("pixel values", f"{type(images).__name__} of {values.dtype}", where, hint)
    if values.dtype.kind == "f" and not np.isfinite(values).all():
        raise VidmemError("finite pixel values", "NaN or infinity", where)
    return values
