"""Find the best matches of a part of a set in its corpus, by frames or in whole videos."""

from typing import Any

from vidmem._audit.stages.search import search_content
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    search_content(
        open_run(snakemake), snakemake.wildcards.set, int(snakemake.wildcards.part), has_inputs=bool(snakemake.input.given)
    )
