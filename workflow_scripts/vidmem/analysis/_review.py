"""What a person's decisions changed in a verdict."""

from __future__ import annotations

from copy import copy
from typing import Any

import pandas as pd

from ._decisions import listed_decisions
from ._grades import COPY, SCENE, UNRELATED
from ._segments import matches_table
from .results import Results


def review_part(run: Results, model: str, matches: pd.DataFrame) -> dict[str, Any]:
    """The key `reviewed` of a model's verdict; {} without decisions. `matches` is the matches_table of the run."""
    if not (listed := listed_decisions(run.settings["labels"]["file"])):
        return {}
    unreviewed, decided, keys = copy(run), run._decided(model), ["kind", "generated_id", "training_id"]
    unreviewed.settings, unreviewed.models = {**run.settings, "labels": {"file": None}}, {model: run.models[model]}
    before = matches_table(unreviewed, sorted({*matches["kind"]})).sort_values(["verified", "flagged"], kind="stable")
    findings, found = dict(zip(before[keys].itertuples(index=False, name=None), before["finding"])), dict[tuple, dict]()
    for row in matches[matches["model"] == model].sort_values("score").to_dict("records"):
        if now := decided.get(key := (row["kind"], row["generated_id"], row["training_id"])):
            is_flagged, is_motion = row["score"] >= row["threshold"], row["kind"] == "motion"
            by_score = (COPY if is_motion else SCENE) if is_flagged else SCENE if is_motion and now == SCENE else UNRELATED
            named = {name: row[name] for name in ("kind", "generated_file", "training_file")}
            found[key] = named | {"was": findings.get(key) or by_score, "now": now}
    changed = [one for _, one in sorted(found.items()) if one["was"] != one["now"]]
    return {"reviewed": {"n": len(found), "of": len(listed), "changed": changed}}
