"""List the prompts of a model: captions of its corpus, a user's file, or no text for an unconditional model."""

from typing import Any

from vidmem._models.stages.prompts import list_prompts
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    list_prompts(open_run(snakemake), snakemake.wildcards.model)
