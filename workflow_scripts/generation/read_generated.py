"""Read one shard of the samples that were generated elsewhere, from a list or a folder."""

from typing import Any

from vidmem._audit.pipeline.files import kinds_in
from vidmem._audit.stages.read import read_samples
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    kinds = kinds_in(snakemake.output)
    read_samples(open_run(snakemake), snakemake.wildcards.model, snakemake.wildcards.shard, kinds)
