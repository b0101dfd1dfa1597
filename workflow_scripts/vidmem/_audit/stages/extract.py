"""Extract the features of a shard that has been read."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ..._base.clip_table import usable
from ..._base.logs import progress
from ..._base.store import load_table
from ..._config.audit import LISTED_SHARDS
from ..._inputs.datasets.recording import Recording
from ..._run.opened import OpenRun
from ..extract.clip_features import frame_rows
from ..pipeline.files import extract_shard
from ..pipeline.records import Settings, Video
from ..pipeline.resumed_shard import ResumedShard, ShardJob
from .opening import settings_for


def extract_features(run: OpenRun, clips: str, shard: str, kinds: Collection[str]) -> None:
    """Extract descriptors for 'content', or optical flow for 'motion', from the stored frames of a shard or from its files."""
    settings = settings_for(run, clips, kinds)
    table = run.audit.clip_table(clips, shard)
    frames = next(iter(run.audit.stored_frames(clips, shard)), None)
    files = feature_files(run, clips, shard, kinds)
    role, _, corpus = clips.partition("-")
    if role == "corpus" and not frames and (job := ShardJob.of(run, corpus, shard, table)):
        extract_from_files(table, settings, files, job)
    else:
        extract_shard(stored_videos(table, frames), settings, files)


def feature_files(run: OpenRun, clips: str, shard: str, kinds: Collection[str]) -> dict[str, str]:
    """Group of LISTED_SHARDS -> the file of a shard, for some kinds of features."""
    groups = {group: path for kind in kinds for group, path in LISTED_SHARDS[kind].items() if group != "clips"}
    if run.audit.whole:  # their flows are pooled already
        groups.pop("pooled", None)
    return {group: run.audit.path(path, set=clips, shard=shard) for group, path in groups.items()}


def stored_videos(clip_table: str, frames: str | None, clip_ids: Collection[str] | None = None) -> Iterator[Video]:
    """The usable videos of a clip table, or some of them: from a file of `frames`, and else from the files that it names."""
    table = usable(load_table(clip_table))
    if clip_ids is not None:
        table = table[table["clip_id"].isin(list(clip_ids))]
    stored = frame_rows(table, frames) if frames else {}
    for row in progress(table.to_dict("records"), "extract", unit="clip"):
        source = stored[row["clip_id"]] if frames else Recording.of_provenance(row["provenance"])
        if source is not None:
            yield Video(row, source)


def extract_from_files(clip_table: str, settings: Settings, files: dict[str, str], job: ShardJob) -> None:
    """Extract the features of a clip table's videos in pieces, from which a killed job goes on."""
    table = usable(load_table(clip_table, ["clip_id", "status", "provenance"]))
    keys = {clip_id: ascii(Recording.of_provenance(about)) for clip_id, about in zip(table["clip_id"], table["provenance"])}
    ResumedShard(job, keys, settings, files).extract(lambda clip_ids: stored_videos(clip_table, None, clip_ids))
