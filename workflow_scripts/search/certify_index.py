"""Measure the recall of an index against exact search, on a sample of the searched clips. Too low a recall stops the run."""

from typing import Any

from vidmem._audit.stages.certificate import certify_index
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    certify_index(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.kind)
