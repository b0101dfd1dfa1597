"""Verify the best pairs of a part of a set by their pixels."""

from typing import Any

from vidmem._audit.stages.verify import verify_matches
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    verify_matches(open_run(snakemake), snakemake.wildcards.set, int(snakemake.wildcards.part))
