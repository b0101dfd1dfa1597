"""Choose the training clips that the calibration looks up among the others: their regions are described, too."""

from vidmem._audit.sources.table import Sources
from vidmem._base.logs import start_logging
from vidmem._base.store import save_json

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    sources = Sources.load(snakemake.input[0])
    save_json(snakemake.output[0], sources.real_items(snakemake.params.negatives, snakemake.params.seed))
