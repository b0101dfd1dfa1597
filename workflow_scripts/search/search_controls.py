"""Search one shard of the controls of a large corpus, by content and by motion."""

from typing import Any

from vidmem._audit.stages.calibrate import search_controls
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    search_controls(open_run(snakemake), snakemake.wildcards.corpus, int(snakemake.wildcards.part))
