"""List the distinct captions of a large corpus with their targets, and weigh their n-grams."""

from typing import Any

from vidmem._audit.stages.curation import collect_captions
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    collect_captions(open_run(snakemake), snakemake.wildcards.corpus)
