"""A row for every training clip: is it in there, and which generated clip comes closest to it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import islice
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO, Any, BinaryIO

import numpy as np
import pandas as pd

from .._audit.decide.results import Results
from .._audit.extract.clip_features import ClipFeatures, open_features
from .._audit.pipeline.decide import findings_of
from .._audit.search.exact_motion import why_left_out
from .._base.clip_table import REFERENCE_SPLITS
from .._base.packed import PackedSort
from .._base.shards import load_shards
from .._base.store import append_csv, save_table_parts, stacked, writing
from .._config.coverage import has_only_pairs
from .._inputs.datasets.sample_provenance import file_of
from .._inputs.datasets.side_rows import is_clip
from .._metrics.motion_comparison import verdict_filter
from .._metrics.motion_rule import MotionRule
from .._metrics.registry import KINDS, OWN, REGIONS
from .._records.outputs.findings import CLIPS
from .._run import paths
from .match_rows import training_file

ABOUT = CLIPS.names_before("content_score")
COLUMNS = CLIPS.names_before("content_verified")
PART_ROWS = 50_000
"""Rows of the table that are in memory together."""


def training_clips(run: Results) -> pd.DataFrame:
    """A row for every clip of every corpus that models are compared with, all in memory; see training_rows."""
    return stacked([rows for corpus in run.corpora for rows in _parts_of(run, corpus)])


def save_training_clips(run: Results, path: Path) -> pd.DataFrame:
    """Save the table of training_clips part by part: as CSV, and beside it as Parquet, whose texts are not escaped.

    Returns:
        The rows of the clips that are flagged, copied or memorized.
    """
    found = []

    def written_parts(file: BinaryIO) -> Iterator[pd.DataFrame]:
        for corpus in run.corpora:
            with TemporaryFile(dir=path.parent) as scratch:  # a node's own temporary folder may be small, or in memory
                for rows in _parts_of(run, corpus, scratch):
                    append_csv(file, rows)
                    signs = rows.filter([*(f"{kind}_verdict" for kind in KINDS), "content_verified", "content_memorized"])
                    found.append(rows.take(np.flatnonzero(signs.any(axis=1))))
                    yield rows

    with writing(path) as file:
        save_table_parts(path.with_suffix(".parquet"), written_parts(file))
    return stacked(found)


def _parts_of(run: Results, corpus: str, scratch: IO[bytes] | None = None) -> Iterator[pd.DataFrame]:
    """Yield the rows of a corpus in one or more parts, ordered by clip id. For `scratch`, see PackedSort."""
    models = run.models_on(corpus)
    made = pd.concat([run.clips(f"generated-{name}").assign(model=name) for name in models])
    findings = stacked([findings_of(run, f"generated-{name}").assign(model=name) for name in models])
    metrics, limits = {kind: run.settings[kind]["metric"] for kind in run.kinds}, run.thresholds(corpus)
    pairs: dict[str, pd.DataFrame] = {kind: _pairs_of_sources(findings, kind) for kind in KINDS}
    content = pairs["content"]
    counts = {f"content_{name}": content.loc[content[name], "clip_id"].value_counts() for name in ("verified", "memorized")}
    for items in _sorted_parts(_items_by_shard(run, corpus, set(pairs["motion"]["clip_id"])), scratch):
        rows = _with_matches(items, made, pairs, {kind: limits[metrics[kind]] for kind in KINDS})
        for column, by_id in counts.items():
            rows[column] = rows["clip_id"].map(by_id).fillna(0).astype(int)
        rows = _with_answers(rows)[[*COLUMNS, *counts, "reason_code"]]
        if REGIONS in metrics:
            scores = pd.concat([run.scores(f"generated-{name}").assign(model=name) for name in models])
            rows = with_parts(rows, scores, metrics[REGIONS])
        yield rows


def _items_by_shard(run: Results, corpus: str, scored: set[str]) -> Iterator[pd.DataFrame]:
    """Yield a table of _training_items for each shard. `scored` has the ids of the clips with a match by motion."""
    motion = run.settings["motion"]
    rule = MotionRule(motion["k"], filter=verdict_filter(motion))
    if has_only_pairs(motion):
        for part in run.clip_shards(f"corpus-{corpus}").each():
            reason = "no score, because a sample's motion was compared with its paired video alone"
            yield _training_items(part[is_clip(part)], dict.fromkeys(part["clip_id"], reason))
        return
    files = load_shards(run.file(paths.SHARD_LIST(set=f"corpus-{corpus}", kind="motion")))
    for clips, array, measures in zip(files["clips"], files["flows"], files["pairs"], strict=True):
        flows = open_features(clips, array, measures, verify=False)  # no flow field is read
        reasons = without_motion(flows.clips, flows, rule)
        motionless = {name: reason for name, reason in reasons.items() if name not in scored}
        yield _training_items(flows.clips[is_clip(flows.clips)], motionless)


def _sorted_parts(tables: Iterable[pd.DataFrame], scratch: IO[bytes] | None) -> Iterator[pd.DataFrame]:
    """Yield the rows of one or more tables by clip id, PART_ROWS at a time. Rows with one id keep their order."""
    by_id = PackedSort(scratch=scratch)
    for table in tables:
        numbered = enumerate(zip(table["clip_id"].tolist(), _cells(table)), len(by_id))
        by_id.extend([clip_id, place, row] for place, (clip_id, row) in numbered)
    if not by_id:
        yield table
    rows = (row for _, _, row in by_id)
    while part := list(islice(rows, PART_ROWS)):
        yield pd.DataFrame(part, columns=table.columns)


def _cells(table: pd.DataFrame) -> Iterator[tuple[Any, ...]]:
    """The rows as Python's values. `itertuples` and `to_dict` would fetch each string from Arrow by itself."""
    return zip(*(column.tolist() for _, column in table.items()))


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


def _texts(column: pd.Series) -> pd.Series:
    """A column with '' in its gaps. Without any value it may hold floats, which pandas 4 does not fill with text."""
    return column.astype(object).fillna("").astype("str")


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
    videos = training.loc[~still, "clip_id"].tolist()
    spans = (flows.spans.get(clip_id, (0, 0, 0)) for clip_id in videos)
    counts = np.array([last - first for _, first, last in spans], np.int64)
    measures = flows.measures_of(videos)
    if rule.skips_repeats:
        counts, rows = rule.compared_rows(counts, measures.magnitude)
        measures = measures.at(rows)
    owners = np.repeat(np.arange(len(videos)), counts)
    if rule.filter.per_frame:  # its entropy would read all flows of the corpus, only to word a reason
        rule = replace(rule, filter=replace(rule.filter, entropy=None))
    moving = np.bincount(owners[why_left_out(counts, measures, rule) == ""], minlength=len(videos))
    for clip_id, n_pairs, n_moving in zip(videos, counts.tolist(), moving.tolist()):
        if n_pairs < rule.k:
            reasons[clip_id] = "it is too short for a motion score"
        elif not n_moving and rule.filter.sides in ("either", "reference"):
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
    items = _training_items(training, motionless).sort_values("clip_id")
    return _with_answers(_with_matches(items, made, pairs, thresholds))[COLUMNS]


def _training_items(clips: pd.DataFrame, motionless: Mapping[str, str]) -> pd.DataFrame:
    """The training items of a clip table, with the columns ABOUT, fps, motionless and reason_code."""
    rows = clips[clips["split"].isin(REFERENCE_SPLITS)]
    files = [training_file(text) for text in rows["provenance"].tolist()]
    rows = rows.assign(corpus=rows["set"].str.removeprefix("corpus-"), file=[name for name, _ in files])
    rows["start_s"] = [start for _, start in files]
    rows["motionless"] = [motionless.get(clip_id, "") for clip_id in rows["clip_id"].tolist()]
    return rows[[*ABOUT, "fps", "motionless", "reason_code"]]


def _with_matches(
    items: pd.DataFrame, made: pd.DataFrame, pairs: Mapping[str, pd.DataFrame], thresholds: Mapping[str, float]
) -> pd.DataFrame:
    """Rows of _training_items with the nearest sample by each kind; see training_rows."""
    rows = items.reset_index(drop=True)
    about = made.set_index(["model", "clip_id"])
    for kind in KINDS:
        found = nearest_generated(pairs[kind]).set_index("clip_id").reindex(rows["clip_id"]).reset_index(drop=True)
        keys = pd.MultiIndex.from_frame(found[["model", "generated"]])
        clip = about.reindex(keys).reset_index(drop=True)
        rows[f"{kind}_score"], rows[f"{kind}_threshold"] = found["score"].astype(float), thresholds[kind]
        rows[f"{kind}_verdict"] = _flagged(found, thresholds[kind])
        rows[f"{kind}_times"] = rows["clip_id"].map(times_replayed(pairs[kind], thresholds[kind])).fillna(0).astype(int)
        for name in ("model", "generated", "view"):
            rows[f"{kind}_{name}"] = _texts(found[name])
        rows[f"{kind}_generated_file"] = [
            file_of(text) if isinstance(text, str) else "" for text in clip["provenance"].tolist()
        ]
        rows[f"{kind}_prompt"] = _texts(clip["caption"])
        for side, name in (("training", "reference_frame"), ("generated", "query_frame")):
            rows[f"{kind}_{side}_frame"] = found[name].astype(float).fillna(-1).astype(int)
        rows[f"{kind}_training_s"] = rows["start_s"] + _seconds(found["reference_frame"], rows["fps"])
        rows[f"{kind}_generated_s"] = _seconds(found["query_frame"], clip["fps"])
    return rows


def _with_answers(rows: pd.DataFrame) -> pd.DataFrame:
    columns = rows.columns.tolist()
    return rows.assign(answer=[clip_answer(dict(zip(columns, row))) for row in _cells(rows)])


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
    found = {"model": _texts(best["model"]), "generated": _texts(best["clip_id"]), "score": best["value"]}
    rows = rows.assign(**{f"regions_{name}": column.to_numpy() for name, column in found.items()})
    rows = rows.assign(regions_verdict=times > 0, regions_times=times)
    told = [_part_answer(*row) for row in zip(rows["regions_generated"], times, rows["status"], strict=True)]
    return rows.assign(answer=(rows["answer"] + told))


def _part_answer(generated: str, times: int, status: str) -> str:
    if status != "ok":
        return ""
    if not times:
        return " No region of it was found."
    return f" A region of it is flagged: {generated} shows it{f', and {times} samples do in total' if times > 1 else ''}."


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
