"""Find the best matches of a part of a set in its corpus, by regions of frames."""

from typing import Any

from vidmem._audit.stages.search import search_regions
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    search_regions(open_run(snakemake), snakemake.wildcards.set, int(snakemake.wildcards.part))
