"""Look up a part of a corpus among its training items, and test the similar pairs by their pixels."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.duplicates.search_stages import search_duplicates

if "snakemake" in globals():
    snakemake: Any
    search_duplicates(open_run(snakemake), snakemake.params.corpus, int(snakemake.wildcards.part))
