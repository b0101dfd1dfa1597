"""Measure how many near-duplicates the index of a corpus finds, on a sample of its items."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.duplicates.search_stages import certify_duplicates

if "snakemake" in globals():
    snakemake: Any
    certify_duplicates(open_run(snakemake), snakemake.params.corpus)
