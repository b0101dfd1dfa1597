"""Verify the best pairs of a part of a set by their pixels: of samples, or of the negatives of a corpus of windows."""

from dataclasses import replace
from functools import partial
from typing import Any

from vidmem._audit.extract.clip_features import queries_of_part
from vidmem._audit.pipeline.calibrate import search_negatives
from vidmem._audit.pipeline.real_items import excerpts_of
from vidmem._audit.pipeline.records import Corpus, Matches, Queries
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.pipeline.verify import verify, with_rivals_ahead
from vidmem._audit.search.references import ReferenceShards
from vidmem._audit.sources.table import Sources
from vidmem._base.logs import LOGGER
from vidmem._base.store import load_table, save_table
from vidmem._inputs.datasets.clip_frames import Frames

if "snakemake" in globals():
    snakemake: Any
    settings, inputs, params, name = start_job(snakemake), snakemake.input, snakemake.params, snakemake.wildcards.set
    footage, real = Frames.listed(inputs.frames, params.corpora).recordings, f"corpus-{params.corpus}"
    corpus = Corpus({"content": ReferenceShards.listed(inputs.references, "content")}, partial(footage, real))
    corpus = replace(corpus, sources=Sources.load(inputs.sources))
    with scans_of(snakemake):
        if name == real:
            windows = excerpts_of(corpus.clip_shards, corpus.sources, [], settings)
            tests = search_negatives(corpus, windows, settings, (int(snakemake.wildcards.part), params.parts)).table(
                "verification"
            )
        else:
            samples = queries_of_part(inputs)
            pairs = {"segments" if settings.whole else "content": load_table(inputs.pairs)}
            matches = verify(Matches(Queries({"content": samples}, partial(footage, name)), corpus, **pairs), settings)
            tests = with_rivals_ahead(matches, samples.of)
    LOGGER.info("%d verified pairs of %d clips", tests["verified"].sum(), tests["query"].nunique())
    save_table(snakemake.output[0], tests)
