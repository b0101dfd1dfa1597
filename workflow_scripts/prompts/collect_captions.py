"""List the distinct captions of a large corpus with their targets, and weigh their n-grams."""

from typing import Any

from vidmem._audit.pipeline.curation.caption_tiles import collect_targets, ngram_weights
from vidmem._base.logs import start_logging
from vidmem._base.shards import load_shards
from vidmem._base.store import save_table, save_table_parts
from vidmem._base.table_parts import StoredParts


def collect_captions(references: str, targets: str, ngrams: str) -> None:
    save_table_parts(targets, collect_targets(load_shards(references)["clips"], targets))
    save_table(ngrams, ngram_weights(StoredParts(targets)))


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    collect_captions(snakemake.input.references, snakemake.output.targets, snakemake.output.ngrams)
