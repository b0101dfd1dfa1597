"""Choose the negatives of a corpus of whole videos: excerpts of real videos that are as long as the samples."""

from typing import Any

from vidmem._audit.calibrate.negatives import seconds_of
from vidmem._audit.extract.clip_features import listed_clips
from vidmem._audit.pipeline.real_items import excerpts_of
from vidmem._audit.pipeline.settings import start_job
from vidmem._audit.sources.table import Sources
from vidmem._base.clip_shards import ClipShards
from vidmem._base.store import save_table

if "snakemake" in globals():
    snakemake: Any
    settings, lengths = start_job(snakemake), [seconds_of(listed_clips(path)) for path in snakemake.input.samples]
    clips = ClipShards.listed(snakemake.input.corpus)
    save_table(snakemake.output[0], excerpts_of(clips, Sources.load(snakemake.input.sources), lengths, settings))
