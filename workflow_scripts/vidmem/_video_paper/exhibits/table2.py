"""Table 2: the percent of samples whose pair is above the paper's thresholds, and the mean scores."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.calibrate.labels import name_by_set
from ..._audit.decide.evidence import clustered_interval
from ..._audit.extract.clip_features import check_same_preset
from ..._audit.search.given_frames import after_inputs, counted_from_start
from ..._audit.search.pairing import MATCHED
from ..._base.text import some
from ..._inputs.datasets.sample_provenance import file_of
from ..._report.exhibits.paper_files import LABEL, Heading, PaperTable, decimals, printed_table, without_empty_columns
from ..._report.exhibits.run import Run
from ..._report.exhibits.table_files import level_words
from ..._report.match_rows import training_file
from ..._report.searched_part import part_warnings
from ..._run import paths
from .protocol import (
    DEFINITION,
    FILTER_NOTE,
    FILTERED_SCORE,
    OTHER_RATE,
    SCORES,
    PairMotion,
    content_method,
    definition_of,
    flow_method,
    methods_note,
    pair_motion,
    thresholds_of,
)
from .published import SOURCE, published_rates, with_published_descriptor

DATASETS = {"webvid": "WebVid-10M", "laion": "LAION", "ucf101": "UCF-101"}
"""Name of a source in the papers' configurations -> how it is printed."""
PLACEHOLDERS = ("default", "training")
"""What the example and an audit of folders call their data. These names tell a reader nothing."""
ALL_FILTERED = "the filter left no window of any pair, as with still scenes, pans, or lossy repeats of frames."
HEADINGS = {"percent": "%Mem", "mean": "Similarity"}
BEST_MATCH = "†"
BEST_MATCH_NOTE = f"{BEST_MATCH} These samples have no prompts, so each is paired with its most similar training item."

Row = Mapping[str, Any]


def scored_pairs(run: Run, model: str) -> pd.DataFrame:
    """The stored pairs of a model with the columns of PairMotion, and with what computed each kind of score."""
    pairs = run.parts(paths.PAIRS(set=f"generated-{model}"))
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
    rows, thresholds = [], thresholds_of(run.settings)
    for model, about in run.models.items():
        for (reason, dataset), own in pairs[pairs["model"] == model].groupby(["reason", "dataset"]):
            corpus = run.settings["corpora"][about["corpus"]]
            published = {} if reason else published_rates(run.settings["models"][model], corpus, dataset)
            matched = own[own["pair"] == MATCHED]
            row = {"model": model, "label": run.label_of(model), "dataset": dataset or about["corpus"], "reason": reason}
            row["paired_by"] = "" if reason else "prompt" if dataset else "content"
            row |= {"n_prompts": matched["prompt_id"].nunique(), "n_samples": len(matched)}
            for kind, column in SCORES.items():
                row |= _rate(run, kind, matched, column, thresholds[kind])
                row |= _rate(run, f"{kind}_mismatched", own[own["pair"] != MATCHED], column, thresholds[kind])
                row[f"{kind}_published_percent"], row[f"{kind}_published_mean"] = published.get(kind, (np.nan, np.nan))
                row[f"{kind}_method"] = "; ".join(sorted({*own[f"{kind}_method"]} - {""}))
            rows.append(row | _rate(run, "content_searched", matched, "best_gsscd", thresholds["content"]))
    return pd.DataFrame(rows) if rows else pd.DataFrame(columns=["model"])


def _rate(run: Run, name: str, pairs: pd.DataFrame, column: str, threshold: float) -> dict[str, float]:
    """The pairs that have a score, the percent above a threshold with its interval, and their mean."""
    pairs = pairs.dropna(subset=column)
    has_rate = len(pairs) and not np.isnan(threshold)
    rate = clustered_interval(pairs[column] > threshold, pairs["prompt_id"], run.interval) if has_rate else [np.nan] * 3
    percents = {f"{name}_{part}": 100 * value for part, value in zip(("percent", "low", "high"), rate)}
    return {f"{name}_n": len(pairs), **percents, f"{name}_mean": pairs[column].mean()}


def memorization_exhibit(run: Run, table: pd.DataFrame) -> PaperTable:
    """Table 2 as the paper prints it. It has the kinds of memorization that some pair has a score for."""
    records = table.to_dict("records")
    paired = {row["model"] for row in records if not row["reason"]}
    with_rates = [row for row in records if not row["reason"] or (row["model"] not in paired and row["content_searched_n"])]
    shown = _with_names(with_rates)
    left_out = [*filter(None, map(_unpaired, records))]
    if not shown:
        return PaperTable("Memorized samples and mean similarity.", [], left_out or ["There are no samples."])
    kinds = [kind for kind in SCORES if any(row[f"{kind}_n"] for row in shown)] or ["content"]
    warnings = part_warnings(run)
    baselines = [without_empty_columns(printed_table(_baseline_cells(row, kind) for row in shown)) for kind in kinds]
    has_published = any(pd.notna(row["content_published_percent"]) for row in shown)
    return PaperTable(
        _caption(shown, definition_of(kinds, run.settings), is_partial=bool(warnings)),
        [printed_table(_cells(row, kinds) for row in shown)],
        [*warnings, OTHER_RATE, *_pairing_notes(shown), *left_out, *_method_notes(shown, kinds)],
        with_published_descriptor(_baselines_caption(baselines, run.interval.level), run.descriptor, has_published),
        baselines,
    )


def _caption(rows: Sequence[Row], definition: str, is_partial: bool) -> str:
    sentences = [
        "Percentage of memorized samples (%Mem) and mean similarity to the paired training item.",
        definition,
        BEST_MATCH_NOTE if any(map(_is_best_match, rows)) else "",
        "Only a part of the training data was compared." if is_partial else "",
    ]
    return " ".join(filter(None, sentences))


def _cells(row: Row, kinds: Sequence[str]) -> dict[Heading, str]:
    cells = {LABEL: row["name"] + (BEST_MATCH if _is_best_match(row) else "")}
    for kind in kinds:
        group = f"{kind.capitalize()} memorization"
        cells |= {(group, heading): decimals(row[f"{kind}_{part}"], 2) for part, heading in HEADINGS.items()}
    return cells


def _is_best_match(row: Row) -> bool:
    return row["paired_by"] == "content"


def _baseline_cells(row: Row, kind: str) -> dict[Heading, str]:
    group = f"{kind.capitalize()} %Mem"
    return {
        LABEL: row["name"],
        ("", "Pairs"): f"{row[f'{kind}_n']:,}",
        (group, "Paired"): decimals(row[f"{kind}_percent"], 2, row[f"{kind}_low"], row[f"{kind}_high"]),
        (group, "Mismatched"): decimals(row[f"{kind}_mismatched_percent"], 2),
        (group, "Searched"): decimals(row.get(f"{kind}_searched_percent", np.nan), 2),
        **{("Published", heading): decimals(row[f"{kind}_published_{part}"], 2) for part, heading in HEADINGS.items()},
    }


def _baselines_caption(parts: Sequence[pd.DataFrame], level: float) -> str:
    meanings = {
        "Paired": f"Parentheses hold {level_words(level)}.",
        "Mismatched": "Mismatched: each sample is compared with the training item of another sample, which shows chance.",
        "Searched": "Searched: it is compared with its best match in the training data.",
    }
    headings = {heading for part in parts for _, heading in part.columns}
    explained = [meaning for heading, meaning in meanings.items() if heading in headings]
    return " ".join([f"Baselines for the percentage of memorized samples (%Mem), by {DEFINITION}.", *explained])


def _pairing_notes(rows: Sequence[Row]) -> Iterator[str]:
    if any(row["paired_by"] == "prompt" for row in rows):
        yield "A sample is paired with the training item of its prompt."
    if any(map(_is_best_match, rows)):
        yield "A sample without a prompt is paired with its best match by content."
    yield "The paper does not say which training items it compares a sample with. Its mean scores suggest only one, as here."


def _method_notes(rows: Sequence[Row], kinds: Sequence[str]) -> Iterator[str]:
    if "motion" in kinds:
        yield from map(_without_motion, rows)
        yield from (f"{row['name']}: {ALL_FILTERED}" for row in rows if row["motion_mean"] == FILTERED_SCORE)
        yield FILTER_NOTE
    elif any(row["content_n"] for row in rows):
        yield "Motion was not compared, because every pair has an image or fewer than three flow fields."
    yield methods_note(*([row[f"{kind}_method"] for row in rows] for kind in SCORES))
    if any(pd.notna(row["content_published_percent"]) for row in rows):
        yield SOURCE


def _with_names(rows: Sequence[Row]) -> list[dict[str, Any]]:
    """The rows, each with its printed `name`: the model and the dataset, unless that is a model's only one and has no name."""
    n_rows = Counter(row["model"] for row in rows)

    def name(row: Row) -> str:
        if row["dataset"] in PLACEHOLDERS and n_rows[row["model"]] == 1:
            return row["label"]
        return f"{row['label']} ({DATASETS.get(row['dataset'], row['dataset'])})"

    return [{**row, "name": name(row)} for row in rows]


def _unpaired(row: Row) -> str:
    """Which samples of a row are in no rate; '' if all count."""
    samples = f"{some(row['n_samples'], 'sample')} of {some(row['n_prompts'], 'prompt')}"
    return f"{row['label']}: no pair for {samples} ({row['reason']})." if row["reason"] else ""


def _without_motion(row: Row) -> str:
    """Which pairs of a row are in no rate of motion; '' if all count."""
    if row["reason"] or not (lacking := row["n_samples"] - row["motion_n"]):
        return ""
    return f"{row['name']}: no motion score for {some(lacking, 'pair')} with an image or fewer than three flow fields."
