"""Read one shard of a corpus: frames of one size, and a row for every listed item, even if it cannot be read."""

from pathlib import Path

from vidmem.base.clip_table import clip_table
from vidmem.base.logs import progress, start_logging
from vidmem.base.store import ArrayWriter, save_table
from vidmem.corpus.kept_listing import KeptListing
from vidmem.corpus.reading import read_clips


def read_corpus(corpus: dict, name: str, listing: KeptListing, shard: int, frames: Path, clips: Path) -> None:
    work, rows = listing.items(shard), []
    with ArrayWriter(frames, (*corpus["size"], 3), "uint8") as writer:
        for row, pictures in progress(read_clips(corpus, name, work), f"read {name} {shard}", len(work), "clip"):
            writer.append(pictures)
            rows.append(row)
    save_table(clips, clip_table(rows))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    wildcards, params = snakemake.wildcards, snakemake.params
    lists = Path(snakemake.output.clips).parents[2] / "lists" / wildcards.corpus
    read_corpus(
        params.corpus,
        wildcards.corpus,
        KeptListing(lists, params.corpus["sources"], params.shards),
        int(wildcards.shard),
        Path(snakemake.output.frames),
        Path(snakemake.output.clips),
    )
