"""Search a part of the excerpts of a corpus by motion."""

from typing import Any

from vidmem._audit.stages.baseline import search_real_motion
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    search_real_motion(open_run(snakemake), snakemake.wildcards.corpus, int(snakemake.wildcards.part))
