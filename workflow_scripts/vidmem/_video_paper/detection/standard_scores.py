"""Quantities in standard deviations of the negatives, so that a detector can add quantities of different units."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import pandas as pd

Scales = Mapping[str, Sequence[float]]
"""Quantity -> mean and standard deviation of its values for the negatives."""


def fit_scales(negatives: pd.DataFrame) -> dict[str, list[float]]:
    """Scales of the columns of a table with a row for each negative. Rows with NaN are left out.

    Returns:
        The scales; empty unless every quantity has at least two different values.

    >>> import pandas as pd
    >>> fit_scales(pd.DataFrame({"content": [1.0, 2.0, 3.0]})), fit_scales(pd.DataFrame({"content": [1.0, 1.0]}))
    ({'content': [2.0, 1.0]}, {})
    """
    known = negatives.dropna().astype(float)
    if (known.nunique() < 2).any():
        return {}
    return {str(name): [float(values.mean()), float(values.std())] for name, values in known.items()}


def standard_scores(values: pd.DataFrame, scales: Scales) -> pd.DataFrame:
    """Copy of a table in which each quantity with a scale is (value - mean) / standard deviation."""
    return values.assign(**{name: (values[name].astype(float) - mean) / spread for name, (mean, spread) in scales.items()})
