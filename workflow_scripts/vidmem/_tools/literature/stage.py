"""The stage of `vidmem literature`; see _run/opened.py."""

from __future__ import annotations

from functools import partial

from ..._audit.decide.results import Results
from ..._audit.pipeline.settings import settings_of
from ..._audit.stages.scans import scans_of
from ..._run import paths
from ..._run.opened import OpenRun
from .display import save_literature
from .table import literature_table


def show_literature(run: OpenRun) -> None:
    """Make the table of the numbers by which other papers measure memorization."""
    # A full search needs the whole configuration. The parameter `settings` lacks the sharding.
    results = Results(run.audit.root, run.files, run.config)
    settings = partial(settings_of, weights=run.weights, threads=run.threads, device=run.device)
    with scans_of(run):
        table = literature_table(results, settings)
        save_literature(results, table, run.path(paths.LITERATURE, ending="csv"), run.path(paths.LITERATURE, ending="txt"))
