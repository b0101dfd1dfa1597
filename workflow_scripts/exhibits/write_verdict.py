"""Write the verdict, the statement and the main numbers."""

from typing import Any

from vidmem._report.stages.verdict import write_verdict
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    write_verdict(open_run(snakemake))
