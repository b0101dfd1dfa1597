"""Where one training item lies in another. A chain of versions is followed by these maps, so that it cannot drift away."""

from __future__ import annotations

from typing import NamedTuple

import numpy as np

CORE = (0.45, 0.55)
"""The middle of an item's width, height and length. Two items that share nothing cannot both show it."""
MIN_VERSION_AREA = 0.15
"""Fraction of its frame that an item shares with a version. A print in a mock-up fills more, and a tile of a sheet less."""
MIN_VERSION_LENGTH = 0.45
"""The same for its length."""


class Place(NamedTuple):
    """A point p of one item lies at `start + scale * p` in another.

    The three axes are width, height and time, each from 0 to 1. A mirror image has a negative scale.

    >>> left_half = Place(scale=(0.5, 1, 1))
    >>> left_half.is_mutual, left_half.then(left_half.inverse).is_mutual
    (False, True)
    """

    start: tuple[float, ...] = (0.0, 0.0, 0.0)
    scale: tuple[float, ...] = (1.0, 1.0, 1.0)

    @property
    def inverse(self) -> Place:
        """The place of the second item in the first."""
        return Place(tuple(-start / scale for start, scale in zip(*self)), tuple(1 / scale for scale in self.scale))

    def then(self, further: Place) -> Place:
        """The place of the first item in a third, given that of the second in the third."""
        starts = (start + scale * own for start, scale, own in zip(*further, self.start))
        return Place(tuple(starts), tuple(own * scale for own, scale in zip(self.scale, further.scale)))

    @property
    def is_mutual(self) -> bool:
        """Whether each item shows the main part of the other."""
        return self._covers_main_part and self.inverse._covers_main_part

    @property
    def _covers_main_part(self) -> bool:
        low, high = np.sort([self.start, np.add(self.start, self.scale)], axis=0).clip(0, 1)
        width, height, length = high - low
        has_core = low.max() <= CORE[0] and high.min() >= CORE[1]
        return bool(has_core and width * height >= MIN_VERSION_AREA and length >= MIN_VERSION_LENGTH)
