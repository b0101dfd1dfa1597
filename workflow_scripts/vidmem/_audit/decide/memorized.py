"""Add two things to the findings: the training source of each pair, and the score from which the pair is memorized.

Special cases:
    * A calibrated threshold does not replace 0.5 as the least score of a memorized sample, because look-alikes raise it. So the
      rate by score can lie below the memorization rate. The fallback `calibration.otherwise` does replace 0.5, if it is used
      and is higher.
    * With a content metric other than GSSCD, rivals count as 0, so that the score alone decides.
    * A scene is rare if under half of the training files show it, and at most 8 files or a tenth of all, whichever is more.
      Samples of a rare scene are named for review.
    * The answer suggests `--sources` only if the baseline has ten sources or more, and if stating them could make such samples
      memorized.
"""

from __future__ import annotations

import math
from functools import partial

import pandas as pd

from ..._base.identity import video_of
from ..._metrics.registry import GSSCD
from ..._run import paths
from ..calibrate.margins import RealMargins, real_pairs
from ..calibrate.rival_sources import rival_scores
from ..calibrate.thresholds import PAPER_THRESHOLD
from ..sources.table import MAX_SCENE_SHARE, Sources
from ..verify.grades import HELD_OUT, LEFT_OUT, TEMPLATE
from .results import Results
from .table import COMMON_SCENE, RARE_SCENE, scored_rows, with_margins

MAX_USUAL_TAKES = 8
"""Files that may be takes of one source, even if they are a large share of a small training set. UCF-101 has up to seven."""


def with_sources(findings: pd.DataFrame, sources: Sources) -> pd.DataFrame:
    """The findings with what `sources` knows of each training item, and for real items `own_source`."""
    groups = {name: sources.versions[name] for name in findings["source"].unique() if name in sources.versions}
    return findings.assign(
        n_versions=findings["source"].map({name: group.n_files for name, group in groups.items()}).fillna(0).astype(int),
        more_versions=findings["source"].isin([name for name, group in groups.items() if group.untested]),
        training_source=findings["source"].map(sources.of).astype("str"),
        is_regularization=findings["source"].isin(sources.regularization),
        own_source=findings["video"].map(sources.of).astype("str"),
    )


def ranked_real_items(findings: pd.DataFrame, run: Results, corpus: str) -> pd.DataFrame:
    """Choose a required margin on each baseline of a corpus, and judge its items by it. A pass is a false positive."""
    rows = scored_rows(findings, "content")
    pairs = _pairs(rows, "video").assign(template=rows["template"])
    table = paths.EXCERPTS(corpus=corpus)
    excerpts = run.parts(table) if run.files(table) else None
    references = run.descriptors(f"corpus-{corpus}") if _has_rivals(run, corpus) else None
    pairs = real_pairs(pairs, references, run.sources(corpus), excerpts, run.verification(f"corpus-{corpus}"))
    least = _least_score(run, corpus)
    if math.isnan(least):
        return findings
    rate = run.settings["calibration"]["false_positive_rate"]
    required = pd.Series(float("nan"), pairs.index)
    is_take = pd.Series(False, findings.index)
    for role, own in pairs.groupby(rows["role"]):
        real = RealMargins(own, role == HELD_OUT, least, run.scale(corpus))
        required.loc[own.index] = real.required(rate)
        is_take.loc[own.index] = real.is_take
    return with_margins(findings.assign(is_take=is_take), pairs["rival_score"], required, least)


def ranked_samples(findings: pd.DataFrame, real: pd.DataFrame, run: Results, model: str) -> dict[str, pd.DataFrame]:
    """LEFT_OUT and HELD_OUT -> the findings on a model, judged by the margin that this baseline requires, with `scene_is`.

    All rows of a sample get the rivals of its counted pair.
    """
    by_baseline = {role: findings.assign(baseline=role) for role in (LEFT_OUT, HELD_OUT)}
    if (findings["started_from"] != "").any():  # a model that is given frames shows their scene anyway
        return by_baseline
    corpus = run.models[model]["corpus"]
    sources = run.sources(corpus)
    least = _least_score(run, corpus)
    pairs = close_pairs(findings, least)
    rivals = pd.Series(0.0, pairs.index)
    if len(pairs) and _has_rivals(run, corpus):
        samples = run.features(f"generated-{model}", "content", pairs["query"])
        rivals = rival_scores(
            pairs, samples.of, run.descriptors(f"corpus-{corpus}"), sources, run.verification(f"generated-{model}")
        )
    is_judged = (findings["kind"] == "content") & ~findings["is_regularization"]
    of_rows = findings.loc[is_judged, "sample"].map(rivals).astype(float)
    ranked = {}
    for role, own in by_baseline.items():
        required = real.loc[real["role"] == role, "required_margin"].max()
        ranked[role] = with_margins(own, of_rows, required, least)
        if run.scale(corpus).is_sscd:  # else no scenes are known
            ranked[role] = _with_scenes(ranked[role], sources, role == HELD_OUT)
    return ranked


def close_pairs(findings: pd.DataFrame, least: float) -> pd.DataFrame:
    """The counted pairs that a margin can make memorized, by sample. The baseline says nothing about regularization images."""
    closest = scored_rows(findings, "content").set_index("sample", drop=False)
    return _pairs(closest[(closest["score"] >= least) & ~closest["is_regularization"]], "sample")


def _pairs(rows: pd.DataFrame, query_column: str) -> pd.DataFrame:
    return pd.DataFrame({"query": rows[query_column], "reference": rows["source"], "score": rows["score"]})


def _has_rivals(run: Results, corpus: str) -> bool:
    """Rivals are scored by GSSCD, so another metric goes by its score alone. So does a job without descriptors."""
    return run.settings["content"]["metric"] == GSSCD and bool(
        run.files(paths.SHARD_LIST(set=f"corpus-{corpus}", kind="content"))
    )


def _least_score(run: Results, corpus: str) -> float:
    """The score below which only a copy is memorized. A calibrated threshold is not it, because look-alikes raise that.

    Without SSCD's scale there is no other, and it is NaN if there is no threshold either.
    """
    threshold = run.in_force[corpus][run.settings["content"]["metric"]]
    if threshold.has_other_scale:
        return threshold.required(f"calibration of corpus {corpus}")
    if threshold.value is None:
        return PAPER_THRESHOLD
    if threshold.rate is None:  # the configuration states it
        return threshold.value
    is_fallback = threshold.n_negative < threshold.needs or bool(threshold.unused)
    return max(PAPER_THRESHOLD, threshold.value) if is_fallback else PAPER_THRESHOLD


def _with_scenes(findings: pd.DataFrame, sources: Sources, is_held_out: bool) -> pd.DataFrame:
    """Add `scene_is`. The margin of held-out items does not depend on unknown takes, so they leave no scene rare."""
    is_content = findings["kind"] == "content"
    # Takes of one source that are not known as such also raise a calibrated threshold. So a pair need not be flagged to
    # count as close: it is enough that it reaches the papers' threshold.
    is_close = findings["flagged"] | ((findings["score"] >= PAPER_THRESHOLD) & ~findings["grade"].isin(["", TEMPLATE]))
    shown = findings.loc[is_content & is_close & ~findings["memorized"], "source"]
    scene_is = shown.map(partial(kind_of_scene, sources)).astype(object).reindex(findings.index)
    if is_held_out:
        scene_is = scene_is.mask((scene_is == RARE_SCENE) & (findings["score"] < findings["memorized_from"]))
    return findings.assign(scene_is=scene_is.fillna("").astype("str"))


def kind_of_scene(sources: Sources, clip_id: str) -> str:
    """RARE_SCENE or COMMON_SCENE for a training item. A rare scene whose source is known needs no guess, and has ''."""
    if not sources.is_training(clip_id):
        return ""
    size = sources.scene_size(clip_id)
    if size > max(MAX_USUAL_TAKES, MAX_SCENE_SHARE * sources.n_distinct) or 2 * size >= sources.n_distinct:
        return COMMON_SCENE
    return "" if sources.has_known_source(video_of(clip_id)) else RARE_SCENE
