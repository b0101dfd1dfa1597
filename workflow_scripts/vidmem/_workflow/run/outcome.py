"""Whether the stored results answer what was asked. All jobs can succeed, and yet the run must end with an error."""

from __future__ import annotations

import sys
from contextlib import suppress

from ..._config.audit import Audit
from ..._report.empty_audit import nothing_compared
from ..._report.exhibits.undrawn import is_drawn
from ..._run import paths
from ..._upgrade.verdicts import load_verdict
from ..snakemake_internals.directives import refusal
from .context import Run

PAGES = {
    "preflight": "json",
    "part": "csv",
    "gate": "csv",
    "find": "csv",
    "collection": "json",
    "hidden": "csv",
    "trial": "json",
    "content": "csv",
    "literature": "csv",
    "duplicates": "csv",
    "split": "csv",
}
"""Target that prints a page -> ending of the file with the same content."""


def remove_gate_result(run: Run) -> None:
    """Delete the result of an earlier gate before a new one. If the audit fails, a CI job must not publish the earlier pass."""
    for path in paths.GATE_FILES if "gate" in run.invocation.targets else ():
        with suppress(OSError):  # a later check says that the results cannot be written
            path.below(run.audit.root).unlink()


def why_verdict_is_empty(audit: Audit) -> str:
    """Why the stored verdict compared nothing; '' if it compared something, or if there is none."""
    verdict = paths.VERDICT.below(audit.root)
    return nothing_compared(load_verdict(verdict), audit.prompted) if verdict.exists() else ""


def undrawn_figures(run: Run) -> list[str]:
    """Paths of the figures that failed, whose pictures say why; none for a page such as that of find, which shows no figure."""
    targets = run.invocation.targets
    if targets and targets <= PAGES.keys():
        return []
    figures = paths.FIGURE.find(run.audit.root) + paths.PAPER_FILE.find(run.audit.root, name="*.png")
    return [str(path) for path in figures if not is_drawn(path)]


def failed_figures(run: Run) -> list[str]:
    """Paths of the figures that failed in this run. The next run draws them again."""
    made = {path for job in run.plan.jobs() for path in job.output}
    return [path for path in undrawn_figures(run) if path in made]


def check_outcome(run: Run) -> None:
    """End a run with an error if its audit compared nothing, or a figure failed: a pipeline must not take it for a result."""
    targets = run.invocation.targets
    if (not targets or "all" in targets) and (why := why_verdict_is_empty(run.audit)):
        raise refusal("The audit has nothing to compare.", why)
    if failed := failed_figures(run):
        hint = f"Each picture says why; {run.audit.path(paths.LOG, job='show_*')} have more."
        raise refusal("Some figures could not be drawn.", *failed, hint)


def exit_with_answer(run: Run) -> None:
    """End the process with the status of a question such as `gate`, unless that is 0. No job failed, so no error is printed."""
    asked = [
        paths.LOG.below(run.audit.root, job=name).with_suffix(".status") for name in PAGES if name in run.invocation.targets
    ]
    if status := max((int(file.read_text(encoding="utf-8")) for file in asked if file.exists()), default=0):
        sys.exit(status)
