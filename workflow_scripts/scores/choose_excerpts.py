"""Choose the negatives of a corpus of whole videos."""

from typing import Any

from vidmem._audit.stages.excerpts import choose_excerpts
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    choose_excerpts(open_run(snakemake), snakemake.wildcards.corpus)
