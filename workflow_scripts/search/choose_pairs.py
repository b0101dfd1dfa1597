"""Pair each sample of a set with one training item, and with a mismatched one for the baseline."""

from typing import Any

from vidmem._audit.stages.pairs import choose_pairs
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    choose_pairs(open_run(snakemake), snakemake.wildcards.set)
