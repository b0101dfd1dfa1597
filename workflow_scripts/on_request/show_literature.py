"""Make the table of the numbers by which other papers measure memorization."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.literature.stage import show_literature

if "snakemake" in globals():
    snakemake: Any
    show_literature(open_run(snakemake))
