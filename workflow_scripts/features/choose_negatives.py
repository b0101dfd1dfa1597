"""Choose the training clips that the calibration looks up among the others: their regions are described, too."""

from typing import Any

from vidmem._audit.stages.regions import choose_negatives
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    choose_negatives(open_run(snakemake), snakemake.wildcards.corpus)
