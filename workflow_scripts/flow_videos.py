"""Compute the pooled optical flow of one shard in an audit of whole videos, from stored frames or from the source files."""

from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

import cv2
import numpy as np

from vidmem.base._other_runs import take_from_other_run
from vidmem.base.clip_table import usable
from vidmem.base.devices import device_of_job
from vidmem.base.logs import progress, start_logging
from vidmem.base.store import load_table
from vidmem.corpus._recording import Recording
from vidmem.features.clip_features import frame_rows
from vidmem.search._video_flows import chunks_of, flow_mark, save_flows


def moving_clips(clips: str, frames: list[str], moves: bool) -> Iterator[tuple[str, Iterable[np.ndarray]]]:
    """`moves` is false for a set that is read as stills."""
    table = usable(load_table(clips))
    stored = frame_rows(table, frames[0]) if frames else {}
    for clip in progress(table.itertuples(), "flow", len(table), "video"):
        if len(stored.get(clip.clip_id, ())) > 1:
            yield clip.clip_id, [stored[clip.clip_id]]
        elif moves and (video := Recording.of_provenance(clip.provenance)) and video.frames > 1:
            yield clip.clip_id, chunks_of(video)


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(snakemake.threads)
    inputs, output, flow = snakemake.input, snakemake.output, snakemake.params.flow
    weights = Path(inputs.weights[0]) if inputs.weights else None
    if inputs.frames or not take_from_other_run(output, output.pairs, flow_mark(flow, weights), [inputs.clips]):
        device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
        clips = moving_clips(inputs.clips, inputs.frames, snakemake.params.moves)
        save_flows(clips, flow, weights, device, output.flows, output.pairs)
