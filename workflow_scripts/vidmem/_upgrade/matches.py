"""Give the matches of any release today's columns."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pandas as pd

from .._base.store import load_table
from .._metrics.registry import KINDS
from .._records.match import Match
from .._records.verdict import Verdict
from .._report.match_rows import COLUMNS, FLAGS, NUMBERS, SEED, SEED_TYPE, table_of
from .._run import paths
from .layout import former_path

SCORED = ["model", "kind", "generated_id"]
"""The columns that tell the matches of 0.1.0 apart: it has one for each sample and kind."""
NOT_JUDGED = [
    "verified",
    "grade",
    "finding",
    "tested",
    "memorized",
    "training_source",
    "versions",
    "more_versions",
    "reason_code",
    "prompt",
    "seed",
]
"""The columns that 0.1.0 did not store with its scores."""


def has_table_of_matches(verdict: Verdict) -> bool:
    """Whether the audit of a verdict wrote tables/matches.csv, as all have since 0.2.0."""
    return any("coverage" in model for model in verdict["models"].values())


def with_scored_matches(strongest: pd.DataFrame, verdict: Verdict, root: Path | None) -> pd.DataFrame:
    """All matches of an audit of 0.1.0: those that its verdict lists, and the others from its tables of scores.

    Args:
        strongest: the matches that the verdict lists.
        root: the folder of the run; None for a verdict without one.
    """
    scored = table_of(_scored_matches(verdict, root) if root else ()).astype(strongest.dtypes)
    return pd.concat([strongest, scored]).drop_duplicates(SCORED, ignore_index=True).drop(columns=NOT_JUDGED)


def _scored_matches(verdict: Verdict, root: Path) -> Iterator[Match]:
    for name, model in verdict["models"].items():
        file = former_path(paths.SCORES).below(root, set=f"generated-{name}")
        kinds = {model[kind]["definition"]["metric"]: kind for kind in KINDS}
        for row in load_table(file).to_dict("records") if file.is_file() else ():
            if row["metric"] in kinds:
                yield Match(
                    model=name,
                    kind=kinds[row["metric"]],
                    sample=row["clip_id"],
                    source=row["match"],
                    score=row["value"],
                    threshold=row["threshold"],
                    flagged=row["verdict"],
                    view=row.get("view", ""),
                )


def with_all_columns(matches: pd.DataFrame) -> pd.DataFrame:
    """A table of matches in which the columns that its release did not have are null.

    Only a verified copy is known to be memorized, because every copy is.
    """
    missing = [name for name in COLUMNS if name not in matches]
    types = {name: "boolean" if name in FLAGS else "float64" if name in NUMBERS else "string" for name in missing}
    table = matches.assign(**dict.fromkeys(missing)).astype(types | {SEED: SEED_TYPE})
    if "memorized" in missing:
        table.loc[table["verified"], "memorized"] = True
    return table[list(COLUMNS)]
