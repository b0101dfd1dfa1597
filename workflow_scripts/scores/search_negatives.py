"""Search a part of the excerpts of a corpus by content, and verify them."""

from typing import Any

from vidmem._audit.stages.baseline import search_negatives
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    search_negatives(open_run(snakemake), snakemake.wildcards.corpus, int(snakemake.wildcards.part))
