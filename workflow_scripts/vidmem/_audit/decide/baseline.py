"""The scores of the two sets of real items: held-out items without leaks, and training items among the other sources."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

import numpy as np
import pandas as pd

from ..._base.clip_table import usable
from ..._base.identity import video_of
from ..._base.store import stacked
from ..._inputs.datasets.side_rows import is_clip
from ..._metrics.registry import GSSCD
from ..._run import paths
from ..calibrate.calibration import by_negative
from ..calibrate.scenes import DUPLICATE_SCORE, is_duplicate
from ..calibrate.threshold_choice import negatives_of
from ..extract.scale import SSCD_SCALE, Scale
from ..verify.grades import LEFT_OUT
from .results import Results

IDENTICAL_IMAGE_SCORE = 0.999
"""GSSCD from which two images are identical. It is below 1 because SSCD's descriptors have rounding errors."""


class Unseen(NamedTuple):
    """The real items of the baseline. They show how often an item matches the training data without memorization.

    Attributes:
        kind: 'heldout'; or 'training' if no held-out item is left, and training items were searched among the other sources.
        clips: their clip table.
        scores: their scores against the training items; see score_clips.
        leaks: the held-out items that were left out as duplicates of training items; see `leaked`.
    """

    kind: str
    clips: pd.DataFrame
    scores: pd.DataFrame
    leaks: pd.DataFrame


def unseen_clips(run: Results, corpus: str) -> Unseen:
    """The baseline of the rates by score: the held-out items without the leaks, or the training items if that leaves none."""
    return run.compute_once(lambda: _unseen_clips(run, corpus), ("unseen", corpus))


def _unseen_clips(run: Results, corpus: str) -> Unseen:
    name = f"corpus-{corpus}"
    clips = run.clip_shards(name)
    scores = run.scores(name)
    calibration = run.scores(f"calibration-{corpus}")
    is_item = is_clip(clips.held_out)
    held_out = clips.held_out[is_item]
    scores = scores[~scores["clip_id"].isin(clips.held_out.loc[~is_item, "clip_id"])]
    held_out_scores = scores[scores["clip_id"].isin(held_out["clip_id"])]

    if run.files(paths.VERIFIED(set=name)):
        leaks = _verified_leaks(held_out_scores, run.verification(name))
    else:
        leaks = leaked(held_out_scores, limit_of_leaks(calibration, _duplicate_score(run, corpus), run.scale(corpus)))

    remaining = held_out[~held_out["clip_id"].isin(leaks["held_out"])]
    scores = scores[~scores["clip_id"].isin(leaks["held_out"])]
    if run.files(paths.EXCERPTS(corpus=corpus)):  # several short videos may be one negative
        scores = by_negative(scores, run.parts(paths.EXCERPTS(corpus=corpus)))
        remaining = held_out[held_out["clip_id"].isin(scores["clip_id"])]
    if len(usable(remaining)):
        return Unseen("heldout", remaining, scores, leaks)

    scores = training_scores(run, corpus)
    return Unseen("training", clips.rows(scores["clip_id"]), scores, leaks)


def training_scores(run: Results, corpus: str) -> pd.DataFrame:
    """The scores of a corpus's training items among the other sources; see left_out_scores."""
    is_verified = bool(run.files(paths.VERIFIED(set=f"corpus-{corpus}")))
    # The verifier names the duplicates, so no score makes one.
    duplicate_score = np.inf if is_verified else _duplicate_score(run, corpus)
    return left_out_scores(run.scores(f"calibration-{corpus}"), run.thresholds(corpus), duplicate_score)


def _duplicate_score(run: Results, corpus: str) -> float:
    return run.scale(corpus).setting(run.settings["calibration"]["duplicate"], DUPLICATE_SCORE)


def _verified_leaks(scores: pd.DataFrame, tests: pd.DataFrame) -> pd.DataFrame:
    """The held-out items that the verifier calls duplicates, or that are cut from a training video; a table as of `leaked`.

    A high score alone makes no leak. Samples are never dropped for their scores, and the baseline must be treated alike.
    """
    best = scores.loc[scores["metric"] == GSSCD, ["clip_id", "metric", "match", "value"]]
    duplicates = tests[is_duplicate(tests) & tests["query"].isin(best["clip_id"])].assign(metric=GSSCD)
    duplicates = duplicates.rename(columns={"query": "clip_id", "reference": "match", "score": "value"})[best.columns]
    of_one_video = best[best["clip_id"].map(video_of) == best["match"].map(video_of)]
    return leaked(stacked([duplicates, of_one_video]).drop_duplicates("clip_id"), -np.inf)


def limit_of_leaks(calibration: pd.DataFrame, duplicate: float, scale: Scale = SSCD_SCALE) -> float:
    """The GSSCD from which a held-out item counts as a leak, in an audit without the verifier.

    It is usually `duplicate`. But if most training items reach that score against other scenes, then all items look alike,
    as handwritten digits do. Only identical images are then leaks.

    Args:
        calibration: table of calibration_scores.
    """
    values = negatives_of(calibration, GSSCD, kinds=[LEFT_OUT])
    are_most_alike = len(values) > 0 and (values >= duplicate).mean() > 0.5
    return IDENTICAL_IMAGE_SCORE if are_most_alike and scale.is_sscd else duplicate


def leaked(scores: pd.DataFrame, duplicate: float) -> pd.DataFrame:
    """The held-out items that show the scene of a training item. Their matches are true, and no false positives.

    Args:
        scores: scores of the held-out clips.
        duplicate: smallest GSSCD of two clips that show one scene, -1..1. Windows of one video always do.

    Returns:
        Table of held_out, training and score, the strongest first.
    """
    best = scores[(scores["metric"] == GSSCD) & (scores["match"] != "")]
    is_of_one_video = best["clip_id"].map(video_of) == best["match"].map(video_of)
    found = best[is_of_one_video | (best["value"] >= duplicate)].sort_values(["value", "clip_id"], ascending=[False, True])
    names = {"clip_id": "held_out", "match": "training", "value": "score"}
    return found.rename(columns=names)[list(names.values())]


def left_out_scores(scores: pd.DataFrame, thresholds: Mapping[str, float], duplicate: float) -> pd.DataFrame:
    """The scores of training items against all other scenes, in the form that the scores of held-out items have.

    Args:
        scores: table of calibration_scores.
        thresholds: metric -> threshold in force.
        duplicate: see leaked.
    """
    rows = scores[(scores["kind"] == LEFT_OUT) & (scores["normalisation"] == "raw")]
    alike = set(rows.loc[(rows["metric"] == GSSCD) & (rows["value"] >= duplicate), "clip_id"])
    rows = rows[~rows["clip_id"].isin(alike)]
    reached = rows["value"] >= rows["metric"].map(thresholds).astype(float)
    return rows.assign(verdict=reached, natural=rows["value"].notna().map({True: "", False: "short"}))
