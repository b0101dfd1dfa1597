"""Count the near captions between two blocks of a large corpus, or within one."""

from typing import Any

from vidmem._audit.stages.curation import compare_captions
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    compare_captions(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.tile)
