"""Train one reference model on the planted members of a corpus, and save it in diffusers format with a card."""

from typing import Any

from vidmem._models.stages.train import train_model
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    train_model(open_run(snakemake), snakemake.wildcards.kind)
