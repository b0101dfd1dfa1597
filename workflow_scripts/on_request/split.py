"""Split a folder into training and held-out data, without duplicates or leaks."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.split.stage import split

if "snakemake" in globals():
    snakemake: Any
    split(open_run(snakemake))
