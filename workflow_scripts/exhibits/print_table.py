"""Write one table in Markdown and LaTeX."""

from typing import Any

from vidmem._report.stages.printed_tables import print_table
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    print_table(open_run(snakemake), snakemake.wildcards.name)
