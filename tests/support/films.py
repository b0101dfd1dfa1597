"""Clip tables and frames of all shards of a corpus."""

from vidmem._base.clip_table import clip_table
from vidmem._base.store import save_table
from vidmem._inputs.datasets.reading import read_clips
from vidmem._inputs.listing.corpus import list_corpus

SHARDS = 5


def read_all(films: dict, folder) -> tuple[list[str], dict]:
    """Clip tables of all shards, and every frame there is."""
    known = {}
    for shard in range(SHARDS):
        rows = []
        for row, pictures in read_clips(films, "films", list_corpus(films["sources"], shard, SHARDS)):
            rows.append(row)
            known[row["clip_id"]] = pictures
        save_table(folder / f"corpus-films/{shard}.clips.parquet", clip_table(rows))
    return [str(folder / f"corpus-films/{shard}.clips.parquet") for shard in range(SHARDS)], known
