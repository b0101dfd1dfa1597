"""Bring the weights that the run has chosen to its results, and check their hash."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._weights.stage import fetch_weights

if "snakemake" in globals():
    snakemake: Any
    fetch_weights(open_run(snakemake), snakemake.wildcards.name)
