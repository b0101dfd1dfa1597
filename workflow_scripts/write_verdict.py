"""Write the machine-readable verdict of the audit after a check against its schema."""

from pathlib import Path

from vidmem.analysis._statement import save_verdict
from vidmem.analysis.results import Results
from vidmem.base.logs import start_logging

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    save_verdict(Results(Path(snakemake.output[0]).parent, snakemake.input, snakemake.params.settings), *snakemake.output)
