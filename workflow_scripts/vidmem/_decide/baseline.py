"""Choose the real items of the baseline: the held-out items without leaks, or else training items among the other sources."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

import numpy as np
import pandas as pd

from .._base.clip_table import usable
from .._base.identity import video_of
from .._base.store import stacked
from .._calibrate.calibration import by_negative, is_duplicate, negatives_of
from .._metrics.registry import GSSCD
from .results import Results

COPY = 0.999
"""GSSCD of the same picture, which SSCD rounds."""
LEFT_OUT = "leave-one-out"
"""Kind of the scores of training clips that were looked up among all other scenes."""


class Unseen(NamedTuple):
    """Real clips that show what chance does.

    Attributes:
        kind: 'heldout'; 'training' for training clips among all other scenes, where no held-out clip is left.
        clips: their clip table.
        scores: their scores against the training clips; see score_clips.
        leaks: held-out clips that show the scene of a training clip: held_out, training, score.
    """

    kind: str
    clips: pd.DataFrame
    scores: pd.DataFrame
    leaks: pd.DataFrame


def unseen_clips(run: Results, corpus: str) -> Unseen:
    """The real clips of a corpus that the answer is read against: its held-out clips, or its training clips without any."""
    clips, scores = run.clips(f"corpus-{corpus}"), run.scores(f"corpus-{corpus}")
    calibration, same = run.scores(f"calibration-{corpus}"), run.settings["calibration"]["duplicate"]
    held = clips[clips["split"] == "heldout"]
    own, findings = scores[scores["clip_id"].isin(held["clip_id"])], run.verification(f"corpus-{corpus}")
    if verifies := bool(run.files(f"verified/corpus-{corpus}/*.parquet")):
        leaks = _verified_leaks(own, findings)
    else:
        leaks = leaked(own, limit_of_leaks(calibration, same))
    left = held[~held["clip_id"].isin(leaks["held_out"])]
    scores = scores[~scores["clip_id"].isin(leaks["held_out"])]
    if run.files(f"data/corpus-{corpus}/excerpts.parquet"):  # several short videos may be one negative
        scores = by_negative(scores, run.parts(f"data/corpus-{corpus}/excerpts.parquet"))
        left = held[held["clip_id"].isin(scores["clip_id"])]
    if len(usable(left)):
        return Unseen("heldout", left, scores, leaks)
    others = left_out_scores(calibration, run.thresholds(corpus), np.inf if verifies else same)
    return Unseen("training", clips[clips["clip_id"].isin(others["clip_id"])], others, leaks)


def _verified_leaks(scores: pd.DataFrame, tests: pd.DataFrame) -> pd.DataFrame:
    """What `leaked` gives, by the verifier's table. No sample is dropped for its score, so no real clip may be."""
    best = scores.loc[scores["metric"] == GSSCD, ["clip_id", "metric", "match", "value"]]
    duplicates = tests[is_duplicate(tests) & tests["query"].isin(best["clip_id"])].assign(metric=GSSCD)
    duplicates = duplicates.rename(columns={"query": "clip_id", "reference": "match", "score": "value"})[best.columns]
    of_one_video = best[best["clip_id"].map(video_of) == best["match"].map(video_of)]
    return leaked(stacked([duplicates, of_one_video]).drop_duplicates("clip_id"), -np.inf)


def limit_of_leaks(calibration: pd.DataFrame, duplicate: float) -> float:
    """Smallest GSSCD of a held-out clip that shows the scene of a training clip, and is not alike by chance.

    Where most training clips reach `duplicate` against other scenes, all are alike, as digits are. Then only copies count.

    Args:
        calibration: table of calibration_scores.
    """
    values = negatives_of(calibration, GSSCD, kinds=[LEFT_OUT])
    return duplicate if not len(values) or (values >= duplicate).mean() <= 0.5 else COPY


def leaked(scores: pd.DataFrame, duplicate: float) -> pd.DataFrame:
    """Held-out clips that show the scene of a training clip. Their matches are true, so they say nothing of chance.

    Args:
        scores: scores of the held-out clips.
        duplicate: smallest GSSCD of two clips that show one scene, -1..1. Windows of one video always do.

    Returns:
        Table of held_out, training and score, the strongest first.
    """
    best = scores[(scores["metric"] == GSSCD) & (scores["match"] != "")]
    own = best["clip_id"].map(video_of) == best["match"].map(video_of)
    found = best[own | (best["value"] >= duplicate)].sort_values(["value", "clip_id"], ascending=[False, True])
    names = {"clip_id": "held_out", "match": "training", "value": "score"}
    return found.rename(columns=names)[list(names.values())]


def left_out_scores(scores: pd.DataFrame, thresholds: Mapping[str, float], duplicate: float) -> pd.DataFrame:
    """Scores of training clips against all other scenes, as those of clips that no model saw.

    Args:
        scores: table of calibration_scores.
        thresholds: metric -> threshold in force.
        duplicate: see leaked.
    """
    own = scores[(scores["kind"] == LEFT_OUT) & (scores["normalisation"] == "raw")]
    alike = set(own.loc[(own["metric"] == GSSCD) & (own["value"] >= duplicate), "clip_id"])
    own = own[~own["clip_id"].isin(alike)]
    reached = own["value"] >= own["metric"].map(thresholds).astype(float)
    return own.assign(verdict=reached, natural=own["value"].notna().map({True: "", False: "short"}))
