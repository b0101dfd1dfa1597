"""The stage of the target `gate`; see _run/opened.py."""

from __future__ import annotations

from ..._base.store import save_csv, save_json, save_text
from ..._report.verdict_file import read_verdict
from ..._run import paths
from ..._run.opened import OpenRun
from ...errors import VidmemError
from .markdown import gate_markdown
from .record import Record, gate_record, gate_table, refusal_record
from .text import gate_text


def gate(run: OpenRun) -> int:
    """Compare the verdict with another one and with the limits. Return the exit status: 0 if every model passes.

    Raises:
        VidmemError: the verdicts cannot be compared. This refusal is saved as JSON and Markdown only.
    """
    for path in paths.GATE_FILES:  # a refusal must not leave the page of another comparison
        run.path(path).unlink(missing_ok=True)
    against = run.parameters["against"]
    try:
        verdict = read_verdict(run.path(paths.VERDICT), "verdict")
        earlier = read_verdict(against, "against") if against else None
        record = gate_record(verdict, earlier, run.parameters["gate"], run.parameters["level"])
    except VidmemError as error:
        _save_record(run, refusal_record(error))
        raise
    save_csv(run.path(paths.GATE, ending="csv"), gate_table(record))
    save_text(run.path(paths.GATE, ending="txt"), gate_text(record) + "\n")
    _save_record(run, record)
    return int(record["outcome"] != "pass")


def _save_record(run: OpenRun, record: Record) -> None:
    save_text(run.path(paths.GATE, ending="md"), gate_markdown(record))
    save_json(run.path(paths.GATE, ending="json"), record)
