"""Table 2: the percent of samples whose pair is above the paper's thresholds, and the mean scores."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.calibrate.labels import name_by_set
from ..._audit.decide.evidence import clustered_interval
from ..._audit.extract.clip_features import check_same_preset
from ..._audit.report.exhibits.run import Run
from ..._audit.report.exhibits.table_files import NOTHING, Exhibit
from ..._audit.report.match_rows import training_file
from ..._audit.report.searched_part import part_warnings
from ..._audit.search.given_frames import after_inputs, counted_from_start
from ..._audit.search.pairing import MATCHED
from ..._base.text import some
from ..._datasets.sample_provenance import file_of
from .protocol import (
    FILTER_NOTE,
    FILTERED_SCORE,
    SCORES,
    THRESHOLDS,
    PairMotion,
    content_method,
    flow_method,
    methods_note,
    pair_motion,
)
from .published import SOURCE, published_rates

DATASETS = {"webvid": "WebVid-10M", "laion": "LAION", "ucf101": "UCF-101"}
"""Name of a source in the papers' configurations -> how it is printed."""
ALL_FILTERED = "the filter left no window of any pair, as with still scenes, pans, or lossy repeats of frames."


def scored_pairs(run: Run, model: str) -> pd.DataFrame:
    """The stored pairs of a model with the columns of PairMotion, and with what computed each kind of score."""
    pairs = run.parts(f"pairs/generated-{model}.parquet")
    given = {name: count for name, count in zip(pairs["clip_id"], pairs["given_flows"]) if count}
    samples = after_inputs(run.features(f"generated-{model}", "motion"), given)
    training = run.features(f"corpus-{run.models[model]['corpus']}", "motion", pairs["match"])
    check_same_preset(samples, training)
    flows = [name_by_set(samples, "sample"), name_by_set(training, "training")]
    found = pair_motion(zip("sample/" + pairs["clip_id"], "training/" + pairs["match"]), flows)
    scored = pairs.drop(columns=["preset", "frames", "given_flows"]).join(pd.DataFrame(found, columns=PairMotion._fields))
    scored.insert(0, "model", model)
    about = run.clips(f"generated-{model}").set_index("clip_id").loc[pairs["clip_id"]]
    files = {name: training_file(text)[0] for name, text in zip(training.clips["clip_id"], training.clips["provenance"])}
    return scored.assign(
        prompt=about["caption"].to_numpy(),
        generated_file=list(map(file_of, about["provenance"])),
        training_file=[files.get(name, "") for name in pairs["match"]],
        query_flow=counted_from_start(scored["query_flow"], scored["clip_id"], given),
        content_method=list(map(content_method, pairs["preset"], pairs["frames"])),
        motion_method=np.where(scored["ofs"].notna(), flow_method(flows), ""),
    )


def memorization_rows(run: Run, pairs: pd.DataFrame) -> pd.DataFrame:
    """Table 2 with a row for each model and dataset. Samples without a pair have a row for each `reason`."""
    rows = []
    for model, about in run.models.items():
        for (reason, dataset), own in pairs[pairs["model"] == model].groupby(["reason", "dataset"]):
            corpus = run.settings["corpora"][about["corpus"]]
            published = {} if reason else published_rates(run.settings["models"][model], corpus, dataset)
            matched = own[own["pair"] == MATCHED]
            row = {"model": model, "label": run.label_of(model), "dataset": dataset or about["corpus"], "reason": reason}
            row["paired_by"] = "" if reason else "prompt" if dataset else "content"
            row |= {"n_prompts": matched["prompt_id"].nunique(), "n_samples": len(matched)}
            for kind, column in SCORES.items():
                row |= _rate(run, kind, matched, column, THRESHOLDS[kind])
                row |= _rate(run, f"{kind}_mismatched", own[own["pair"] != MATCHED], column, THRESHOLDS[kind])
                row[f"{kind}_published_percent"], row[f"{kind}_published_mean"] = published.get(kind, (np.nan, np.nan))
                row[f"{kind}_method"] = "; ".join(sorted({*own[f"{kind}_method"]} - {""}))
            rows.append(row | _rate(run, "content_searched", matched, "best_gsscd", THRESHOLDS["content"]))
    return pd.DataFrame(rows) if rows else pd.DataFrame(columns=["model"])


def _rate(run: Run, name: str, pairs: pd.DataFrame, column: str, threshold: float) -> dict[str, float]:
    """The pairs that have a score, the percent above a threshold with its interval, and their mean."""
    pairs = pairs.dropna(subset=column)
    rate = clustered_interval(pairs[column] > threshold, pairs["prompt_id"], run.interval) if len(pairs) else [np.nan] * 3
    percents = {f"{name}_{part}": 100 * value for part, value in zip(("percent", "low", "high"), rate)}
    return {f"{name}_n": len(pairs), **percents, f"{name}_mean": pairs[column].mean()}


def memorization_exhibit(run: Run, table: pd.DataFrame) -> Exhibit:
    """Table 2 as the paper prints it, with our baselines to its right."""
    caption = "Percent of memorized samples (%Mem) and mean similarity, by content (GSSCD) and by motion (OFS-3)."
    if table.empty:
        return Exhibit(caption, "There are no samples.", pd.DataFrame())
    records = table.to_dict("records")
    paired = {row["model"] for row in records if not row["reason"]}
    shown = [row for row in records if not row["reason"] or (row["model"] not in paired and row["content_searched_n"])]
    rows = [cells for row in shown for cells in _printed_rows(row)]
    notes = [
        *part_warnings(run),
        f"Memorized means above {THRESHOLDS['content']} for content and {THRESHOLDS['motion']} for motion, as in the paper.",
        "A sample is paired with the training item of its prompt, or without a prompt with its best match by content.",
        "That the paper compares pairs is our inference.",
        "Mismatched: with the item of another sample, as a baseline. Searched: with the best item of the corpus.",
        *filter(None, map(_left_out, records)),
        *(f"{_name(row)}: {ALL_FILTERED}" for row in records if row["motion_mean"] == FILTERED_SCORE),
        FILTER_NOTE,
        methods_note(*([row[f"{kind}_method"] for row in shown] for kind in SCORES)),
        SOURCE if table["content_published_percent"].notna().any() else "",
        "The CSV has counts and intervals.",
    ]
    return Exhibit(caption, " ".join(filter(None, notes)), pd.DataFrame(rows).fillna(""))


def _printed_rows(row: Mapping[str, Any]) -> Iterator[dict[str, str]]:
    """A row of ours, and the published one if there is any."""

    def cell(column: str) -> str:
        return NOTHING if pd.isna(row[column]) else f"{row[column]:z.2f}"

    def main_cells(infix: str) -> dict[str, str]:
        headings = {"percent": "%Mem", "mean": "similarity"}
        return {f"{kind.capitalize()} {headings[part]}": cell(f"{kind}_{infix}{part}") for kind in SCORES for part in headings}

    yield {
        "Model (dataset)": _name(row) + {"prompt": "", "content": ", best match", "": f", {row['reason']}"}[row["paired_by"]],
        **main_cells(""),
        "Samples": f"{row['n_samples']:,}",
        "Content %Mem, mismatched": cell("content_mismatched_percent"),
        "Motion %Mem, mismatched": cell("motion_mismatched_percent"),
        "Content %Mem, searched": cell("content_searched_percent"),
    }
    if pd.notna(row["content_published_percent"]):
        yield {"Model (dataset)": f"{_name(row)}, published", **main_cells("published_")}


def _name(row: Mapping[str, Any]) -> str:
    return f"{row['label']} ({DATASETS.get(row['dataset'], row['dataset'])})"


def _left_out(row: Mapping[str, Any]) -> str:
    """Which samples of a row are in no rate, or in none of motion; '' if all count."""
    if row["reason"]:
        samples = f"{some(row['n_samples'], 'sample')} of {some(row['n_prompts'], 'prompt')}"
        return f"{row['label']}: no pair for {samples} ({row['reason']})."
    if lacking := row["n_samples"] - row["motion_n"]:
        return f"{_name(row)}: no motion score for {some(lacking, 'pair')} with an image or fewer than three flow fields."
    return ""
