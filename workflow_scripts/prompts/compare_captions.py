"""Count the near captions between two blocks of a large corpus, or within one."""

from typing import Any

from vidmem._audit.pipeline.curation.caption_tiles import compare_tile
from vidmem._base.logs import start_logging
from vidmem._base.store import load_table, save_table


def compare_captions(inputs: Any, tile: str, blocks: int, similarity: float, destination: str) -> None:
    numbers = [int(block) for block in tile.split("-")]
    save_table(destination, compare_tile(inputs.targets, load_table(inputs.ngrams), numbers, blocks, similarity))


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    compare_captions(snakemake.input, snakemake.wildcards.tile, params.blocks, params.similarity, snakemake.output[0])
