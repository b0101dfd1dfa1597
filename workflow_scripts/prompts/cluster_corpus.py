"""Compute static signals of the captions of a corpus: near-duplicate clips, identical and similar captions, copies."""

from typing import Any

from vidmem._audit.stages.curation import cluster_corpus
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    cluster_corpus(open_run(snakemake), snakemake.wildcards.corpus)
