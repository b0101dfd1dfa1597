"""Scan one slice of a large corpus for the motion of all clips of a set."""

from typing import Any

from vidmem._audit.stages.slices import scan_motion
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    scan_motion(open_run(snakemake), snakemake.wildcards.set, int(snakemake.wildcards.slice))
