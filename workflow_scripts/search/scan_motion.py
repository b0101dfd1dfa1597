"""Scan one slice of a large corpus for the motion of all clips of a set."""

from contextlib import suppress
from pathlib import Path
from typing import Any

from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.search.motion_slices import scan_slice
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import start_logging
from vidmem._base.store import load_table, save_table
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem.errors import VidmemError

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs = snakemake.input
    shards = ReferenceShards.listed(inputs.references, "motion").files
    references = ReferenceShards(*zip(*shards[int(snakemake.wildcards.slice) :: snakemake.params.slices]))
    comparison = MotionComparison.of(snakemake.params.motion, inputs.background)
    kept = Path(snakemake.output[0]).with_suffix(".kept.parquet")  # Snakemake deletes an output before its job runs again
    earlier = None
    with suppress(FileNotFoundError, VidmemError):
        earlier = load_table(kept)
    with scans_of(snakemake):
        found = scan_slice(inputs.requests, inputs.fields, references, comparison, earlier)
        save_table(kept, found)
    save_table(snakemake.output[0], found)
