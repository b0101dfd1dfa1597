"""Store the frames of one shard of a corpus for the training of a reference model."""

from typing import Any

from vidmem._audit.stages.read import read_training_frames
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    read_training_frames(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.shard)
