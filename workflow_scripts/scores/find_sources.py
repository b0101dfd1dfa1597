"""Group the files of a corpus into training sources."""

from typing import Any

from vidmem._audit.stages.sources import find_sources
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    find_sources(open_run(snakemake), snakemake.wildcards.corpus)
