"""Extract the descriptors or the optical flow of one shard that has been read."""

from typing import Any

from vidmem._audit.pipeline.files import kinds_in
from vidmem._audit.stages.extract import extract_features
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    kinds = kinds_in(snakemake.output)
    extract_features(open_run(snakemake), snakemake.wildcards.set, snakemake.wildcards.shard, kinds)
