"""Choose the negatives of a corpus of whole videos: excerpts of real videos that are as long as the samples."""

from typing import Any

from vidmem.base.logs import start_logging
from vidmem.base.store import save_table
from vidmem.features.clip_features import listed_clips
from vidmem.scoring._negatives import choose_excerpts, seconds_of

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    lengths = [seconds_of(listed_clips(path)) for path in snakemake.input.samples]
    clips = listed_clips(snakemake.input.corpus, ["clip_id", "split", "status", "provenance"])
    save_table(snakemake.output[0], choose_excerpts(clips, lengths, snakemake.params.calibration, snakemake.params.seed))
