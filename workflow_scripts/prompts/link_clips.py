"""Link the near-duplicate clips of two blocks of a large corpus, or of one."""

from typing import Any

from vidmem._audit.stages.curation import link_clips
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    link_clips(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.tile)
