"""Make one shard of the controls of a corpus."""

from typing import Any

from vidmem._audit.stages.controls import make_controls
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    make_controls(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.shard)
