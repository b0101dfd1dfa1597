"""Table 3: how well the magnitudes of guidance detect memorized samples after 1, 10 and all denoising steps."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any

import numpy as np
import pandas as pd

from ..._audit.search.pairing import MATCHED
from ..._base.store import stacked
from ..._base.text import some
from ..._records.outputs.video_paper import TABLE_3 as LAYOUT
from ..._report.exhibits.paper_files import (
    LABEL,
    Heading,
    PaperTable,
    decimals,
    printed_table,
    without_empty_columns,
    without_repeats,
)
from ..._report.exhibits.run import Run
from ..._report.exhibits.table_files import level_words
from ..._report.exhibits.table_words import CHANCE_AUC, below_chance_note
from ..._run import paths
from ..detection.by_steps import detection_by_steps
from .protocol import (
    DEFINITION,
    NO_THRESHOLD,
    OTHER_RATE,
    SCORES,
    THRESHOLDS,
    definition_of,
    methods_note,
    thresholds_of,
)
from .published import SOURCE, TABLE_3, paper_model, with_published_descriptor

MEASURES = {"auc": "AUC", "f1": "F1", "seconds": "Time (s)"}
PUBLISHED = [f"published_{name}" for name in MEASURES]
COLUMNS = LAYOUT.names


def detection_rows(run: Run, pairs: pd.DataFrame) -> pd.DataFrame:
    """Table 3 with a row for each guided model, kind and number of steps. A sample's truth is the score of its pair."""
    tables = []
    for model, keys in run.settings["models"].items():
        if not run.files(paths.GUIDANCE(set=f"generated-{model}")):
            continue
        own = pairs[(pairs["model"] == model) & (pairs["pair"] == MATCHED)]
        scored = {kind: own.dropna(subset=column) for kind, column in SCORES.items()}
        if has_no_truth := np.isnan(thresholds_of(run.settings)["content"]):
            scored["content"] = own[:0]
        truths = [rows.assign(kind=kind, memorized=rows[SCORES[kind]] > THRESHOLDS[kind]) for kind, rows in scored.items()]
        table = detection_by_steps(run, model, stacked(truths)[["clip_id", "prompt_id", "kind", "memorized"]])
        for kind, rows in scored.items():
            table.loc[table["kind"] == kind, "method"] = "; ".join(sorted(set(rows[f"{kind}_method"])))
            if (best := rows[SCORES[kind]].max()) <= THRESHOLDS[kind]:
                reason = f"no pair is above {THRESHOLDS[kind]} by the paper's score, and the highest has {best:.2f}"
                table.loc[table["kind"] == kind, "reason"] = reason
        if has_no_truth:
            table.loc[table["kind"] == "content", "reason"] = NO_THRESHOLD.removesuffix(".")
        published = TABLE_3 if paper_model(keys) else {}
        table[PUBLISHED] = [published.get(key, [np.nan] * len(PUBLISHED)) for key in zip(table["kind"], table["steps"])]
        tables.append(table.assign(model=model, label=run.label_of(model)))
    return stacked(tables)[COLUMNS] if tables else pd.DataFrame(columns=COLUMNS)


def detection_exhibit(run: Run, table: pd.DataFrame) -> PaperTable:
    """Table 3 as the paper prints it, for each model. It has the kinds of memorization that some sample has a score for."""
    unguided = [run.label_of(model) for model in run.models if model not in set(table["model"])]
    left_out = f"No guidance was recorded for {', '.join(unguided)}." if unguided else ""
    if table.empty:
        why = [left_out, "Detection needs a model that generates from prompts here."]
        return PaperTable("Detection of memorized samples by the magnitude of guidance.", [], why)
    thresholds = thresholds_of(run.settings)
    has_samples = table.groupby("kind")[["n_positive", "n_negative"]].transform("sum").any(axis=1)
    table = table[has_samples] if has_samples.any() else table
    kinds = [kind for kind in SCORES if kind in set(table["kind"]) or np.isnan(thresholds[kind])]
    definition = definition_of(kinds, run.settings)
    baselines = [without_empty_columns(_by_steps(rows, _baseline_cells)) for _, rows in table.groupby("kind")]
    intervals = f" Parentheses hold {level_words(run.interval.level)}." if table["auc_low"].notna().any() else ""
    counted = f"Numbers of memorized and other samples by {DEFINITION}, and the AUC of their detection.{intervals}"
    has_published = table.loc[table["kind"] == "content", "published_auc"].notna().any()
    return PaperTable(
        _caption(table, definition),
        [_by_steps(table, _cells)],
        [OTHER_RATE, *_notes(table), left_out],
        with_published_descriptor(counted, run.descriptor, has_published),
        baselines,
    )


def _caption(table: pd.DataFrame, definition: str) -> str:
    labels = table["label"].unique()
    of_model = f" of {labels[0]}" if len(labels) == 1 else ""
    return (
        f"Detection of memorized samples{of_model} by the magnitude of guidance, for each number of denoising steps. "
        f"{definition}" + (" An AUC below 0.5 is worse than chance." if table["auc"].lt(CHANCE_AUC).any() else "")
    )


def _by_steps(table: pd.DataFrame, cells: Callable[[Mapping[str, Any]], dict[Heading, str]]) -> pd.DataFrame:
    """A row for each model and number of steps. A single model has no column, because the caption names it."""
    rows: dict[tuple[str, str], dict[Heading, str]] = {}
    for row in table.to_dict("records"):
        steps = "all-step" if row["all_steps"] else f"{row['steps']}-step"
        names = {("", "Model"): row["label"], ("", "Steps"): steps} if table["label"].nunique() > 1 else {LABEL: steps}
        rows.setdefault((row["label"], steps), names).update(cells(row))
    return without_repeats(printed_table(rows.values()))


def _cells(row: Mapping[str, Any]) -> dict[Heading, str]:
    return {(_group(row), heading): decimals(row[name]) for name, heading in MEASURES.items()}


def _baseline_cells(row: Mapping[str, Any]) -> dict[Heading, str]:
    return {
        (_group(row), "Memorized"): f"{row['n_positive']:,}",
        (_group(row), "Others"): f"{row['n_negative']:,}",
        (_group(row), "AUC"): decimals(row["auc"], 3, row["auc_low"], row["auc_high"]),
        **{("Published", heading): decimals(row[f"published_{name}"]) for name, heading in MEASURES.items()},
    }


def _group(row: Mapping[str, Any]) -> str:
    return f"{row['kind'].capitalize()} memorization"


def _notes(table: pd.DataFrame) -> Iterator[str]:
    yield from (_counts_note(label, kind, rows) for (label, kind), rows in table.groupby(["label", "kind"], sort=False))
    totals = table[table["all_steps"].astype(bool)].drop_duplicates("label")
    yield from (f"{row.label} takes {some(row.steps, 'step')} in all." for row in totals.itertuples())
    yield below_chance_note(table["auc"], table["steps"] > 1)
    if table["f1"].notna().any():
        yield "F1 is measured on other prompts than those on which its threshold is chosen."
    if devices := ", ".join(sorted(set(table["device"].dropna()) - {""})):
        yield f"Times are for one sample, measured on: {devices}."
    yield methods_note(*(table.loc[table["kind"] == kind, "method"] for kind in SCORES))
    if table["published_auc"].notna().any():
        yield f"{SOURCE} The paper names neither their model nor its GPU."


def _counts_note(label: str, kind: str, rows: pd.DataFrame) -> str:
    """How many samples the rows of one model and kind rest on, and why a value is missing."""
    first = rows.iloc[0]
    total = first["n_positive"] + first["n_negative"]
    counts = f"{first['n_positive']:,} of {total:,} samples are memorized by the paper's definition"
    return f"{label}, {kind}: {'; '.join([counts, *filter(None, rows['reason'].unique())])}."
