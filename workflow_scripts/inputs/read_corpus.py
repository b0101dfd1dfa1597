"""Read one shard of a corpus: a row for every listed item, even if it cannot be read, and its frames or its features."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from pathlib import Path

from vidmem._audit.pipeline.files import extract_shard
from vidmem._audit.pipeline.listed_videos import training_videos
from vidmem._audit.pipeline.records import Settings, Video
from vidmem._audit.pipeline.resumed_shard import ResumedShard, ShardJob, item_keys
from vidmem._audit.pipeline.settings import start_job
from vidmem._inputs.listing.kept_listing import KeptListing


def read_corpus(
    corpus: dict, name: str, listing: KeptListing, shard: int, frames=None, clips=None, settings=None, job=None, **features
):
    settings, paths = settings or Settings(), {"clips": clips, "frames": frames, **features}
    if frames:  # a model is trained on stored windows, also where the audit searches whole videos
        settings = replace(settings, whole=False)
    work = listing.items(shard)
    threads = 1 if settings.device == "cpu" else settings.threads  # on a CPU, the networks fill the cores

    def videos_of(clip_ids: Collection[str]) -> Iterator[Video]:
        chosen = [(source, item) for source, item in work if item.clip_id in clip_ids]
        return training_videos(corpus, name, chosen, settings.whole, threads)

    if job and not frames:
        ResumedShard(job, item_keys(corpus, work), settings, paths).extract(videos_of)
    else:
        extract_shard(training_videos(corpus, name, work, settings.whole, threads), settings, paths, corpus["size"])


if "snakemake" in globals():
    settings, params, name = start_job(snakemake), snakemake.params, snakemake.wildcards.corpus
    listing = KeptListing(Path(snakemake.output.clips).parents[2] / "lists" / name, params.corpus["sources"], params.shards)
    shard, outputs = int(snakemake.wildcards.shard), dict(snakemake.output.items())
    read_corpus(
        params.corpus, name, listing, shard, settings=settings, job=ShardJob.of(snakemake, name, params.shards), **outputs
    )
