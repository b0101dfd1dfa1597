"""Pair the real videos of the baseline, and list all videos of a corpus that need optical flow."""

from typing import Any

from vidmem._audit.calibrate.control_sets import control_videos
from vidmem._audit.pipeline.paired_videos import labelled_videos, real_pairs, save_paired_videos
from vidmem._base.clip_shards import ClipShards
from vidmem._base.logs import start_logging
from vidmem._base.store import load_table, load_tables, save_table

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    inputs = snakemake.input
    corpus = ClipShards.listed(inputs.corpus)
    real = real_pairs(load_table(inputs.excerpts), load_tables(inputs.negatives), load_tables(inputs.findings))
    needed = {*real["clip_id"], *real["match"]}
    needed.update(*(load_table(path, ["match"])["match"] for path in inputs.samples))
    needed.update(control_videos(corpus, snakemake.params.controls, snakemake.params.seed))
    needed.update(labelled_videos(inputs.listed, snakemake.wildcards.corpus))
    save_table(snakemake.output.pairs, real)
    save_paired_videos(corpus, needed, snakemake.output.clips)
