"""The stages of detection at the first steps; see _run/opened.py."""

from __future__ import annotations

from ..._audit.decide.results import Results
from ..._base.store import save_table
from ..._run import paths
from ..._run.opened import OpenRun
from .tables import judged_tables, probed_models


def judge_detectors(run: OpenRun) -> None:
    """Measure how well the detectors find memorization, and list what is not defined for each model."""
    results = Results.of(run)
    for name, table in judged_tables(results, probed_models(results)).items():
        save_table(run.path(paths.DETECTION_TABLE, name=name), table)
