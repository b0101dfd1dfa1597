"""Keep the best candidates by motion from all slices of a large corpus."""

from typing import Any

from vidmem._audit.stages.slices import merge_motion
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    merge_motion(open_run(snakemake), snakemake.wildcards.set)
