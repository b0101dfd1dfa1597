"""Estimate the cost of the configured audit from its configuration and lists, at measured rates. No stage is run."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._workflow.estimate.stage import estimate

if "snakemake" in globals():
    snakemake: Any
    estimate(open_run(snakemake))
