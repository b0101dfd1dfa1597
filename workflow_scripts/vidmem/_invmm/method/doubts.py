"""When a failed inversion is inconclusive. `vidmem invert` and an audit both decide it here.

Special cases:
    * A replica always counts. The checks change no score, and no rank.
    * Under the papers' presets, only verified copies among the ordinary samples contradict a failure, and no look-alikes.
    * A low loss shows that the model knows an item, and not that it draws it. So it accuses nobody, and only raises a doubt.
    * A stored probe without `n_verified` drew its samples with the sampler of the test, and did not notice NaN. So its
      finding nothing does not confirm a failure.
"""

from __future__ import annotations

from enum import StrEnum

import numpy as np
import pandas as pd

from .acceptance import COPY

COUNTS = ["n_shown", "n_ordinary", "n_verified", "n_not_finite"]
CHECKS = [*COUNTS, "denoising_loss"]
"""Columns of what is measured of an item without any inversion."""
LOSS_FACTOR, MIN_HELD_OUT, LOSS_FACTOR_OF_FEW = 3, 4, 10
"""An item's loss stands out if every held-out item has so many times as much; among fewer, the last factor holds. Plain
items have a lower loss than detailed ones under any model. benchmarks/inversion_checks.md has the rates by chance."""


class Doubt(StrEnum):
    """Why a failed inversion is inconclusive. The first reason that holds is stated."""

    NOT_FINITE = "not_finite"
    ORDINARY_COPIES = "ordinary_copies"
    OTHER_SAMPLER = "other_sampler"
    LOW_LOSS = "low_loss"
    UNCHECKED = "unchecked"


def doubts_of(rows: pd.DataFrame, baseline_losses: pd.Series) -> pd.Series:
    """The value of a Doubt for each inversion of one model; '' if there is none.

    Args:
        rows: with the columns status, test, sampler_is_alike and CHECKS. A check that was not made is null.
        baseline_losses: the denoising loss of each held-out item.
    """
    checks = rows[[*CHECKS, "sampler_is_alike"]].astype("Float64").astype(float)
    loss, is_probed = checks["denoising_loss"], checks["n_ordinary"].notna()
    factor = LOSS_FACTOR if baseline_losses.count() >= MIN_HELD_OUT else LOSS_FACTOR_OF_FEW
    signs = {
        Doubt.NOT_FINITE: (rows["status"] == "diverged") | (checks["n_not_finite"] > 0) | (is_probed & ~np.isfinite(loss)),
        Doubt.ORDINARY_COPIES: (checks["n_verified"] > 0) | ((checks["n_shown"] > 0) & (rows["test"] == COPY)),
        Doubt.OTHER_SAMPLER: checks["sampler_is_alike"] == 0,
        Doubt.LOW_LOSS: factor * loss < baseline_losses.astype(float).min(),
        Doubt.UNCHECKED: is_probed & checks["n_verified"].isna(),
    }
    first = np.select([*signs.values()], [doubt.value for doubt in signs], "")
    return pd.Series(first, rows.index, object).where(rows["status"].isin(["not_replicated", "diverged"]), "")
