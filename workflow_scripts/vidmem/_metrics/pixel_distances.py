"""Euclidean distances in pixels from some images to their nearest training images, in one pass over the training set."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import Any, NamedTuple

import numpy as np
from PIL import Image

from ..errors import VidmemError
from .pixel_scales import ScaleProbe

VALUES_PER_BLOCK = 2**23
"""Most pixel values of each side that are multiplied at once; 64 MiB as float64."""
IMAGES_PER_BLOCK = 2048
"""Most images of each side that are multiplied at once. It bounds the matrix of distances between tiny images."""
MAX_CHANNELS = 4

Excluded = Callable[[slice, slice], np.ndarray]
"""Says which pairs of some samples and some training images are no neighbours, by their positions; bool [n, m]."""


class Neighbours(NamedTuple):
    """The nearest training images of some samples.

    Attributes:
        distances: float64 [N, k], ascending; infinite where there are fewer than k training images.
        hashes: of the pixels of the nearest one, uint64 [N]. Identical training images have the same.
    """

    distances: np.ndarray
    hashes: np.ndarray


def as_samples(samples: Any, training: Iterable[Any]) -> np.ndarray:
    """A user's samples as numbers [N, ...]. Raises VidmemError if they are no batch of images with finite values."""
    samples = _as_numbers(samples, "samples")
    if samples.ndim < 2 or not samples.size:
        raise VidmemError("at least one image, in an array [N, ...]", f"the shape {samples.shape}", "samples")
    if (samples.ndim == 3 and samples.shape[2] <= MAX_CHANNELS) or getattr(training, "shape", ())[1:] == samples.shape:
        raise VidmemError("several images, [N, ...]", f"one of the shape {samples.shape}", "samples", "put it into a list")
    return samples


def find_neighbours(
    samples: np.ndarray,
    training: Iterable[Any],
    k: int,
    excluded: Excluded | None = None,
    leave_one_out: bool = False,
    probe: ScaleProbe | None = None,
) -> Neighbours:
    """The k nearest training images of each sample. Their distances are exact for 8-bit images.

    Args:
        samples: numbers [N, ...].
        training: images of the shape and scale of a sample, or batches of them. It is read once, a block at a time.
        leave_one_out: whether the first training image that equals a sample is that sample itself, and no neighbour.
        probe: sees the training images.

    Raises:
        VidmemError: images of several shapes or types, values that are not finite, or nothing to leave out for a sample.

    >>> find_neighbours(np.array([[0, 0]]), [[6, 8], [3, 4]], 3).distances.tolist()
    [[5.0, 10.0, inf]]
    """
    block_size = int(np.clip(VALUES_PER_BLOCK // samples[0].size, 1, IMAGES_PER_BLOCK))
    # Sums of floats are rounded, so that two equal images would differ. Those of 8-bit values are exact.
    rounding = 0.0 if samples.itemsize == 1 else samples[0].size * float(np.finfo(np.float64).eps)
    nearest = np.full((len(samples), k), np.inf)
    hashes = np.zeros(len(samples), np.uint64)
    awaits_itself = np.full(len(samples), leave_one_out)
    images = _images_like(samples[0], training, probe)
    n_read = 0
    while block := list(islice(images, block_size)):
        references = np.stack(block, dtype=np.float64)
        block_hashes = np.array([*map(_hash_of, block)], np.uint64)
        for first in range(0, len(samples), block_size):
            rows = slice(first, first + block_size)
            squared = _squared_distances(samples[rows].astype(np.float64), references, rounding)
            if excluded:
                squared[excluded(rows, slice(n_read, n_read + len(block)))] = np.inf
            _leave_out(squared, awaits_itself[rows])
            is_nearer = squared.min(axis=1) < nearest[rows].min(axis=1)
            hashes[rows][is_nearer] = block_hashes[squared[is_nearer].argmin(axis=1)]
            nearest[rows] = np.partition(np.hstack([nearest[rows], squared]), k - 1)[:, :k]
        n_read += len(block)
    if n_read and awaits_itself.any():
        where = f"sample {awaits_itself.argmax()}"
        raise VidmemError("an image of the training set", "another", where, "held-out images need no leave_one_out")
    return Neighbours(np.sqrt(np.sort(nearest)), hashes)


def _leave_out(squared: np.ndarray, awaits_itself: np.ndarray) -> None:
    """Drop the first distance of 0 of each sample that has not yet met itself. Both arrays are changed."""
    rows = np.flatnonzero(awaits_itself)
    rows = rows[squared[rows].min(axis=1) == 0]
    squared[rows, squared[rows].argmin(axis=1)] = np.inf
    awaits_itself[rows] = False


def _hash_of(image: np.ndarray) -> int:
    return int.from_bytes(hashlib.sha256(image.tobytes()).digest()[:8])


def _squared_distances(samples: np.ndarray, references: np.ndarray, rounding: float) -> np.ndarray:
    """A result below the share `rounding` of the squared norms is 0."""
    samples = samples.reshape(len(samples), -1)
    references = references.reshape(len(references), -1)
    norms = np.einsum("ij,ij->i", samples, samples)[:, None] + np.einsum("ij,ij->i", references, references)
    squared = norms - 2 * (samples @ references.T)
    squared[squared < rounding * norms] = 0
    return squared


def _images_like(sample: np.ndarray, training: Iterable[Any], probe: ScaleProbe | None) -> Iterator[np.ndarray]:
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
        for image in map(np.array, batch):
            if probe:
                probe.see(image)
            yield image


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
    if values.dtype.kind == "f" and not np.isfinite([values.min(initial=0), values.max(initial=0)]).all():
        raise VidmemError("finite pixel values", "NaN or infinity", where)
    return values
