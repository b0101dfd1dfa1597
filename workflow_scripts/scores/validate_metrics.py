"""Score all pairs with a known answer."""

from typing import Any

from vidmem._audit.stages.score import validate_metrics
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    validate_metrics(open_run(snakemake), snakemake.wildcards.corpus)
