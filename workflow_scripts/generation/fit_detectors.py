"""Make the detectors of a model and the one-step score of every prompt from the probes of the first step.

The guard and the mitigations of the model use the detectors."""

from typing import Any

from vidmem._run.opened import open_run
from vidmem._video_paper.detection.stages import fit_detectors

if "snakemake" in globals():
    snakemake: Any
    fit_detectors(open_run(snakemake), snakemake.wildcards.model)
