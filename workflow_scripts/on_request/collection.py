"""Was a collection of the user's clips in the training data of the models of an audit?"""

from typing import Any

from vidmem._base.logs import save_status
from vidmem._run.opened import open_run
from vidmem._tools.collection.stage import collection
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run)
    status = collection(run, snakemake.input.weights, device)
    save_status(snakemake.log[0], status)
