"""Generate one shard of a model's clips and record the guidance of every step."""

from typing import Any

from vidmem._models.stages.generate import generate_clips
from vidmem._run.opened import open_run
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run, snakemake.wildcards.model, only_generates=True)
    generate_clips(run, snakemake.wildcards.model, int(snakemake.wildcards.shard), device)
