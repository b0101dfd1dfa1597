"""Split a folder into training and held-out data, without duplicates or leaks."""

from pathlib import Path
from typing import Any

from vidmem._audit.pipeline.files import listed_corpus
from vidmem._base.logs import start_logging
from vidmem._tools.split.files import save_split

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    (root := Path(snakemake.input[0]).parent).joinpath("split.txt").unlink(missing_ok=True)  # a failure shows no old answer
    save_split(root, snakemake.config, listed_corpus(snakemake.input.references))
