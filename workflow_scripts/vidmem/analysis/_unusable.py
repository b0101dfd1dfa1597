"""Clips that could not be used: how many there are on each side of an audit, and their most common cause."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

import pandas as pd

from ..base.clip_table import is_usable
from ..base.store import load_table, stacked
from ..errors import VidmemError
from ._text import on_one_line

SIDES = {"training": "training items", "held_out": "held-out items", "generated": "samples"}
"""Key in a verdict -> words for its clips."""
LONGEST = 240
"""Letters of a cause. A user's list may state a reason of any length."""


def count_unusable(clips: pd.DataFrame) -> dict[str, Any]:
    """Count the rows of a clip table that cannot be used; see `unusable` in verdict.schema.yaml. {} if there are none.

    Reasons that differ only in their numbers, or in what was noticed besides, are one cause.
    """
    if clips.empty or is_usable(clips).all():
        return {}
    lost = clips[~is_usable(clips)]
    reasons = lost["reason"].str.partition("; ")[0]
    causes = lost["status"] + reasons.str.replace(r"[\d.]+", "", regex=True)
    commonest = (causes == causes.mode().iloc[0]).to_numpy()
    # The smallest one, so that the example does not depend on the order of the shards.
    reason, provenance, status = min(zip(reasons[commonest], lost["provenance"][commonest], lost["status"][commonest]))
    found = {"n": len(lost), "of": len(clips), "status": status, "cause": reason[:LONGEST], "n_cause": int(commonest.sum())}
    return found | ({"file": file} if (file := json.loads(provenance).get("file")) else {})


def cause_of(found: Mapping[str, Any] | None) -> str:
    """The most common cause, to follow a count; '' for a verdict that names none.

    >>> cause_of({"n": 5, "status": "undecodable", "cause": "empty file", "n_cause": 4})
    ' (most often undecodable: empty file)'
    """
    return f" (most often {found['status']}: {on_one_line(found['cause'])})" if found else ""


def unusable_sentences(model: Mapping[str, Any]) -> dict[str, str]:
    """For each side of a model's verdict with unusable clips: their number, their most common cause, and one such file."""
    told = {}
    for side, words in SIDES.items():
        if found := model.get("unusable", {}).get(side):
            reason = on_one_line(found["cause"]).rstrip(".")
            cause = f"Most common cause, in {found['n_cause']} of them: {reason} (status {found['status']})."
            example = f" Example: {on_one_line(found['file'])}" if "file" in found else ""
            told[side] = f"{found['n']} of {found['of']} {words} could not be compared. {cause}{example}"
    return told


def unread_so_far(root: Path) -> list[str]:
    """For a run that ended before its verdict: a sentence on each set of clips with files that could not be read.

    Args:
        root: folder of the run's results.
    """
    told = []
    for kind, side in (("corpus", "training"), ("generated", "generated")):
        for folder in sorted(root.glob(f"data/{kind}-*")):
            with suppress(VidmemError):  # a damaged table is the error of the run
                found = {"unusable": {side: _count_unread(sorted(folder.glob("*.clips.parquet")))}}
                told += [f"{folder.name}: {text}" for text in unusable_sentences(found).values()]
    return told


def _count_unread(tables: Sequence[Path]) -> dict[str, Any]:
    """As count_unusable, without skipped rows. Memory holds one shard and the failed rows."""
    lost, total = [], 0
    for table in tables:
        clips = load_table(table, ["status", "reason", "provenance"]).query("status != 'skipped'")
        lost.append(clips[~is_usable(clips)])
        total += len(clips)
    return found | {"of": total} if lost and (found := count_unusable(stacked(lost))) else {}
