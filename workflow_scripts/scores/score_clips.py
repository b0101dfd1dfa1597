"""Score one set of clips against its best matches in the corpus."""

from typing import Any

from vidmem._audit.stages.score import score_clips
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    score_clips(open_run(snakemake), snakemake.wildcards.set)
