"""The table of findings, from which all answers and tables of matches are read."""

from __future__ import annotations

from ..._base.store import save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..decide.results import Results
from ..pipeline import decide as step
from .scans import scans_of


def decide(run: OpenRun) -> None:
    """Decide on every sample, and on the real items of the baseline."""
    with scans_of(run):
        save_table(run.path(paths.FINDINGS), step.decide(Results.of(run)))
