"""Pair the real videos of the baseline, and list all videos of a corpus that need optical flow."""

from typing import Any

from vidmem._audit.stages.pairs import list_paired_videos
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    list_paired_videos(open_run(snakemake), snakemake.wildcards.corpus)
