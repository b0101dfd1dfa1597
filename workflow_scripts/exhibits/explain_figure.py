"""Draw a picture that says why a figure would show nothing."""

from typing import Any

from vidmem._report.stages.empty_figure import explain_figure
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    explain_figure(open_run(snakemake), snakemake.wildcards.name, snakemake.params.reason)
