"""Make the table of the numbers by which other papers measure memorization."""

from pathlib import Path
from typing import Any

from vidmem._audit.decide.results import Results
from vidmem._audit.pipeline.scans import scans_of
from vidmem._base.logs import start_logging
from vidmem._tools.literature.display import save_literature
from vidmem._tools.literature.table import literature_table

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    csv = Path(snakemake.output.table)
    run = Results(csv.parent, snakemake.input, snakemake.config)
    with scans_of(snakemake):
        save_literature(run, literature_table(run), csv, Path(snakemake.output.text))
