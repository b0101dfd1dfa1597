"""What the cosine of a descriptor says about SSCD's. A constant that was chosen for SSCD meets a score only through it.

Another encoder may give all images 0.97, or a copy 0.25. Its cosines rank, and say nothing else: SSCD might score such a pair
anywhere from 0 to 1. So a test that only saves time takes the most that SSCD might score, and lets the pair through to the
pixels. A test that concludes something from the score alone takes the least, and never fires.
docs/reference/methods/encoders.md has the method.
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from typing import Any, NamedTuple

import numpy as np

from ..._config.descriptors import descriptors_in, has_sscd_scale


class Scale(NamedTuple):
    """The scale of one descriptor. Its methods take a score, an array or a Series, and return SSCD's own unchanged."""

    is_sscd: bool

    def at_most[Scores](self, scores: Scores) -> Scores:
        """The highest GSSCD that scores may stand for. A negative cosine only ranks, like any other.

        A plain frame keeps its 0, and NaN stays. The -inf of a missing candidate passes no test.

        >>> UNKNOWN_SCALE.at_most(np.array([0.97, 0.25, -0.5, 0.0, -np.inf])).tolist(), SSCD_SCALE.at_most(0.25)
        ([1.0, 1.0, 1.0, 0.0, 0.0], 0.25)
        """
        untyped: Any = scores
        return scores if self.is_sscd else np.sign(np.abs(untyped)) * (untyped > -np.inf)

    def at_least[Scores](self, scores: Scores) -> Scores:
        """The lowest GSSCD that scores may stand for.

        >>> UNKNOWN_SCALE.at_least(0.97), SSCD_SCALE.at_least(0.97)
        (0.0, 0.97)
        """
        untyped: Any = scores
        return scores if self.is_sscd else untyped * 0.0

    def setting(self, value: float, default: float) -> float:
        """A score from the configuration. Its default was chosen for SSCD, so on another scale nothing reaches that.

        >>> UNKNOWN_SCALE.setting(0.75, 0.75), UNKNOWN_SCALE.setting(0.99, 0.75), SSCD_SCALE.setting(0.75, 0.75)
        (inf, 0.99, 0.75)
        """
        return value if self.is_sscd or value != default else math.inf


SSCD_SCALE = Scale(is_sscd=True)
UNKNOWN_SCALE = Scale(is_sscd=False)


def scale_of(computed_by: str | Iterable[str]) -> Scale:
    """The scale of descriptors, from their provenance: a name and the hash of the weights. A column of them may be given.

    A set without features states none, and has no score to judge either.

    >>> [scale_of(text).is_sscd for text in ("sscd-160 at 32x32 86386042", "facebook/dinov2-small 5f3a", "")]
    [True, False, True]
    """
    texts = {computed_by} if isinstance(computed_by, str) else set(computed_by)
    return Scale(all(map(has_sscd_scale, descriptors_in(texts))))
