"""The rows that the report page shows: one for each sample, each training clip, each model and each label."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

import pandas as pd

from ...._datasets.sample_provenance import file_of
from ...._metrics.registry import KINDS
from ...calibrate.labels import label_rows_of

_MARKS = ("verified", "memorized", "contested", "rare", "shared", "scene", "dismissed", "untested")
"""Columns of the findings that a match on the page has wherever they are set."""


def sample_rows(
    models: Sequence[str], clips: Sequence[pd.DataFrame], scores: Sequence[pd.DataFrame], metrics: Mapping[str, str]
) -> list[dict[str, Any]]:
    """A row for every generated clip, with its best match by content and by motion.

    Args:
        clips, scores: clip table and table of scores of each model.
        metrics: kind -> metric of the verdict.
    """
    rows = []
    for model, made, table in zip(models, clips, scores, strict=True):
        best = {kind: best_match_by_clip(table[table["metric"] == metric]) for kind, metric in metrics.items()}
        for clip in made.sort_values("clip_id").itertuples():
            row = {"model": model, "id": clip.clip_id, "prompt": clip.caption, "file": file_of(clip.provenance),
                   "split": clip.split, "reason": clip.reason}  # fmt: skip
            rows.append(row | {kind: own.get(clip.clip_id) for kind, own in best.items()})
    return rows


def best_match_by_clip(scores: pd.DataFrame) -> dict[str, dict[str, Any]]:
    """Generated clip -> its best match by one metric. A clip no window of which can carry a verdict has none."""
    return {
        row.clip_id: {"score": round(float(row.value), 3), "match": row.match, "verdict": bool(row.verdict), "view": row.view,
                      "frames": [int(row.reference_frame), int(row.query_frame)]}
        | {key: int(value) for key in _MARKS if (value := getattr(row, key, 0)) > 0}
        for row in scores[scores["value"].notna() & (scores["match"] != "")].itertuples()
    }  # fmt: skip


def clip_records(training: pd.DataFrame) -> list[dict[str, Any]]:
    """What the page says of every training clip.

    Args:
        training: table of training_rows.
    """
    about = [f"{kind}_{name}" for kind in KINDS for name in ("score", "threshold", "model", "generated", "times")]
    shown = training[["clip_id", "source", "file", "start_s", "caption", "copies", "answer", *about]].round({"start_s": 3})
    records = shown.astype(object).where(shown.notna(), None).to_dict("records")
    # Only a matched clip needs what the viewer shows of its pair. A large corpus would fill the page.
    of_pair = training.filter(regex="_(training_s|generated_s|verified)$").apply(pd.to_numeric, errors="coerce").fillna(0)
    pairs = (dict(zip(of_pair.columns, values)) for values in of_pair.to_numpy().tolist())
    is_matched = training[[f"{kind}_times" for kind in KINDS]].any(axis=1)
    return [one | more if matched else one for one, more, matched in zip(records, pairs, is_matched)]


def clips_of_models(rows: Iterable[Mapping[str, Any]], verdict: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Number of generated clips of every model, how many have a score by kind, and its thresholds by kind.

    Args:
        rows: see sample_rows.
        verdict: verdict of the audit.
    """
    found: dict[str, dict[str, Any]] = {}
    for name, about in verdict["models"].items():
        limits = {kind: about[kind]["definition"]["threshold"] for kind in KINDS}
        found[name] = {"clips": 0, "scored": dict.fromkeys(KINDS, 0), "limits": limits}
    for row in rows:
        own = found[row["model"]]
        own["clips"] += 1
        for kind in KINDS:
            own["scored"][kind] += row[kind] is not None
    return found


def labels_for_viewer(path: str | None) -> list[tuple[str, ...]]:
    """Both names, label and kind of each row of a file of labels. The viewer saves them again, so that one file has all."""
    return [row[1:] for row in label_rows_of(path)] if path else []
