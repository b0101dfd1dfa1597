"""Choose the negatives of a corpus of whole videos: excerpts of real videos that are as long as the samples."""

from typing import Any

from vidmem._base.store import load_table, save_table
from vidmem._calibrate.negatives import seconds_of
from vidmem._extract.clip_features import listed_clips
from vidmem._pipeline.real_items import CLIP_COLUMNS, excerpts_of
from vidmem._pipeline.settings import start_job
from vidmem._sources.table import Sources

if "snakemake" in globals():
    snakemake: Any
    settings, lengths = start_job(snakemake), [seconds_of(listed_clips(path)) for path in snakemake.input.samples]
    clips = listed_clips(snakemake.input.corpus, CLIP_COLUMNS)
    save_table(snakemake.output[0], excerpts_of(clips, Sources(load_table(snakemake.input.sources)), lengths, settings))
