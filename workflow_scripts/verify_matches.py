"""Verify the best pairs of a part of a set by their pixels: of samples, or of the negatives of a corpus of windows."""

from functools import partial
from typing import Any

from vidmem._pipeline.calibrate import excerpts_of, search_negatives
from vidmem._pipeline.files import start_job
from vidmem._pipeline.records import Corpus, Matches, Queries
from vidmem._pipeline.verify import verify
from vidmem.base.logs import LOGGER
from vidmem.base.store import load_table, save_table
from vidmem.corpus.clip_frames import Frames
from vidmem.features.clip_features import load_queries
from vidmem.features.metrics import GSSCD
from vidmem.scoring._given import unverified_if_given
from vidmem.search.references import ReferenceShards

if "snakemake" in globals():
    snakemake: Any
    settings, inputs, params, name = start_job(snakemake), snakemake.input, snakemake.params, snakemake.wildcards.set
    footage, real = Frames.listed(inputs.frames, params.corpora)._recordings, f"corpus-{params.corpus}"
    corpus = Corpus({"content": ReferenceShards.listed(inputs.references, "content")}, partial(footage, real))
    if name == real:
        windows = excerpts_of(corpus.clips("clip_id", "split", "status"), [], settings)
        findings = search_negatives(corpus, windows, settings, (int(snakemake.wildcards.part), params.parts)).table("findings")
    else:
        samples, pairs = load_queries(inputs.query_clips, inputs.query_arrays, inputs.query_rows), load_table(inputs.pairs)
        queries = Queries({"content": samples}, partial(footage, name))
        pairs = pairs[pairs["metric"] == GSSCD] if "metric" in pairs else pairs
        matches = Matches(queries, corpus, segments=pairs) if settings.whole else Matches(queries, corpus, pairs)
        findings = unverified_if_given(verify(matches).table("findings"), pairs, queries.clips)
    LOGGER.info("%d verified pairs of %d clips", findings["verified"].sum(), findings["query"].nunique())
    save_table(snakemake.output[0], findings)
