"""Compute SSCD descriptors of regions of the frames of one shard: of the clips that are looked up, or of all clips."""

import json
from pathlib import Path

from vidmem._audit.extract.writers import RegionFiles
from vidmem._base.clip_table import query_clips, usable
from vidmem._base.logs import progress, start_logging
from vidmem._base.machine.devices import device_of_job
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._inputs.video.regions import RegionPlan


def describe_regions(
    frames: Frames, clip_set: str, every: bool, negatives: set[str], files: RegionFiles, threads: int = 1
) -> None:
    """Unless every clip is described, the looked-up clips and the `negatives` are."""
    clips = usable(frames.clips)
    asked = set(clips["clip_id"]) if every else {*query_clips(clips), *negatives}
    chosen = [clip_id for clip_id in clips["clip_id"] if clip_id in asked]
    with files:
        files.extend(progress(frames.each(clip_set, chosen, threads=threads), "regions", len(chosen), "clip"), threads)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs, outputs, params = snakemake.input, snakemake.output, snakemake.params
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    described = Path(outputs.regions), Path(outputs.rows), Path(inputs.weights), params.preset, params.batch, snakemake.threads
    files = RegionFiles(RegionPlan.of(params.regions), *described, device)
    negatives = {name for path in inputs.negatives for name in json.loads(Path(path).read_text(encoding="utf-8"))}
    frames = Frames([inputs.clips], list(inputs.frames), params.corpora)
    threads = 1 if device == "cpu" else snakemake.threads  # on a CPU, the network fills the cores
    describe_regions(frames, snakemake.wildcards.set, params.regions["use"] == "both", negatives, files, threads)
