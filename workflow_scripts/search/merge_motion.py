"""Keep the best candidates by motion from all slices of a large corpus."""

from typing import Any

from vidmem._audit.search.motion_slices import merge_slices
from vidmem._base.logs import progress, start_logging
from vidmem._base.store import save_table

if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    save_table(snakemake.output[0], merge_slices(progress(list(snakemake.input), "merge", unit="slice")))
