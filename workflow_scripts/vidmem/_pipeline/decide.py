"""Step 5: hold the best scores against the thresholds. analysis.verdict turns such decisions into rates and answers."""

from __future__ import annotations

import math
from collections.abc import Mapping

from ..base.store import stacked
from ..features.metrics import GSSCD, OFS, OWN, UNFILTERED
from ..scoring.scores import top_scores
from ..scoring.thresholds import Threshold
from .records import Matches, Settings, Verdict


def decide(matches: Matches, thresholds: Mapping[str, Threshold], settings: Settings) -> Verdict:
    """Whether each query reaches the threshold, by each metric that it was searched by. Errors: see limits_of.

    analysis._grades.graded then lets verified copies count whatever their scores are, and templates never.
    """
    clips, limits = matches.queries.clips, limits_of(thresholds, settings)
    prompts = dict(zip(clips["clip_id"], clips.get("prompt_id", ())))
    tables = (table for table in (matches.content, matches.motion, matches.regions) if table is not None)
    return Verdict(matches, stacked([top_scores(table, prompts, limits) for table in tables]))


def limits_of(thresholds: Mapping[str, Threshold], settings: Settings) -> dict[str, float]:
    """Name in a table of scores -> threshold, for the metric of each kind, and for OFS-k wherever it has one.

    Raises:
        VidmemError: the calibration had too few negatives for the metric of a kind.
    """
    limits = {OFS: math.nan if OFS not in thresholds or (value := thresholds[OFS].value) is None else value}
    limits |= {metric: thresholds[metric].required(f"calibration of metric {metric}") for metric in settings.metrics.values()}
    limits |= {metric + UNFILTERED: limit for metric, limit in limits.items()}
    return limits | ({GSSCD + OWN: limits[GSSCD]} if GSSCD in limits else {})
