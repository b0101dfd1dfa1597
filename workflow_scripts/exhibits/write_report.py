"""Write the report page of the audit."""

from typing import Any

from vidmem._report.stages.page import write_page
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    write_page(open_run(snakemake))
