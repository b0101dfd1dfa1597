"""Are the copies that the mitigations of an audit removed gone, or only hidden?"""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.mitigation.stages import hidden
from vidmem._workflow.estimate.fitted_models import claim_for_models

if "snakemake" in globals():
    snakemake: Any
    run = open_run(snakemake)
    device = claim_for_models(run)
    hidden(run, device)
