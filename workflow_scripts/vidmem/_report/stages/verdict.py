"""The answer on each model, for programs and for people."""

from __future__ import annotations

from ..._audit.decide.results import Results
from ..._run.opened import OpenRun
from ..statement import save_verdict


def write_verdict(run: OpenRun) -> None:
    """Write the verdict after a check against its schema, with the statement and the main numbers."""
    save_verdict(Results.of(run))
