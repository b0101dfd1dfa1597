"""Decide on every sample and on the real items of the baseline. All answers and tables of matches are read from this table."""

from pathlib import Path
from typing import Any

from vidmem._audit.decide.results import Results
from vidmem._audit.pipeline.decide import decide
from vidmem._audit.pipeline.scans import scans_of
from vidmem._base.logs import start_logging
from vidmem._base.store import save_table

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    run = Results(Path(snakemake.output[0]).parent, snakemake.input, snakemake.params.settings)
    with scans_of(snakemake):
        save_table(snakemake.output[0], decide(run))
