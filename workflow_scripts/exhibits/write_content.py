"""Write the answer on content without waiting for motion."""

from typing import Any

from vidmem._report.stages.content import write_content
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    write_content(open_run(snakemake))
