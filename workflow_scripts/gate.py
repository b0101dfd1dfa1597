"""Compare the verdict with that of another run and with the limits of the configuration. Fail if a model is worse."""

from pathlib import Path

from vidmem._audit.report.verdict_file import read_verdict
from vidmem._base.logs import save_status, start_logging
from vidmem._base.store import save_csv, save_text
from vidmem._tools.gate.differences import method_note
from vidmem._tools.gate.rows import gate_text
from vidmem._tools.gate.table import gate_table


def gate(verdict: Path, against: str, section: dict, level: float, destination: Path) -> bool:
    """Write the table and the page beside the verdict. Return whether every model passes."""
    table_file, page = destination.with_suffix(".csv"), destination.with_suffix(".txt")
    for path in (table_file, page):  # a refusal must not leave the page of another comparison
        path.unlink(missing_ok=True)
    now = read_verdict(verdict, "verdict")
    before = read_verdict(against, "against") if against else None
    table = gate_table(now, before, section, level)
    save_csv(table_file, table)
    save_text(page, gate_text(table, now["models"], method_note(now, before)) + "\n")
    return bool(len(table)) and bool(table["passes"].all())


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, verdict = snakemake.params, Path(snakemake.input.verdict)
    passed = gate(verdict, params.against, params.gate, params.level, verdict.with_name("gate"))
    save_status(snakemake.log[0], int(not passed))
