"""Read one shard of a corpus: a row for every listed item, and its frames or its features."""

from typing import Any

from vidmem._audit.pipeline.files import kinds_in
from vidmem._audit.stages.read import read_corpus
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    kinds = kinds_in(snakemake.output)
    read_corpus(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.shard, kinds)
