"""Add two things to the findings: the training source of each pair, and the score from which the pair is memorized."""

from __future__ import annotations

import pandas as pd

from .._base.identity import video_of
from .._calibrate.ranks import RealScores
from .._calibrate.sources import MAX_SCENE_SHARE, Sources
from .._calibrate.thresholds import PAPER_THRESHOLD
from .._config.audit import CALIBRATED
from .._verify.grades import TEMPLATE
from .results import Results
from .table import COMMON_SCENE, RARE_SCENE, counted_rows, judged, scored_rows

MAX_USUAL_TAKES = 8
"""Files that may be takes of one source, even if they are a large share of a small training set. UCF-101 has up to seven."""


def real_scores(run: Results, corpus: str, real_findings: pd.DataFrame) -> RealScores:
    """How close the real items of the baseline come to other sources by content."""
    rows = scored_rows(real_findings, "content")
    # A sample that matches by a template alone is never memorized, so such a real item must not raise the threshold.
    scores = rows["score"].mask(rows["grade"] == TEMPLATE, 0.0)
    pairs = pd.DataFrame({"query": rows["video"], "reference": rows["source"], "score": scores})
    stated = run.settings["content"]
    least = PAPER_THRESHOLD if stated["threshold"] == CALIBRATED else stated["threshold"]
    rate = run.settings["calibration"]["false_positive_rate"]
    return RealScores(pairs, run.sources(corpus), run.verification(f"corpus-{corpus}"), rate, least)


def with_sources(findings: pd.DataFrame, sources: Sources) -> pd.DataFrame:
    """The findings with `training_source`, and for real items `own_source`."""
    return findings.assign(
        training_source=findings["source"].map(sources.of).astype("str"),
        own_source=findings["video"].map(sources.of).astype("str"),
    )


def ranked_samples(findings: pd.DataFrame, real: RealScores, sources: Sources, is_held_out: bool) -> pd.DataFrame:
    """Add `memorized_from` and `scene_is` to the findings on samples.

    All rows of a sample get the threshold of the training source that is closest to it.

    Args:
        is_held_out: whether the real items are held-out items. Their threshold does not depend on unknown takes, so a sample
            that stays below it is not marked as showing a rare scene.
    """
    if (findings["started_from"] != "").any():  # a model that is given frames shows their scene anyway
        return findings
    closest = counted_rows(findings, "content").set_index("sample")["training_source"]
    is_content = findings["kind"] == "content"
    thresholds = findings["sample"].map(closest.map(real.threshold)).astype(float).where(is_content)
    findings = judged(findings.assign(memorized_from=thresholds.clip(lower=findings["threshold"])))

    # Takes of one source that are not known as such also raise a calibrated threshold. So a pair need not be flagged to
    # count as close: it is enough that it reaches the papers' threshold.
    is_close = findings["flagged"] | ((findings["score"] >= PAPER_THRESHOLD) & ~findings["grade"].isin(["", TEMPLATE]))
    shown = findings.loc[is_content & is_close & ~findings["memorized"], "source"].map(video_of)
    scene_is = shown.map(_kinds_of_scenes(sources)).astype(object).reindex(findings.index)
    if is_held_out:
        scene_is = scene_is.mask((scene_is == RARE_SCENE) & (findings["score"] < thresholds))
    return findings.assign(scene_is=scene_is.fillna("").astype("str"))


def _kinds_of_scenes(sources: Sources) -> dict[str, str]:
    """Training video -> RARE_SCENE or COMMON_SCENE. A rare scene whose source is known needs no guess, and is absent."""
    sizes = sources.scene_sizes
    is_rare = (sizes <= max(MAX_USUAL_TAKES, MAX_SCENE_SHARE * len(sizes))) & (2 * sizes < len(sizes))
    is_known = sizes.index.isin(sources.training.loc[sources.training["found_by"] != "", "clip_id"])
    return dict.fromkeys(sizes.index[~is_rare], COMMON_SCENE) | dict.fromkeys(sizes.index[is_rare & ~is_known], RARE_SCENE)
