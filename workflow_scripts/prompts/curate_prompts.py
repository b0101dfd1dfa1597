"""Write the curated prompts of a corpus with their signals, one-step scores and combined rank, as Parquet with a card."""

from pathlib import Path
from typing import Any

from vidmem._report.stages.curated_prompts import curate_prompts
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    curate_prompts(open_run(snakemake), snakemake.wildcards.corpus, Path(snakemake.input.about))
