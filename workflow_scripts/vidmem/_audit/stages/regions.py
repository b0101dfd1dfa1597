"""Describe regions of frames, so that a copy of a part of a frame can be found."""

from __future__ import annotations

import json
from pathlib import Path

from ..._base.clip_table import query_clips, usable
from ..._base.logs import progress
from ..._base.store import save_json
from ..._inputs.datasets.clip_frames import Frames
from ..._inputs.video.regions import RegionPlan
from ..._run import paths
from ..._run.opened import OpenRun
from ..extract.writers import RegionFiles
from ..sources.table import Sources


def choose_negatives(run: OpenRun, corpus: str) -> None:
    """Choose the training clips that the calibration searches for among the others. Their regions are described, too."""
    sources = Sources.load(run.path(paths.SOURCES, corpus=corpus))
    negatives = sources.real_items(run.parameters["negatives"], run.parameters["seed"])
    save_json(run.path(paths.REGION_NEGATIVES, corpus=corpus), negatives)


def describe_regions(run: OpenRun, clips: str, shard: str) -> None:
    """Compute the descriptors of regions for one shard: of its queries and negatives, or of all its clips."""
    device = run.device
    files = RegionFiles(
        RegionPlan.of(run.audit.regions),
        run.path(paths.REGIONS, set=clips, shard=shard),
        run.path(paths.REGION_ROWS, set=clips, shard=shard),
        Path(run.weights),
        run.parameters["preset"],
        run.parameters["batch"],
        run.threads,
        device,
    )
    frames = Frames([run.audit.clip_table(clips, shard)], run.audit.stored_frames(clips, shard), run.parameters["corpora"])
    table = usable(frames.clips)
    chosen = list(table["clip_id"])
    if run.audit.regions["use"] != "both":
        queries = {*query_clips(table), *_negatives_of(run, clips)}
        chosen = [clip_id for clip_id in chosen if clip_id in queries]
    threads = 1 if device == "cpu" else run.threads  # on a CPU, the network fills the cores
    with files:
        files.extend(progress(frames.each(clips, chosen, threads=threads), "regions", len(chosen), "clip"), threads)


def _negatives_of(run: OpenRun, clips: str) -> list[str]:
    role, _, corpus = clips.partition("-")
    if role != "corpus" or run.audit.regions["use"] != "queries":
        return []
    return json.loads(run.path(paths.REGION_NEGATIVES, corpus=corpus).read_text(encoding="utf-8"))
