"""Save extracted features as the shards of a run, and open shards for a search."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from contextlib import nullcontext
from dataclasses import fields
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd

from ..._base.clip_table import GUIDANCE_COLUMNS
from ..._base.shards import LISTED
from ..._base.store import ArrayWriter, save_table
from ..._config.audit import LISTED_SHARDS
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.datasets.recording import Recording, Recordings
from ..._inputs.video.stored_frames import writing_frames
from ..._metrics.background import GRID, NUMBERS, pooled_fields
from ..._metrics.registry import KINDS
from ..._video_paper.method.flow_measures import FlowFeatures
from ..extract.clip_features import ClipFeatures, open_features
from ..extract.indexing import save_indexed
from ..search.references import ReferenceShards
from .extract import Extracted, extract, flow_mark
from .records import Corpus, Queries, Settings, Video

if TYPE_CHECKING:
    from ..search.index_recall import CertifiedIndex


def stated_footage(references: ReferenceShards) -> Recordings:
    """The footage of whole videos, as the clip tables of their shards state it."""

    def footage(names: Collection[str]) -> dict[str, Recording]:
        found: dict[str, Recording | None] = {}
        for number in sorted({references.number_of(name) for name in names}):
            clips = references.shard(number).clips
            clips = clips[clips["clip_id"].isin(set(names))]
            found |= dict(zip(clips["clip_id"], map(Recording.of_provenance, clips["provenance"])))
        return {name: recording for name, recording in found.items() if recording}

    return footage


def listed_corpus(path: Path | str, index: CertifiedIndex | None = None) -> Corpus:
    """A corpus of whole videos that is searched by content, from the list of its shards."""
    references = ReferenceShards.listed(path, "content")
    return Corpus({"content": references}, stated_footage(references), indexes={"content": index})


def extract_shard(videos: Iterable[Video], settings: Settings, paths: Mapping[str, Any], size: Sequence[int] = ()) -> None:
    """Extract the features that some paths ask for, and save them; see save_shard. An empty path asks for nothing."""
    paths = {group: path for group, path in paths.items() if path}
    save_shard(extract(videos, settings, kinds_in(paths)), settings, paths, size)


def kinds_in(files: Mapping[str, Any]) -> list[str]:
    """The kinds of features that some files hold, given by their groups of LISTED_SHARDS. An empty path holds nothing."""
    return [kind for kind, group in (("content", "descriptors"), ("motion", "flows")) if files.get(group)]


def save_shard(found: Extracted, settings: Settings, paths: Mapping[str, Any], size: Sequence[int] = ()) -> None:
    """Save a shard video by video.

    Args:
        paths: groups of LISTED_SHARDS, and 'guidance' -> their files. Other groups are not saved.
        size: height and width of the frames, if they are saved.
    """
    if "frames" in paths:
        found = _saving_frames(found, paths["frames"], size)
    if "flows" in paths:
        found = _saving_flows(found, settings, paths)
    has_keyframes = settings.whole and "clips" in paths and "frames" not in paths
    save_indexed(
        found, settings.describe, paths.get("clips"), paths.get("descriptors"), paths.get("rows"), every_frame=not has_keyframes
    )
    if "guidance" in paths:  # the table is empty, because the guidance of samples that were made elsewhere is not known
        save_table(paths["guidance"], pd.DataFrame(columns=GUIDANCE_COLUMNS).astype({"value": "float32"}))


def as_queries(found: Extracted, settings: Settings, folder: Path, size: Sequence[int] | None) -> Queries:
    """Save a set as one shard in a folder of its name, and open it. Its frames are saved, too, if their `size` is given."""
    groups = LISTED_SHARDS["content"] | LISTED_SHARDS["motion"]
    if size:
        groups |= LISTED_SHARDS["frames"]
    paths = {group: str(folder / path(shard=0).file_name) for group, path in groups.items()}
    save_shard(found, settings, paths, size or ())
    files = {kind: [paths[group] for group in LISTED[kind]] for kind in KINDS}
    features: dict[str, ClipFeatures] = {
        kind: open_features(clips, array, rows) for kind, (clips, array, rows) in files.items()
    }
    frame_files = [paths["frames"]] if size else []
    frames = Frames([paths["clips"]], frame_files)
    return Queries(features, partial(frames.recordings, folder.name))


def _saving_frames(found: Extracted, path: str, size: Sequence[int]) -> Extracted:
    with writing_frames(path, size) as append:
        for row, video in found:
            if video:
                append(np.asarray(video.recording.held))
            yield row, video


def _saving_flows(found: Extracted, settings: Settings, paths: Mapping[str, Any]) -> Extracted:
    """Pass the videos on, and save their flows, pooled fields and measures on the way."""
    grid = GRID if settings.whole else settings.flow.grid
    measures: list[tuple[str, np.ndarray]] = []
    with ArrayWriter(paths["flows"], (2, grid, grid), "float16") as flows:
        # The flows of whole videos are pooled already.
        pooled_writer = nullcontext() if settings.whole else ArrayWriter(paths["pooled"], (NUMBERS,), "float16")
        with pooled_writer as pooled:
            for row, video in found:
                if video and video.flows is not None:
                    flows.append(video.flows)
                    if pooled:
                        pooled.append(pooled_fields(video.flows))
                    measures.append((row["clip_id"], np.asarray(video.flow_measures)))
                yield row, video
        save_table(paths["pairs"], _pair_table(measures).assign(computed_by=flow_mark(settings)))


def _pair_table(measures: Sequence[tuple[str, np.ndarray]]) -> pd.DataFrame:
    """Row table of flows, from the id of each video and its measures, float [P, 5]."""
    columns = [one.name for one in fields(FlowFeatures)]
    counts = [len(own) for _, own in measures]
    values = np.concatenate([np.zeros((0, len(columns))), *(own for _, own in measures)])
    table = pd.DataFrame(values, columns=columns, copy=False)
    table.insert(0, "pair", np.concatenate([np.arange(count, dtype=np.int32) for count in (0, *counts)]))
    table.insert(0, "clip_id", pd.Series([name for name, _ in measures], dtype="str").repeat(counts).array)
    return table
