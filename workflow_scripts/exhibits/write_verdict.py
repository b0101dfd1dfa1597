"""Write the machine-readable verdict of the audit after a check against its schema."""

from pathlib import Path

from vidmem._audit.decide.results import Results
from vidmem._base.logs import start_logging
from vidmem._report.statement import save_verdict

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    save_verdict(Results(Path(snakemake.output[0]).parent, snakemake.input, snakemake.params.settings), *snakemake.output[:2])
