"""Save the best matches of a model as playable clips, and an index of them."""

from typing import Any

from vidmem._report.stages.clips import save_clips
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    save_clips(open_run(snakemake))
