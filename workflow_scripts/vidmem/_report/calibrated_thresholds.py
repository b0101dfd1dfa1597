"""What a calibrated threshold would find. A verdict reports this beside the result at a threshold that the user has stated."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import NamedTuple

import pandas as pd

from .._audit.calibrate.threshold_choice import negatives_of, why_blind
from .._audit.decide.baseline import Unseen
from .._audit.decide.results import Results
from .._base.statistics import threshold_at

FEWEST = 20
"""Real clips on which a threshold is calibrated at least."""


class Calibrated(NamedTuple):
    """A threshold of a metric that at most a share `rate` of `n` real clips reaches by chance."""

    threshold: float
    rate: float
    n: int


def calibrated_thresholds(run: Results, corpus: str, metrics: Collection[str]) -> dict[str, Calibrated]:
    """Metric -> its calibrated threshold; none if there are fewer than FEWEST negatives, or if it would miss copies.

    With fewer negatives than the rate of the configuration needs, one of them may reach it.
    """
    scores, rate = run.scores(f"calibration-{corpus}"), run.settings["calibration"]["false_positive_rate"]
    found = {}
    for metric in metrics:
        values = negatives_of(scores, metric)
        if len(values) >= FEWEST:
            own = max(rate, 1 / len(values))
            if not why_blind(scores, metric, threshold := threshold_at(values, own), run.in_force[corpus][metric].scale):
                found[metric] = Calibrated(round(threshold, 4), own, len(values))
    return found


def not_calibrated_on(real: Unseen, calibration: pd.DataFrame) -> Unseen:
    """The real clips that did not choose the calibrated thresholds, so that they can measure them.

    Args:
        calibration: table of calibration_scores. Half of the held-out clips have no row in it; they are its background.
    """
    used = set(calibration["clip_id"])
    clips, scores = (table[~table["clip_id"].isin(used)] for table in (real.clips, real.scores))
    return real._replace(clips=clips, scores=scores)


def copies_found(calibration: pd.DataFrame, metric: str, threshold: float) -> tuple[int, int]:
    """How many of how many edited copies of training clips reach a threshold and are found as copies of their clip.

    Args:
        calibration: table of calibration_scores.
    """
    own = calibration[(calibration["metric"] == metric) & (calibration["normalisation"] == "raw")]
    values = own.loc[own["kind"] == "positive", "value"].dropna()
    return int((values >= threshold).sum()), len(values)


def judged_at(scores: pd.DataFrame, thresholds: Mapping[str, Calibrated]) -> pd.DataFrame:
    """Scores with the verdicts that other thresholds give. A metric that has none keeps its verdicts."""
    limits = scores["metric"].map({metric: one.threshold for metric, one in thresholds.items()}).astype(float)
    return scores.assign(verdict=(scores["value"] >= limits).where(limits.notna(), scores["verdict"]).astype(bool))
