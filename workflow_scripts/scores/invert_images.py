"""Invert one shard of a model's targets: find noise that reproduces each target, and its distance from the prior."""

from typing import Any

from vidmem._invmm.stages import invert_images
from vidmem._run.opened import open_run
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run, snakemake.wildcards.inversion)
    invert_images(run, snakemake.wildcards.inversion, int(snakemake.wildcards.shard), device)
