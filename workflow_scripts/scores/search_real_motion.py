"""Look up a part of the excerpts of a corpus by motion, as is done with samples."""

from dataclasses import replace
from typing import Any

from vidmem._audit.pipeline.motion_jobs import moving_corpus
from vidmem._audit.pipeline.real_motion import search_real_motion
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.sources.table import Sources
from vidmem._base.store import load_table, save_table

if "snakemake" in globals():
    snakemake: Any
    settings = start_job(snakemake)
    inputs = snakemake.input
    corpus = moving_corpus(inputs.content, inputs.motion, inputs.background, snakemake.params.motion)
    corpus = replace(corpus, sources=Sources.load(inputs.sources))
    part = int(snakemake.wildcards.part), snakemake.params.parts
    with scans_of(snakemake):
        save_table(snakemake.output[0], search_real_motion(corpus, load_table(inputs.excerpts), settings, part))
