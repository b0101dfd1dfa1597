"""List the prompts of a model: captions of its corpus, a user's file, or no text for an unconditional model."""

from pathlib import Path

from vidmem._base.clip_shards import ClipShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.store import save_table
from vidmem._base.table_parts import StoredParts
from vidmem._models.prompts.audit_prompts import CLIP_COLUMNS, prompts_of_file, prompts_of_shards, unprompted


def list_prompts(clips: str, signals: list[str], prompts: dict, unconditional: int, destination: Path) -> None:
    corpus = ClipShards.listed(clips)
    if unconditional:
        table = unprompted(unconditional)
    elif prompts["file"]:
        table = prompts_of_file(prompts["file"], corpus.rows, prompts["limit"], prompts["columns"])
    else:
        ranks = StoredParts(signals[0], ["prompt", "rank"]) if signals else ()
        table = prompts_of_shards(corpus.each(*CLIP_COLUMNS), prompts["splits"], prompts["limit"], ranks)
    LOGGER.info("%d prompts: %s", len(table), table["status"].value_counts().to_dict())
    save_table(destination, table)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, params = snakemake.input, snakemake.params
    list_prompts(inputs.clips, list(inputs.signals), params.prompts, params.unconditional, Path(snakemake.output[0]))
