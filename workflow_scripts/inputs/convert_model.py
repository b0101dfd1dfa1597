"""Convert an official checkpoint of a model that diffusers does not support into a folder in diffusers form."""

from typing import Any

from vidmem._models.stages.convert import convert_model
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    convert_model(open_run(snakemake), snakemake.wildcards.conversion)
