"""Group the files of a corpus into training sources, and find the files that resemble each other."""

from typing import Any

from vidmem._base.store import save_table
from vidmem._pipeline.files import listed_corpus
from vidmem._pipeline.settings import start_job
from vidmem._pipeline.sources import find_sources

if "snakemake" in globals():
    snakemake: Any
    settings = start_job(snakemake)
    datasets = snakemake.config["corpora"][snakemake.wildcards.corpus]["sources"]
    sources = find_sources(listed_corpus(snakemake.input.references), snakemake.params.setting, datasets, settings)
    save_table(snakemake.output[0], sources.table)
