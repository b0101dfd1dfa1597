"""A row for every training clip: is it in there, and which generated clip comes closest to it."""

from __future__ import annotations

from collections.abc import Mapping

import numpy as np
import pandas as pd

from .._base.clip_table import REFERENCE_SPLITS
from .._base.store import stacked
from .._datasets.samples.provenance import file_of
from .._decide.results import Results
from .._extract.clip_features import ClipFeatures, motion_features
from .._metrics.motion_comparison import verdict_filter
from .._metrics.motion_rule import MotionRule
from .._metrics.natural_motion import natural_windows
from .._metrics.registry import KINDS, OWN, REGIONS
from .._pipeline.decide import findings_of, matched_clips
from .clip_counts import is_clip
from .corpus_counts import counts_of
from .match_rows import training_file

ABOUT = ["clip_id", "corpus", "source", "split", "file", "start_s", "caption", "copies", "status", "reason"]
FOUND = [
    "score", "threshold", "verdict", "model", "generated", "generated_file", "prompt", "training_frame", "training_s",
    "generated_frame", "generated_s", "view",
]  # fmt: skip
COLUMNS = [*ABOUT, *(f"{kind}_{name}" for kind in KINDS for name in (*FOUND, "times")), "answer"]
FLOWS_AT_ONCE = 5000
"""Clips whose flow measures are in memory together."""


def training_clips(run: Results) -> pd.DataFrame:
    """A row for every clip of every corpus that models are compared with; see training_rows and CorpusCounts.is_listed."""
    return pd.concat([_clips_of(run, corpus) for corpus in run.corpora], ignore_index=True)


def _clips_of(run: Results, corpus: str) -> pd.DataFrame:
    models = run.models_on(corpus)
    made = pd.concat([run.clips(f"generated-{name}").assign(model=name) for name in models])
    findings = stacked([findings_of(run, f"generated-{name}").assign(model=name) for name in models])
    metrics, limits = {kind: run.settings[kind]["metric"] for kind in run.kinds}, run.thresholds(corpus)
    pairs = {kind: _pairs_of_sources(findings, kind) for kind in KINDS}
    shards = run.clip_shards(f"corpus-{corpus}")
    if counts_of(run, corpus).is_listed:
        training = shards.where(lambda clips: is_clip(clips) & clips["split"].isin(REFERENCE_SPLITS))
    else:
        training = matched_clips(run, corpus)
    unscored = training[~training["clip_id"].isin(pairs["motion"]["clip_id"])]
    motion = run.settings["motion"]
    motionless: dict[str, str] = {}
    for first in range(0, len(unscored), FLOWS_AT_ONCE):  # the rows are in the order of the shards
        clips = unscored[first : first + FLOWS_AT_ONCE]
        flows = run.features(f"corpus-{corpus}", "motion", clips.loc[clips["count"] != 1, "clip_id"])
        motionless |= without_motion(clips, flows, MotionRule(motion["k"], filter=verdict_filter(motion)))
    rows = training_rows(training, made, pairs, {kind: limits[metrics[kind]] for kind in KINDS}, motionless)
    if run.files("verified/*"):  # programs for releases declare none
        copies = pairs["content"].loc[pairs["content"]["verified"], "clip_id"].value_counts()
        rows["content_verified"] = rows["clip_id"].map(copies).fillna(0).astype(int)
        memorized = pairs["content"].loc[pairs["content"]["memorized"], "clip_id"].value_counts()
        rows["content_memorized"] = rows["clip_id"].map(memorized).fillna(0).astype(int)
        rows["answer"] = [
            clip_answer(row | {"motionless": motionless.get(row["clip_id"], "")}) for row in rows.to_dict("records")
        ]
    if REGIONS not in metrics:
        return rows
    return with_parts(
        rows, pd.concat([run.scores(f"generated-{name}").assign(model=name) for name in models]), metrics[REGIONS]
    )


def _pairs_of_sources(findings: pd.DataFrame, kind: str) -> pd.DataFrame:
    """The findings by one kind as a table of pair_scores with `verified` and `flagged`, those that count first."""
    pairs = findings[(findings["kind"] == kind) & (findings["source"] != "") & ~findings["dismissed"]]
    if kind == "content":
        pairs = pairs.assign(view="")  # the views of this table are those of motion
    names = {"source": "clip_id", "sample": "generated", "sample_frame": "query_frame", "source_frame": "reference_frame"}
    pairs = pairs.rename(columns=names)[[*names.values(), "score", "model", "view", "verified", "memorized", "flagged"]]
    order = ["verified", "flagged", "score", "model", "generated"]
    return pairs.sort_values(order, ascending=[False] * 3 + [True] * 2).drop_duplicates(["clip_id", "model", "generated"])


def pair_scores(matches: pd.DataFrame, scores: pd.DataFrame, metric: str) -> pd.DataFrame:
    """The score of every known pair of a generated clip and a training clip, from what a search kept and from own targets.

    A search keeps the best training clips of every generated clip. A training clip may be in none of these lists, and its
    caption no prompt. Then it has no row: other training clips come closer to every generated clip.

    Args:
        matches: tables of matches of some models, with the column model.
        scores: tables of scores of these models, with the column model.

    Returns:
        Table with the columns clip_id, score, model, generated, query_frame, reference_frame and view; one row a pair, the
        strongest first.
    """
    columns = ["clip_id", "score", "model", "generated", "query_frame", "reference_frame", "view"]
    found = matches[(matches["metric"] == metric) & (matches["reference"] != "") & matches["score"].notna()]
    found = found.rename(columns={"reference": "clip_id", "query": "generated"})[columns]
    own = scores[(scores["metric"] == metric + OWN) & scores["value"].notna()]
    own = own.rename(columns={"clip_id": "generated"}).rename(columns={"match": "clip_id", "value": "score"})[columns]
    both = pd.concat([found, own], ignore_index=True)
    both = both.sort_values(["score", "model", "generated"], ascending=[False, True, True])
    return both.drop_duplicates(["clip_id", "model", "generated"])


def nearest_generated(pairs: pd.DataFrame) -> pd.DataFrame:
    """The best generated clip of every training clip, one row a clip; `pairs` is a table of pair_scores."""
    return pairs.drop_duplicates("clip_id")


def times_replayed(pairs: pd.DataFrame, threshold: float) -> pd.Series:
    """Number of generated clips that replay a training clip, by its id: all that reach the threshold, best match or not."""
    return pairs.loc[_flagged(pairs, threshold), "clip_id"].value_counts()


def _flagged(pairs: pd.DataFrame, threshold: float) -> pd.Series:
    return pairs["flagged"].eq(True) if "flagged" in pairs else pairs["score"] >= threshold


def without_motion(training: pd.DataFrame, flows: ClipFeatures, rule: MotionRule) -> dict[str, str]:
    """Why a training clip can have no motion score, by its id; a clip that can have one is not in there.

    Args:
        training: clip table of the clips in question.
        flows: flows of those that are no still images.
        rule: says which windows are natural.
    """
    still = training["count"] == 1
    reasons = dict.fromkeys(training.loc[still, "clip_id"], "it is a still image and has no motion")
    for clip_id in training.loc[~still, "clip_id"]:
        windows = natural_windows(motion_features(flows.table_of([clip_id])), rule.k, rule.filter)
        if not len(windows):
            reasons[clip_id] = "it is too short for a motion score"
        elif (windows != "").all() and rule.filter.sides in ("either", "reference"):
            reasons[clip_id] = "it has no motion other than camera motion"
    return reasons


def training_rows(
    training: pd.DataFrame, made: pd.DataFrame, pairs: Mapping[str, pd.DataFrame], thresholds: Mapping[str, float],
    motionless: Mapping[str, str],
) -> pd.DataFrame:  # fmt: skip
    """A row for every clip of a corpus that models are compared with.

    Args:
        training: clip table of the corpus.
        made: clip tables of the models of this corpus, with the column model.
        pairs: kind ('content', 'motion') -> table of pair_scores.
        thresholds: kind -> threshold of the verdict.
        motionless: training clip -> why it can have no motion score; see without_motion.

    Returns:
        Table of COLUMNS, ordered by clip id. Captions, prompts and files are untrusted.
    """
    rows = training[training["split"].isin(REFERENCE_SPLITS)].sort_values("clip_id").reset_index(drop=True)
    files = [training_file(text) for text in rows["provenance"]]
    rows = rows.assign(corpus=rows["set"].str.removeprefix("corpus-"), file=[name for name, _ in files])
    rows["start_s"] = [start for _, start in files]
    about = made.set_index(["model", "clip_id"])
    for kind in KINDS:
        found = nearest_generated(pairs[kind]).set_index("clip_id").reindex(rows["clip_id"]).reset_index(drop=True)
        keys = pd.MultiIndex.from_frame(found[["model", "generated"]])
        clip = about.reindex(keys).reset_index(drop=True)
        rows[f"{kind}_score"], rows[f"{kind}_threshold"] = found["score"], thresholds[kind]
        rows[f"{kind}_verdict"] = _flagged(found, thresholds[kind])
        rows[f"{kind}_times"] = rows["clip_id"].map(times_replayed(pairs[kind], thresholds[kind])).fillna(0).astype(int)
        for name in ("model", "generated", "view"):
            rows[f"{kind}_{name}"] = found[name].fillna("")
        rows[f"{kind}_generated_file"] = [file_of(text) if isinstance(text, str) else "" for text in clip["provenance"]]
        rows[f"{kind}_prompt"] = clip["caption"].fillna("")
        for side, name in (("training", "reference_frame"), ("generated", "query_frame")):
            rows[f"{kind}_{side}_frame"] = found[name].fillna(-1).astype(int)
        rows[f"{kind}_training_s"] = rows["start_s"] + _seconds(found["reference_frame"], rows["fps"])
        rows[f"{kind}_generated_s"] = _seconds(found["query_frame"], clip["fps"])
    rows["motionless"] = rows["clip_id"].map(lambda clip_id: motionless.get(clip_id, ""))
    return rows.assign(answer=[clip_answer(row) for row in rows.to_dict("records")])[COLUMNS]


def _seconds(frames: pd.Series, fps: pd.Series) -> pd.Series:
    """When frames are shown; NaN for a still image, whose rate is 0. Without any match, the columns have no numeric type."""
    return frames.astype(float) / fps.astype(float).replace(0, np.nan)


def with_parts(rows: pd.DataFrame, scores: pd.DataFrame, metric: str) -> pd.DataFrame:
    """Rows of training_rows with what is known of parts of the clips.

    Args:
        scores: tables of scores of the models, with the column model.
        metric: metric of the regions.

    Returns:
        The rows with the columns regions_model, regions_generated, regions_score, regions_verdict and regions_times (generated
        clips that show a part of this clip), and with a sentence more in the answer.
    """
    own = scores[(scores["metric"] == metric) & (scores["match"] != "")]
    own = own.sort_values(["verdict", "value", "model", "clip_id"], ascending=[False, False, True, True])
    best = own.drop_duplicates("match").set_index("match").reindex(rows["clip_id"])
    times = rows["clip_id"].map(own.loc[own["verdict"].astype(bool), "match"].value_counts()).fillna(0).astype(int)
    found = {"model": best["model"].fillna(""), "generated": best["clip_id"].fillna(""), "score": best["value"]}
    rows = rows.assign(**{f"regions_{name}": column.to_numpy() for name, column in found.items()})
    rows = rows.assign(regions_verdict=times > 0, regions_times=times)
    told = [_part_answer(*row) for row in zip(rows["regions_generated"], times, rows["status"], strict=True)]
    return rows.assign(answer=(rows["answer"] + told))


def _part_answer(generated: str, times: int, status: str) -> str:
    if status != "ok":
        return ""
    if not times:
        return " No region of it was found."
    return f" A region of it is memorized: {generated} shows it{f', and {times} samples do in total' if times > 1 else ''}."


def clip_answer(row: Mapping) -> str:
    """Whether a training clip is in there, in a sentence or two."""
    if row["status"] != "ok":
        return f"Unknown: this item could not be compared ({row['status']})."
    said = []
    for kind in KINDS:
        score, sample = row[f"{kind}_score"], row.get(f"{kind}_generated_file") or row.get(f"{kind}_generated")
        if pd.isna(score):
            lacks = row["motionless"] if kind == "motion" else ""
            said.append(f"Its {kind}: {lacks or 'no score, because it is not among the nearest neighbours of any sample'}.")
        elif row[f"{kind}_verdict"]:
            copies = row.get("content_verified") if kind == "content" else None
            found = "is copied" if copies else "is flagged" if copies is None else "is flagged, but no copy is verified"
            if copies == 0 and row.get("content_memorized"):
                found = "is memorized, though no copy is verified"
            verb, times = ("copy", copies) if copies else ("match", row[f"{kind}_times"])
            often = f", and {times} samples {verb} it in total" if times > 1 else ""
            said.append(f"Its {kind} {found}: {sample} reaches {score:.2f}{often}.")
        else:
            said.append(f"Its {kind}: not found, the closest is {sample} at {score:.2f}.")
    return " ".join(said)
