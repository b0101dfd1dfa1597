"""Results that were copied without their dates all get one date. Otherwise the order of the copy decides what is repeated.

Snakemake's --touch is no substitute, because it makes outdated results pass for current ones, too.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ...._base.file_dates import date_copy
from ...._run import paths
from ..patching import patch
from ..plan import Plan


@patch(uses={"snakemake.io": ["IOFile(file, rule)"]}, without="Copy results with their dates, as `cp -a` does.")
def date_copied_results(workflow: Any, root: str, weights: Iterable[Path]) -> None:
    """Give one date to some `weights` and to the files below `root`, if they were made elsewhere and have lost their dates."""
    if _are_copied(Plan(workflow), root):
        date_copy([Path(root), *weights])


def _are_copied(plan: Plan, root: str) -> bool:
    """Whether results lie here of which Snakemake has no records."""
    from snakemake.io import IOFile

    tables = [table.as_posix() for table in (paths.SET / "*.parquet").find(root)]
    return bool(tables) and all(plan.recorded_parameters(IOFile(table, None)) is None for table in tables)
