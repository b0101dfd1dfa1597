"""Extract the descriptors or the optical flow of one shard that has been read, from its stored frames or from its files."""

from collections.abc import Iterator
from typing import Any

from vidmem._base.clip_table import usable
from vidmem._base.logs import progress
from vidmem._base.store import load_table
from vidmem._datasets.recording import Recording
from vidmem._extract.clip_features import frame_rows
from vidmem._pipeline.files import extract_shard
from vidmem._pipeline.records import Video
from vidmem._pipeline.settings import start_job


def stored_videos(clips: str, frames: str | None) -> Iterator[Video]:
    table = usable(load_table(clips))
    stored = frame_rows(table, frames) if frames else {}
    for row in progress(table.to_dict("records"), "extract", unit="clip"):
        if (source := stored[row["clip_id"]] if frames else Recording.of_provenance(row["provenance"])) is not None:
            yield Video(row, source)


if "snakemake" in globals():
    snakemake: Any
    settings, frames = start_job(snakemake), snakemake.input.frames
    extract_shard(stored_videos(snakemake.input.clips, frames and frames[0]), settings, dict(snakemake.output.items()))
