"""Train an empty FAISS index on a sample of a corpus: frames for content, k-windows of flow for motion."""

from typing import Any

from vidmem._audit.stages.index import train_index
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    train_index(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.kind)
