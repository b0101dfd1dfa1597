"""Decide on every sample, and on the real items of the baseline."""

from typing import Any

from vidmem._audit.stages.decide import decide
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    decide(open_run(snakemake))
