"""Score the negatives and the controls of a corpus, and write the thresholds that they support."""

from typing import Any

from vidmem._audit.stages.calibrate import calibrate
from vidmem._run.opened import open_run

if "snakemake" in globals():
    snakemake: Any
    calibrate(open_run(snakemake), snakemake.wildcards.corpus)
