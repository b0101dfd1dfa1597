"""Draw clips of a large corpus, which show what all its clips share and how many resemble each one."""

from typing import Any

from vidmem._audit.stages.curation import sample_clips
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    sample_clips(open_run(snakemake), snakemake.wildcards.corpus)
