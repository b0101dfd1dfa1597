"""Pool the keyframes of each clip in one block of a large corpus."""

from typing import Any

from vidmem._audit.stages.curation import pool_clips
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    pool_clips(open_run(snakemake), snakemake.wildcards.corpus, int(snakemake.wildcards.block))
