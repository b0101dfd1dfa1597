"""Save the best matches of a model as playable clips, and an index of them."""

from vidmem._base.logs import start_logging
from vidmem._report.exhibits.clips import make
from vidmem._report.exhibits.run import Run

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    make(Run(f"results/{snakemake.config['run']}", snakemake.input, snakemake.output, snakemake.params.settings))
