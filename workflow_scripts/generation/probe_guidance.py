"""Record the guidance of the first denoising steps for one shard of planted and negative prompts. No clip is generated."""

from typing import Any

from vidmem._models.stages.generate import probe_guidance
from vidmem._run.opened import open_run
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run, snakemake.wildcards.model)
    probe_guidance(run, snakemake.wildcards.model, int(snakemake.wildcards.shard), device)
