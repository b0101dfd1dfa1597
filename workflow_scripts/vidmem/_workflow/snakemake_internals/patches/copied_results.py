"""Results that were copied without their dates all get one date. Otherwise the order of the copy decides what is repeated.

Snakemake's --touch is no substitute, because it makes outdated results pass for current ones, too.
"""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from ...._base.file_dates import LONG_AGO_S, whole_files
from ...._run import paths
from ..patching import patch
from ..plan import Plan

COPIED_S = 0.2
"""A file has lost its date if that date is within so many seconds of the time at which the file system got the file."""


@patch(uses={"snakemake.io": ["IOFile(file, rule)"]}, without="Copy results with their dates, as `cp -a` does.")
def date_copied_results(workflow: Any, root: str, weights: Iterable[Path]) -> None:
    """Give one date to some `weights` and to the files below `root`, if they were made elsewhere and have lost their dates."""
    if not _are_copied(Plan(workflow), root):
        return
    states = [(path, path.stat()) for path in whole_files([Path(root), *weights])]
    oldest = min(state.st_mtime_ns for _, state in states if state.st_mtime > LONG_AGO_S)
    for path, state in states:
        if abs(state.st_ctime - state.st_mtime) < COPIED_S:
            with contextlib.suppress(PermissionError):
                os.utime(path, ns=(oldest, oldest))


def _are_copied(plan: Plan, root: str) -> bool:
    """Whether results lie here of which Snakemake has no records."""
    from snakemake.io import IOFile

    tables = [table.as_posix() for table in (paths.SET / "*.parquet").find(root)]
    return bool(tables) and all(plan.recorded_parameters(IOFile(table, None)) is None for table in tables)
