"""List the prompts of a model: captions of its corpus, a user's file, or no text for an unconditional model."""

from pathlib import Path

import pandas as pd

from vidmem._base.clip_shards import ClipShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.store import save_table
from vidmem._base.table_parts import StoredParts
from vidmem._models.prompts.audit_prompts import CLIP_COLUMNS, prompts_of_file, prompts_of_shards, unprompted
from vidmem._models.prompts.caption_ranks import REPEAT_COLUMNS, curated_ranks, ranks_by_duplicates, ranks_by_repeats


def _ranks(rank: str | None, corpus: ClipShards, signals: list[str]) -> pd.Series | None:
    if rank == "captions":
        return ranks_by_repeats(corpus.each(*REPEAT_COLUMNS))
    if rank == "duplicates":
        return ranks_by_duplicates(StoredParts(signals[0]))
    return curated_ranks(StoredParts(signals[0], ["prompt", "rank"])) if signals else None


def list_prompts(clips: str, signals: list[str], prompts: dict, unconditional: int, destination: Path) -> None:
    corpus = ClipShards.listed(clips)
    if unconditional:
        table = unprompted(unconditional)
    elif prompts["file"]:
        table = prompts_of_file(prompts["file"], corpus, prompts["limit"], prompts["columns"])
    else:
        ranks = _ranks(prompts.get("rank"), corpus, signals)
        table = prompts_of_shards(corpus.each(*CLIP_COLUMNS, "status"), prompts["splits"], prompts["limit"], ranks)
    LOGGER.info("%d prompts: %s", len(table), table["status"].value_counts().to_dict())
    save_table(destination, table)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, params = snakemake.input, snakemake.params
    list_prompts(inputs.clips, list(inputs.signals), params.prompts, params.unconditional, Path(snakemake.output[0]))
