"""Fit the patch autoencoder on all footage of a corpus, and measure the highest score that its reconstructions allow."""

from typing import Any

from vidmem._models.stages.train import train_autoencoder
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    train_autoencoder(open_run(snakemake))
