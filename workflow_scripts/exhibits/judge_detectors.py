"""Measure how well the detectors find memorization, and list what is not defined for each model."""

from pathlib import Path
from typing import Any

from vidmem._audit.decide.results import Results
from vidmem._base.logs import start_logging
from vidmem._base.store import save_table
from vidmem._video_paper.detection.tables import judged_tables, probed_models

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    run = Results(Path(snakemake.output[0]).parents[2], snakemake.input, snakemake.params.settings)
    for name, table in judged_tables(run, probed_models(run)).items():
        save_table(snakemake.output[name], table)
