"""Find where the best match of each clip shows a part of a training clip, and for how long: for a part of a set."""

from typing import Any

from vidmem._audit.stages.sharpen import sharpen_regions
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    sharpen_regions(open_run(snakemake), snakemake.wildcards.set, int(snakemake.wildcards.part))
