"""Compare the verdict with that of another run and with the limits of the configuration. Fail if a model is worse."""

from pathlib import Path

from vidmem._base.logs import save_status, start_logging
from vidmem._base.store import save_csv, save_json, save_text
from vidmem._records.outputs.tools import GATE_FILES
from vidmem._report.verdict_file import read_verdict
from vidmem._tools.gate.markdown import gate_markdown
from vidmem._tools.gate.record import Record, gate_record, gate_table, refusal_record
from vidmem._tools.gate.text import gate_text
from vidmem.errors import VidmemError


def gate(verdict: Path, against: str, section: dict, level: float, destination: Path) -> bool:
    """Write the result beside the verdict. Return whether every model passes. A refusal has only JSON and Markdown."""
    for name in GATE_FILES:  # a refusal must not leave the page of another comparison
        destination.with_name(name).unlink(missing_ok=True)
    try:
        now = read_verdict(verdict, "verdict")
        record = gate_record(now, read_verdict(against, "against") if against else None, section, level)
    except VidmemError as error:
        save_record(refusal_record(error), destination)
        raise
    save_csv(destination.with_suffix(".csv"), gate_table(record))
    save_text(destination.with_suffix(".txt"), gate_text(record) + "\n")
    save_record(record, destination)
    return record["outcome"] == "pass"


def save_record(record: Record, destination: Path) -> None:
    """Write a record as Markdown and as JSON."""
    save_text(destination.with_suffix(".md"), gate_markdown(record))
    save_json(destination.with_suffix(".json"), record)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, verdict = snakemake.params, Path(snakemake.input.verdict)
    passed = gate(verdict, params.against, params.gate, params.level, verdict.with_name("gate"))
    save_status(snakemake.log[0], int(not passed))
