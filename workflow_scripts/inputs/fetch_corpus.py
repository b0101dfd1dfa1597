"""Download the files of a hub data set that a corpus needs, and record which files are here."""

from typing import Any

from vidmem._inputs.listing.stage import fetch_corpus
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    fetch_corpus(open_run(snakemake), snakemake.wildcards.corpus, snakemake.wildcards.source)
