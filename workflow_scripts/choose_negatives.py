"""Choose the training clips that the calibration looks up among the others: their regions are described, too."""

from vidmem._base.clip_table import REFERENCE_SPLITS, choose_negatives, usable
from vidmem._base.logs import start_logging
from vidmem._base.store import save_json
from vidmem._extract.clip_features import listed_clips

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    clips = usable(listed_clips(snakemake.input[0], ["clip_id", "split", "status"]), REFERENCE_SPLITS)
    save_json(snakemake.output[0], choose_negatives(list(clips["clip_id"]), snakemake.params.negatives, snakemake.params.seed))
