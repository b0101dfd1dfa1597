"""Pair each sample of a set with one training item, and with a mismatched one for the baseline."""

from dataclasses import replace
from functools import partial
from typing import Any

from vidmem._audit.extract.clip_features import listed_features
from vidmem._audit.pipeline.files import listed_corpus
from vidmem._audit.pipeline.pairs import choose_pairs
from vidmem._audit.pipeline.records import Queries
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.sources.table import Sources
from vidmem._base.store import load_tables, save_table
from vidmem._inputs.datasets.clip_frames import Frames

if "snakemake" in globals():
    snakemake: Any
    settings = start_job(snakemake)
    inputs = snakemake.input
    footage = partial(Frames.listed([inputs.frames]).recordings, snakemake.wildcards.set)
    samples = Queries({"content": listed_features(inputs.descriptors, "content")}, footage)
    corpus = replace(listed_corpus(inputs.references), sources=Sources.load(inputs.sources))
    save_table(snakemake.output[0], choose_pairs(samples, load_tables(inputs.matches), corpus, settings))
