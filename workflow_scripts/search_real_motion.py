"""Look up a part of the excerpts of a corpus by motion, as is done with samples."""

from dataclasses import replace
from typing import Any

from vidmem._base.store import load_table, save_table
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem._pipeline.files import listed_corpus
from vidmem._pipeline.real_motion import search_real_motion
from vidmem._pipeline.settings import start_job
from vidmem._search.references import ReferenceShards
from vidmem._sources.table import Sources

if "snakemake" in globals():
    snakemake: Any
    settings = start_job(snakemake)
    inputs = snakemake.input
    corpus = listed_corpus(inputs.content)
    corpus = replace(
        corpus,
        references={**corpus.references, "motion": ReferenceShards.listed(inputs.motion, "motion")},
        comparison=MotionComparison.of(snakemake.params.motion, inputs.background),
        sources=Sources(load_table(inputs.sources)),
    )
    part = int(snakemake.wildcards.part), snakemake.params.parts
    save_table(snakemake.output[0], search_real_motion(corpus, load_table(inputs.excerpts), settings, part))
