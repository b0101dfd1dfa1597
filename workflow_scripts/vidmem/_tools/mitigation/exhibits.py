"""Memorization before and after every mitigation, with its cost."""

from __future__ import annotations

import pandas as pd

from ..._audit.search.scores import VerdictRule
from ..._report.exhibits.run import Run
from ..._run import paths
from .comparison import COLUMNS, Side, mitigation_row


def make(run: Run) -> None:
    """Make the table of a run. Without mitigations it is empty."""
    rules, rows = {kind: VerdictRule.of(run.settings[kind]) for kind in run.kinds}, []
    for name, plan in run.settings["mitigations"].items():
        before, after = (side_of(run, clips) for clips in (f"generated-{plan['model']}", f"mitigated-{name}"))
        adjusted = run.parts(paths.ADJUSTMENTS(set=f"mitigated-{name}"))
        rows.append(mitigation_row(name, plan, adjusted, before, after, rules, run.interval))
    by_kind = [
        {column.removeprefix(f"{kind}_"): value for column, value in row.items()} | {"kind": kind}
        for row in rows
        for kind in rules
        if pd.notna(row[f"{kind}_share_before"])
    ]
    run.save_table("mitigation", pd.DataFrame(rows) if rows else pd.DataFrame(columns=COLUMNS), pd.DataFrame(by_kind))


def side_of(run: Run, clips: str) -> Side:
    """A set of clips without or with mitigation, with its scores."""
    features = run.features(clips, "content")
    return Side(features.clips, run.scores(clips), features)
