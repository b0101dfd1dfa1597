"""Make the tables and figures of one subject, such as memorization."""

from typing import Any

from vidmem._report.stages.exhibits import make_exhibits
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    make_exhibits(open_run(snakemake), snakemake.params.subject)
