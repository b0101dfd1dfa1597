"""Make the baselines of the inversions: membership scores of the inverted images, plain samples, and their sampler."""

from typing import Any

from vidmem._invmm.stages import probe_model
from vidmem._run.opened import open_run
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run, snakemake.wildcards.inversion)
    probe_model(run, snakemake.wildcards.inversion, device)
