"""Fill one part of a FAISS index with the references of every n-th shard, where n is the number of parts."""

from typing import Any

from vidmem._audit.stages.index import fill_index
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    fill_index(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.kind, int(snakemake.wildcards.part))
