"""Search one shard of the controls of a large corpus, by content and by motion."""

from functools import partial
from typing import Any

from vidmem._audit.extract.clip_features import open_features
from vidmem._audit.pipeline.controls import search_controls
from vidmem._audit.pipeline.motion_jobs import moving_corpus
from vidmem._audit.pipeline.records import Queries
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import start_job
from vidmem._base.store import save_table
from vidmem._inputs.datasets.clip_frames import Frames

if "snakemake" in globals():
    snakemake: Any
    settings = start_job(snakemake)
    inputs = snakemake.input
    corpus = moving_corpus(inputs.content, inputs.motion, inputs.background, snakemake.params.motion)
    features = {
        "content": open_features(inputs.clips, *inputs.descriptors),
        "motion": open_features(inputs.clips, *inputs.flows),
    }
    footage = partial(Frames([inputs.clips], [inputs.frames]).recordings, f"controls-{snakemake.wildcards.corpus}")
    with scans_of(snakemake):
        save_table(snakemake.output[0], search_controls(corpus, Queries(features, footage), settings))
