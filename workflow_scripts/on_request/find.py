"""Look up one file of the user in the corpora of a finished audit and among what its models generated."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._tools.find.stage import find

if "snakemake" in globals():
    snakemake: Any
    find(open_run(snakemake))
