"""Write down all that the searches by motion will ask of a large corpus for one set."""

from typing import Any

from vidmem._audit.stages.slices import gather_motion
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    gather_motion(open_run(snakemake), snakemake.wildcards.set, has_inputs=bool(snakemake.input.content))
