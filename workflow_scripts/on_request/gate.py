"""Compare the verdict with that of another run and with the limits of the configuration. Fail if a model is worse."""

from typing import Any

from vidmem._base.logs import save_status
from vidmem._run.opened import open_run
from vidmem._tools.gate.stage import gate

if "snakemake" in globals():
    snakemake: Any
    status = gate(open_run(snakemake))
    save_status(snakemake.log[0], status)
