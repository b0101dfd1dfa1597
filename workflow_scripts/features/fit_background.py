"""Measure the background of a corpus, the spectrum of the motion that its clips have in common, or take that of another."""

from vidmem._audit.search.flow_sampling import background_of
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import start_logging
from vidmem._metrics.background import save_background

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, references = snakemake.params, ReferenceShards.listed(snakemake.input.references, "pooled")
    fitted = background_of(references, snakemake.wildcards.corpus, params.metric, params.background, params.seed)
    save_background(snakemake.output[0], fitted)
