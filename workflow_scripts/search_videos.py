"""Find where the samples of a part of a set match the whole videos of their corpus by content."""

from pathlib import Path
from typing import Any

import cv2

from vidmem.base.devices import device_of_job
from vidmem.base.logs import start_logging
from vidmem.base.store import hash_text, save_table
from vidmem.corpus.clip_frames import Frames
from vidmem.features.clip_features import load_queries
from vidmem.scoring._given import beyond_inputs
from vidmem.search._indexing import Describer
from vidmem.search._videos import VideoSearch, samples_of
from vidmem.search.references import ReferenceShards, ScanState
from vidmem.search.through_index import CertifiedIndex


def search_videos(inputs: Any, params: Any, threads: int, device: str, output: Any) -> None:
    asked = inputs.query_clips, inputs.query_arrays, inputs.query_rows
    queries, references = load_queries(*asked), ReferenceShards.listed(inputs.references, "content")
    key = hash_text(params.code, params.search, ReferenceShards(*asked).stamp(), references.stamp())
    state = ScanState(Path(output.matches).with_suffix(".scan"), key)
    describe = Describer(params.preset, inputs.weights, threads, device)
    samples = samples_of(queries, Frames(inputs.query_clips, inputs.frames), params.corpus, describe)
    index = CertifiedIndex.open(inputs.index, inputs.certificate, params.search, threads)
    search = VideoSearch(references, describe, params.search, None, index, state, device if params.search["gpu"] else "cpu")
    matches, segments = search(samples, dict(zip(queries.clips["clip_id"], queries.clips["target"])))
    matches, segments = beyond_inputs([matches, segments], queries.clips, inputs.given, params.given)
    save_table(output.segments, segments)
    save_table(output.matches, matches)
    state.drop()


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    cv2.setNumThreads(1)
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    search_videos(snakemake.input, snakemake.params, snakemake.threads, device, snakemake.output)
