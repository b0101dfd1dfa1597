"""Compute SSCD descriptors of regions of the frames of one shard: of the clips that are looked up, or of all clips."""

from typing import Any

from vidmem._audit.stages.regions import describe_regions
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    describe_regions(open_run(snakemake), snakemake.wildcards.set, snakemake.wildcards.shard)
