"""List negative prompts, for which no clip was planted. They come from a list or are drawn from a grammar.

The negatives of a model that starts from a frame are held-out videos."""

from typing import Any

from vidmem._models.stages.prompts import list_negatives
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    list_negatives(open_run(snakemake), snakemake.wildcards.model)
