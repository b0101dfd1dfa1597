"""Group the duplicates of a corpus, choose what to keep, and write the tables and the page."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.duplicates.answer_stage import write_duplicates

if "snakemake" in globals():
    snakemake: Any
    write_duplicates(open_run(snakemake))
