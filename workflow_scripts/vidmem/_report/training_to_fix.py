"""What to do before the next training about the training items that a model has memorized."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from types import MappingProxyType
from typing import Any

import pandas as pd

from .._metrics.registry import KINDS
from .._records.outputs.findings import TRAINING_TO_FIX

COLUMNS = TRAINING_TO_FIX.names_before("group")
KEEP_ONE, MERGE, TRAIN_LESS, LOOK_AT_IT = "keep one copy", "merge it with them", "train less on it", "look at it"
"""The actions. Only the first two remove anything."""


def clips_to_fix(
    training: pd.DataFrame, signals: pd.DataFrame, chance: Mapping[tuple[str, str], float] = MappingProxyType({}),
    unprompted: Collection[str] = (),
) -> pd.DataFrame:  # fmt: skip
    """A row for every training clip that is the best match of a generated one, those replayed most often first.

    Args:
        training: table of training_rows.
        signals: the duplicates of training clips: their ids as `target`, and their numbers as n_near_duplicate_clips.
        chance: corpus and kind -> highest score of a real clip that no model saw. Nobody should drop a clip for less.
        unprompted: not read; no advice depends on captions.

    Returns:
        Table of COLUMNS. Files and captions are untrusted.
    """
    known = signals.drop_duplicates("target").set_index("target").reindex(training["clip_id"])
    duplicates = known.get("n_near_duplicate_clips", pd.Series(index=known.index, dtype=float)).fillna(0).astype(int)
    rows = []
    for row in training.assign(near_duplicates=duplicates.to_numpy()).to_dict("records"):
        found = [kind for kind in KINDS if row[f"{kind}_verdict"] and row[f"{kind}_times"]
                 and not row[f"{kind}_score"] <= chance.get((row["corpus"], kind), 0.0)]  # fmt: skip
        found = sorted({*found, "content"}) if row.get("content_verified") or row.get("content_memorized") else found
        if found:
            kind = max(found, key=lambda kind: row[f"{kind}_score"])
            best = {name: row[f"{kind}_{name}"] for name in ("score", "model", "generated", "generated_file")}
            action, reason = advice(row)
            if row.get("content_verified") == 0 and action != KEEP_ONE:
                action, reason = LOOK_AT_IT, "a sample is flagged, but is not a verified copy"
                if row.get("content_memorized"):
                    reason = "a sample singles it out, but is not a verified copy"
            times = row.get("content_verified") or max(row[f"{kind}_times"] for kind in found)
            rows.append(row | best | {"kind": " and ".join(found), "times": times, "action": action, "reason": reason})
    table = pd.DataFrame(rows, columns=COLUMNS)
    return table.sort_values(["times", "score", "clip_id"], ascending=[False, False, True]).reset_index(drop=True)


def advice(row: Mapping[str, Any]) -> tuple[str, str]:
    """What to do about a memorized training item, and why. Duplication is the strongest known cause, so it comes first.

    Args:
        row: copies, how often the corpus lists the item, and near_duplicates, the number of its duplicates.

    >>> advice({"copies": 64, "near_duplicates": 0})
    ('keep one copy', 'it was duplicated 64 times in training')
    """
    if row["copies"] > 1:
        return KEEP_ONE, f"it was duplicated {row['copies']} times in training"
    if count := row["near_duplicates"]:
        return MERGE, f"it has {count} duplicate{'s' * (count > 1)}; keep one of the files that versions.csv lists for it"
    return TRAIN_LESS, "it has no duplicate: take an earlier checkpoint, or train with fewer repeats or more data"
