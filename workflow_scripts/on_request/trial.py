"""Generate one real sample of each model at few steps, and write its time and peak memory. Fail if a model makes none."""

from typing import Any

from vidmem._base.logs import save_status
from vidmem._models.stages.generate import trial
from vidmem._run.opened import open_run
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run, only_generates=True)
    status = trial(run, device)
    save_status(snakemake.log[0], status)
