"""Write down all that the searches by motion will ask of a large corpus for one set, so that its slices can be scanned."""

from dataclasses import replace
from typing import Any

from vidmem._audit.pipeline.controls import controls_by_motion
from vidmem._audit.pipeline.motion_jobs import moving_corpus, moving_queries
from vidmem._audit.pipeline.real_motion import search_real_motion
from vidmem._audit.pipeline.records import Flow
from vidmem._audit.pipeline.search import search
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.search.motion_slices import GatheredQueries
from vidmem._audit.search.scan_plan import ScanPlan, scanning
from vidmem._audit.sources.table import Sources
from vidmem._base.store import load_tables

if "snakemake" in globals():
    snakemake: Any
    settings = replace(start_job(snakemake), flow=Flow())  # nothing is found here that a first pass would score again
    inputs = snakemake.input
    corpus = moving_corpus(inputs.descriptors, inputs.references, inputs.background, snakemake.params.motion)
    assert corpus.comparison is not None
    queries = moving_queries(inputs, corpus, needs_frames=False)
    gathered = GatheredQueries(corpus.comparison)
    with scanning(ScanPlan(is_large=True, motion=gathered)):
        if snakemake.wildcards.set.startswith("controls-"):
            controls_by_motion(corpus, queries, settings)
        else:
            search(queries, corpus, settings)
        if inputs.excerpts:
            corpus = replace(corpus, sources=Sources.load(inputs.sources))
            search_real_motion(corpus, load_tables(inputs.excerpts), settings)
    gathered.save(snakemake.output.requests, snakemake.output.fields)
