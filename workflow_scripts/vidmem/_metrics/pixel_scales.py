"""Whether samples and training images in arrays share one scale. Without that, their distances mean nothing."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from .._base.pixel_range import FEWEST_IMAGES, OVERSHOOT, Extent, Span, extent_of_image, extent_of_set, fits, usual_range

PROBED = 256
"""At least so many evenly spread images of each side are looked at, and at most twice as many."""
FEWEST_VALUES = 16
"""Shorter vectors are no images, and have no usual range."""
CHANCE = 0.01
"""Below this probability, the images of one side are not taken for a draw from the other."""
MOST_DRAWS = 8
"""Further images add no evidence, because a model's samples are no random draw of its training images."""
TIGHT = 0.05
"""Fraction of a range by which values may exceed it and still lie within it."""
REACH = 0.2
"""Values fill a range if they come within this fraction of both its ends."""
FAINT = 0.03
"""Samples with less than this fraction of the training images' spread would be blank on their scale."""
COPY = 0.1
"""A copy differs from its training image by less than this fraction of its own standard deviation."""
PAIRED = 8
"""So many samples are correlated with all training images. They settle what the values of few samples leave open."""
RESCALED = 0.98
"""Correlation from which a sample is a training image, but for its scale."""
NOISE = 0.8
"""Least roughness of noise; see _roughness."""


class Mismatch(NamedTuple):
    """A sentence on the two scales. Unless it is certain, the samples may also be merely pale, bright or dark."""

    text: str
    is_certain: bool


class ScaleProbe:
    """Keeps the extent and roughness of a bounded number of images, evenly spread over a stream.

    Attributes:
        correlations: of each of the first PAIRED of some samples, the highest with any image of the stream.
    """

    def __init__(self, samples: np.ndarray | Sequence[np.ndarray] = ()) -> None:
        self._paired = np.array([*map(_unit_vector, samples[:PAIRED])])
        self.correlations = np.zeros(len(self._paired))
        self.extents: list[Extent] = []
        self.roughness: list[float] = []
        self._n_seen = 0
        self._step = 1

    def see(self, image: np.ndarray) -> None:
        """Take the next image, of any shape. Bytes have only one scale, and are passed over."""
        if image.itemsize == 1 or image.size < FEWEST_VALUES:
            return
        if len(self._paired):
            self.correlations = np.maximum(self.correlations, self._paired @ _unit_vector(image))
        is_due = self._n_seen % self._step == 0
        self._n_seen += 1
        if is_due and (extent := extent_of_image(image)) and extent.least < extent.most:
            self.extents.append(extent)
            self.roughness.append(_roughness(image))
        if len(self.extents) == 2 * PROBED:
            del self.extents[1::2], self.roughness[1::2]
            self._step *= 2


def find_mismatch(samples: np.ndarray, distances: np.ndarray, training: ScaleProbe) -> Mismatch | None:
    """How the scales differ; None if nothing shows that they do.

    Args:
        samples: numbers [N, ...].
        distances: from each to its nearest training image, float [N].
    """
    probe = ScaleProbe()
    for sample in samples:
        probe.see(sample)
    if not probe.extents or not training.extents:
        return None
    if np.median(probe.roughness) > NOISE > np.median(training.roughness):  # an untrained model keeps to no range
        return None
    mismatch = _by_extents(probe.extents, training.extents, bool(np.mean(training.correlations > RESCALED) >= 0.5))
    return None if mismatch is None or any(map(_is_copy, samples, distances)) else mismatch


def _by_extents(samples: Sequence[Extent], training: Sequence[Extent], are_rescaled: bool) -> Mismatch | None:
    made = extent_of_set(samples)
    real = extent_of_set(training)
    span = usual_range(made)
    if span and span == usual_range(real):
        return None
    text = f"The samples seem to range {_in_words(made)}, but the training images {_in_words(real)}."
    if _rarely_fit(samples, usual_range(real) or (real.least, real.most), OVERSHOOT, len(training)):
        return Mismatch(text, is_certain=len(training) >= FEWEST_IMAGES)
    if span is None and made.low > -made.high / 10:  # dark images have no usual range
        return None
    is_faint = made.high - made.low < FAINT * (real.high - real.low) and real.high > 1 / FAINT
    if is_faint or (are_rescaled and span != usual_range(real)):
        return Mismatch(text, is_certain=True)
    if span is None or not _rarely_fit(training, span, TIGHT, len(samples)):
        return None
    black, white = span
    fills = max(abs(made.low - black), abs(made.high - white)) < REACH * (white - black)
    if fills and len(samples) >= FEWEST_IMAGES:
        return Mismatch(text, is_certain=True)
    return Mismatch(text, is_certain=False) if usual_range(real) or real.high > 1 / FAINT else None


def _rarely_fit(images: Sequence[Extent], span: Span, overshoot: float, n_draws: int) -> bool:
    """Whether it would be no chance if so many of these images all lay within a range."""
    share = np.mean([fits(image, span, overshoot) for image in images])
    return bool(share ** min(n_draws, MOST_DRAWS) < CHANCE)


def _is_copy(sample: np.ndarray, distance: float) -> bool:
    """A copy proves one scale. The ratios of the rules would not: on too small a scale, all is close to a black image."""
    return bool(distance < COPY * sample.std(dtype=np.float64) * np.sqrt(sample.size))


def _unit_vector(image: np.ndarray) -> np.ndarray:
    centred = image.astype(np.float64).ravel() - image.mean(dtype=np.float64)
    return centred / (np.linalg.norm(centred) or 1)


def _roughness(image: np.ndarray) -> float:
    """One minus the correlation of neighbours along the longest axis: near 0 for a photograph, and 1 for noise."""
    values = image.astype(np.float64)
    return float(np.mean(np.diff(values, axis=int(np.argmax(image.shape))) ** 2) / (2 * values.var()))


def _in_words(extent: Extent) -> str:
    low, high = usual_range(extent) or (round(extent.low, 2), round(extent.high, 2))
    return f"from {low:g} to {high:g}"
