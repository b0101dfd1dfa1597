"""Measure how well the detectors find memorization."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._video_paper.detection.stages import judge_detectors

if "snakemake" in globals():
    snakemake: Any
    judge_detectors(open_run(snakemake))
