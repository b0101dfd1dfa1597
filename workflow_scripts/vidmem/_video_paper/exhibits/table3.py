"""Table 3: how well the magnitudes of guidance detect memorized samples after 1, 10 and all denoising steps."""

from __future__ import annotations

import numpy as np
import pandas as pd

from ..._audit.report.exhibits.run import Run
from ..._audit.report.exhibits.table_files import Exhibit, number
from ..._audit.report.exhibits.table_words import below_chance_note
from ..._audit.search.pairing import MATCHED
from ..._base.store import stacked
from ..._records.outputs.video_paper import TABLE_3 as LAYOUT
from ..detection.by_steps import detection_by_steps
from .protocol import SCORES, THRESHOLDS, methods_note
from .published import ALL_STEPS, SOURCE, TABLE_3, paper_model

MEASURES = {"auc": "AUC", "f1": "F1", "seconds": "time (s)"}
PUBLISHED = [f"published_{name}" for name in MEASURES]
COLUMNS = LAYOUT.names


def detection_rows(run: Run, pairs: pd.DataFrame) -> pd.DataFrame:
    """Table 3 with a row for each guided model, kind and number of steps. A sample's truth is the score of its pair."""
    tables = []
    for model, keys in run.settings["models"].items():
        if not run.files(f"data/generated-{model}/*.guidance.parquet"):
            continue
        own = pairs[(pairs["model"] == model) & (pairs["pair"] == MATCHED)]
        scored = {kind: own.dropna(subset=column) for kind, column in SCORES.items()}
        truths = [rows.assign(kind=kind, memorized=rows[SCORES[kind]] > THRESHOLDS[kind]) for kind, rows in scored.items()]
        table = detection_by_steps(run, model, stacked(truths)[["clip_id", "prompt_id", "kind", "memorized"]])
        for kind, rows in scored.items():
            table.loc[table["kind"] == kind, "method"] = "; ".join(sorted(set(rows[f"{kind}_method"])))
            if (best := rows[SCORES[kind]].max()) <= THRESHOLDS[kind]:
                reason = f"no pair is above {THRESHOLDS[kind]} by the paper's score, and the highest has {best:.2f}"
                table.loc[table["kind"] == kind, "reason"] = reason
        published = TABLE_3 if paper_model(keys) else {}
        table[PUBLISHED] = [published.get(key, [np.nan] * len(PUBLISHED)) for key in zip(table["kind"], table["steps"])]
        tables.append(table.assign(model=model, label=run.label_of(model)))
    return stacked(tables)[COLUMNS] if tables else pd.DataFrame(columns=COLUMNS)


def detection_exhibit(run: Run, table: pd.DataFrame) -> Exhibit:
    """Table 3 as the paper prints it, for each model."""
    caption = "Detection of memorized samples by the content and motion magnitudes, after some denoising steps."
    unguided = [run.label_of(model) for model in run.models if model not in set(table["model"])]
    left_out = [f"No guidance was recorded for {', '.join(unguided)}."] if unguided else []
    if table.empty:
        return Exhibit(
            caption, " ".join([*left_out, "Detection needs a model that generates from prompts here."]), pd.DataFrame()
        )
    cells: dict[tuple[str, str], dict[str, str]] = {}

    def put(label: str, steps: int, is_all: bool, kind: str, values: tuple[float, ...]) -> None:
        row = cells.setdefault((label, f"all {steps}" if is_all else str(steps)), {})
        row |= {f"{kind.capitalize()} {heading}": number(value) for heading, value in zip(MEASURES.values(), values)}

    for row in table.itertuples():
        put(row.label, row.steps, row.all_steps, row.kind, (row.auc, row.f1, row.seconds))
    has_published = table["published_auc"].notna().any()
    for (kind, steps), values in TABLE_3.items() if has_published else ():
        put("Published", steps, steps == ALL_STEPS, kind, values)
    devices = ", ".join(sorted(set(table["device"].dropna()) - {""}))
    notes = [
        f"A sample is memorized if its pair is above {THRESHOLDS['content']} by GSSCD, or {THRESHOLDS['motion']} by OFS-3.",
        *(_counts_note(label, kind, rows) for (label, kind), rows in table.groupby(["label", "kind"], sort=False)),
        below_chance_note(table["auc"], table["steps"] > 1),
        "The threshold of F1 is chosen on other prompts.",
        f"Times are for one sample, measured on: {devices}." if devices else "",
        *left_out,
        methods_note(*(table.loc[table["kind"] == kind, "method"] for kind in SCORES)),
        f"{SOURCE} The paper names neither their model nor its GPU." if has_published else "",
    ]
    rows = [{"Model": label, "Steps": steps, **row} for (label, steps), row in cells.items()]
    return Exhibit(caption, " ".join(filter(None, notes)), pd.DataFrame(rows))


def _counts_note(label: str, kind: str, rows: pd.DataFrame) -> str:
    """How many samples the rows of one model and kind rest on, and why a value is missing."""
    first = rows.iloc[0]
    counts = f"{first['n_positive']:,} of {first['n_positive'] + first['n_negative']:,} samples are memorized"
    return f"{label}, {kind}: {'; '.join([counts, *filter(None, rows['reason'].unique())])}."
