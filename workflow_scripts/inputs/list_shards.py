"""List the shards of a set of clips for the stages that read all shards."""

from typing import Any

from vidmem._audit.stages.shard_lists import list_shards
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    list_shards(open_run(snakemake), snakemake.wildcards.set, snakemake.wildcards.kind)
