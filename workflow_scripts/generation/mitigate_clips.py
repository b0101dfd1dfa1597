"""Generate one shard of the most copied prompts again, with text embeddings that are adjusted at the first step."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.mitigation.stages import mitigate_clips
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run, snakemake.params.mitigation["model"])
    mitigate_clips(run, snakemake.wildcards.mitigation, int(snakemake.wildcards.shard), device)
