"""The threshold of COFS for a small corpus whose clips are alike, such as gestures before one camera.

The default threshold comes from unrelated clips. In one scene the same things move at the same places, so chance scores higher.
"""

from __future__ import annotations

import numpy as np
import scipy

from ..features._compensated import HALF, THRESHOLD, evidence_of, score_of
from .thresholds import _PAPERS

FEWEST = 5
"""Negatives from which a threshold is extrapolated."""
CEILING = 2 * HALF
"""Evidence that it never exceeds. A motion that truly recurs in the corpus would else hide its own copies."""


def raised_threshold(motion: np.ndarray, content: np.ndarray, rate: float) -> dict[str, float | str]:
    """The `least` threshold for a false-positive rate, and why it is `raised`; {} unless most negatives match another video.

    A best score follows Gumbel's distribution, which is fitted by its moments. Few values leave these uncertain, so the
    quantile is widened as the prediction limit of a normal distribution is.

    Args:
        motion, content: best scores of the negatives that have one, by COFS and by GSSCD; float [n] and [m].
    """
    reached = {"move": motion >= THRESHOLD, "look": content >= _PAPERS}
    how = next((verb for verb, own in reached.items() if 2 * own.sum() > len(own)), "")
    if not how or (count := len(motion)) < FEWEST:
        return {}
    gumbel, evidence = scipy.stats.gumbel_r, evidence_of(motion)
    widening = scipy.stats.t.isf(rate, count - 1) / scipy.stats.norm.isf(rate) * np.sqrt(1 + 1 / count) if rate < 0.5 else 1.0
    fitted = evidence.mean() + evidence.std(ddof=1) * widening * (gumbel.isf(rate) - gumbel.mean()) / gumbel.std()
    why = f"{reached[how].sum()} of {len(reached[how])} real videos {how} like another video"
    return {"least": round(score_of(min(fitted, CEILING)), 2), "raised": why}
