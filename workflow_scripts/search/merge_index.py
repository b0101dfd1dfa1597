"""Merge the parts of a FAISS index of a corpus. The inverted lists go to a file of their own."""

from typing import Any

from vidmem._audit.stages.index import merge_index
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    merge_index(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.kind)
