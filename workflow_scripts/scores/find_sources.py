"""Group the files of a corpus into training sources, and find the files that resemble each other."""

from functools import partial
from typing import Any

from vidmem._audit.pipeline.records import Corpus
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.pipeline.sources import find_sources
from vidmem._audit.search.references import ReferenceShards
from vidmem._inputs.datasets.clip_frames import Frames

if "snakemake" in globals():
    snakemake: Any
    settings = start_job(snakemake)
    name = snakemake.wildcards.corpus
    corpora = snakemake.config["corpora"]
    footage = partial(Frames.listed([snakemake.input.frames], corpora).recordings, f"corpus-{name}")
    corpus = Corpus({"content": ReferenceShards.listed(snakemake.input.references, "content")}, footage)
    with scans_of(snakemake):
        sources = find_sources(corpus, snakemake.params.setting, corpora[name]["sources"], settings)
    sources.save(snakemake.output[0])
