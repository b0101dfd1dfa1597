"""Make sure that a model is on this machine, and record the hash of each of its files."""

from typing import Any

from vidmem._models.stages.fetch import fetch_model
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    fetch_model(open_run(snakemake), snakemake.wildcards.model)
