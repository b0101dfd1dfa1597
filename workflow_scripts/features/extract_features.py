"""Extract the descriptors or the optical flow of one shard that has been read, from its stored frames or from its files."""

from collections.abc import Collection, Iterator
from typing import Any

from vidmem._audit.extract.clip_features import frame_rows
from vidmem._audit.pipeline.files import extract_shard
from vidmem._audit.pipeline.records import Settings, Video
from vidmem._audit.pipeline.resumed_shard import ResumedShard, ShardJob
from vidmem._audit.pipeline.settings import start_job
from vidmem._base.clip_table import usable
from vidmem._base.logs import progress
from vidmem._base.store import load_table
from vidmem._inputs.datasets.recording import Recording


def stored_videos(clips: str, frames: str | None, clip_ids: Collection[str] | None = None) -> Iterator[Video]:
    table = usable(load_table(clips))
    if clip_ids is not None:
        table = table[table["clip_id"].isin(list(clip_ids))]
    stored = frame_rows(table, frames) if frames else {}
    for row in progress(table.to_dict("records"), "extract", unit="clip"):
        if (source := stored[row["clip_id"]] if frames else Recording.of_provenance(row["provenance"])) is not None:
            yield Video(row, source)


def extract_from_files(clips: str, settings: Settings, paths: dict, job: ShardJob) -> None:
    table = usable(load_table(clips, ["clip_id", "status", "provenance"]))
    keys = {clip_id: ascii(Recording.of_provenance(about)) for clip_id, about in zip(table["clip_id"], table["provenance"])}
    ResumedShard(job, keys, settings, paths).extract(lambda clip_ids: stored_videos(clips, None, clip_ids))


if "snakemake" in globals():
    snakemake: Any
    settings, frames = start_job(snakemake), snakemake.input.frames
    role, _, name = snakemake.wildcards.set.partition("-")
    outputs = dict(snakemake.output.items())
    if role == "corpus" and not frames:
        extract_from_files(snakemake.input.clips, settings, outputs, ShardJob.of(snakemake, name, settings.shards))
    else:
        extract_shard(stored_videos(snakemake.input.clips, frames and frames[0]), settings, outputs)
