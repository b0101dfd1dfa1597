"""Link the near-duplicate clips of two blocks of a large corpus, or of one."""

from typing import Any

from vidmem._audit.pipeline.curation.links import link_blocks
from vidmem._audit.pipeline.curation.pooling import Block
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import start_logging
from vidmem._base.store import load_array, load_table, save_table


def link_clips(inputs: Any, similarity: float, destination: str) -> None:
    blocks = [Block(load_array(vectors), load_table(segments)) for vectors, segments in zip(inputs.vectors, inputs.segments)]
    references = ReferenceShards.listed(inputs.references, "content")
    save_table(destination, link_blocks(references, blocks[0], blocks[-1], similarity))


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    link_clips(snakemake.input, snakemake.params.similarity, snakemake.output[0])
