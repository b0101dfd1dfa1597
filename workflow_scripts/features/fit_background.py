"""Measure the motion that the clips of a corpus have in common."""

from typing import Any

from vidmem._audit.stages.background import fit_background
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    fit_background(open_run(snakemake), snakemake.wildcards.corpus)
