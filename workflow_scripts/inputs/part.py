"""List the files that the stated parts of the sources consist of, and say which of them are there."""

from pathlib import Path
from typing import Any

from vidmem._base.logs import start_logging
from vidmem._workflow.part_files import save_part_files

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    save_part_files(snakemake.params.corpora, Path(snakemake.log[0]).parents[1])
