"""Bring the weights that the run has chosen to its results, and check their hash."""

from pathlib import Path

from vidmem._base.logs import LOGGER, start_logging
from vidmem._weights.choice import network_of
from vidmem._weights.fetch import fetch_weights

if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    network = network_of(snakemake.config, snakemake.wildcards.name.partition("-")[0])
    fetch_weights(network, Path(snakemake.output[0]))
    LOGGER.info("%s: sha256 %s", network.name, network.sha256)
