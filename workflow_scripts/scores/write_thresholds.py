"""Write the thresholds in force on every corpus."""

from typing import Any

from vidmem._audit.stages.thresholds import write_thresholds
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    write_thresholds(open_run(snakemake))
