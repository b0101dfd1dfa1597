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
NOISE = 0.8
"""Least roughness of noise; see _roughness."""


class Mismatch(NamedTuple):
    """A sentence on the two scales. Unless it is certain, the samples may also be merely pale, bright or dark."""

    text: str
    is_certain: bool


class ScaleProbe:
    """Keeps the extent and roughness of a bounded number of images, evenly spread over a stream."""

    def __init__(self) -> None:
        self.extents: list[Extent] = []
        self.roughness: list[float] = []
        self._n_seen = 0
        self._step = 1

    def see(self, image: np.ndarray) -> None:
        """Take the next image, of any shape. Bytes have only one scale, and are passed over."""
        is_due = self._n_seen % self._step == 0 and image.itemsize > 1 and image.size >= FEWEST_VALUES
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
    mismatch = _by_extents(probe.extents, training.extents)
    return None if mismatch is None or any(map(_is_copy, samples, distances)) else mismatch


def _by_extents(samples: Sequence[Extent], training: Sequence[Extent]) -> Mismatch | None:
    made = extent_of_set(samples)
    real = extent_of_set(training)
    span = usual_range(made)
    if span and span == usual_range(real):
        return None
    text = f"The samples seem to range {_in_words(made)}, but the training images {_in_words(real)}."
    if _rarely_fit(samples, usual_range(real) or (real.least, real.most), OVERSHOOT, len(training)):
        return Mismatch(text, is_certain=len(training) >= FEWEST_IMAGES)
    if made.high - made.low < FAINT * (real.high - real.low) and real.high > 1 / FAINT:
        is_dark = span is None and made.low > -made.high / 10
        return None if is_dark else Mismatch(text, is_certain=True)
    if span is None or not _rarely_fit(training, span, TIGHT, len(samples)):
        return None
    black, white = span
    fills = max(abs(made.low - black), abs(made.high - white)) < REACH * (white - black)
    is_within = fits(made, span, TIGHT)
    is_batch = len(samples) >= FEWEST_IMAGES
    return Mismatch(text, is_certain=fills and is_batch) if is_within or (fills and is_batch) else None


def _rarely_fit(images: Sequence[Extent], span: Span, overshoot: float, n_draws: int) -> bool:
    """Whether it would be no chance if so many of these images all lay within a range."""
    share = np.mean([fits(image, span, overshoot) for image in images])
    return bool(share ** min(n_draws, MOST_DRAWS) < CHANCE)


def _is_copy(sample: np.ndarray, distance: float) -> bool:
    """A copy proves one scale. The ratios of the rules would not: on too small a scale, all is close to a black image."""
    return bool(distance < COPY * sample.std(dtype=np.float64) * np.sqrt(sample.size))


def _roughness(image: np.ndarray) -> float:
    """One minus the correlation of neighbours along the longest axis: near 0 for a photograph, and 1 for noise."""
    values = image.astype(np.float64)
    return float(np.mean(np.diff(values, axis=int(np.argmax(image.shape))) ** 2) / (2 * values.var()))


def _in_words(extent: Extent) -> str:
    low, high = usual_range(extent) or (round(extent.low, 2), round(extent.high, 2))
    return f"from {low:g} to {high:g}"
