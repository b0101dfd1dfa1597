"""Make the table of the numbers by which other papers measure memorization."""

from functools import partial
from pathlib import Path
from typing import Any

from vidmem._audit.decide.results import Results
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import settings_of
from vidmem._base.logs import start_logging
from vidmem._base.machine.devices import device_of_job
from vidmem._tools.literature.display import save_literature
from vidmem._tools.literature.table import literature_table

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    csv = Path(snakemake.output.table)
    run = Results(csv.parent, snakemake.input, snakemake.config)
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    settings = partial(settings_of, weights=snakemake.input.get("weights") or "", threads=snakemake.threads, device=device)
    with scans_of(snakemake):
        save_literature(run, literature_table(run, settings), csv, Path(snakemake.output.text))
