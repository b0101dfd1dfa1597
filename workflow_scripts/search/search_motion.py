"""Find the best motion matches of a part of a set in its corpus."""

from typing import Any

from vidmem._audit.stages.search import search_motion
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    search_motion(
        open_run(snakemake), snakemake.wildcards.set, int(snakemake.wildcards.part), has_inputs=bool(snakemake.input.content)
    )
