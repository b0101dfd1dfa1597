"""List the files that the stated parts of the sources consist of, and say which of them are there."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._workflow.part_files import part

if "snakemake" in globals():
    snakemake: Any
    part(open_run(snakemake))
