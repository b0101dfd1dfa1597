"""Write a page of everything that the configured audit needs, and whether it is here. Fail if something is missing."""

from typing import Any

from vidmem._base.logs import save_status
from vidmem._run.opened import open_run
from vidmem._workflow.preflight.stage import preflight

if "snakemake" in globals():
    snakemake: Any
    status = preflight(open_run(snakemake))
    save_status(snakemake.log[0], status)
