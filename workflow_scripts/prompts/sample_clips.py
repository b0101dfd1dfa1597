"""Draw clips of a large corpus, which show what all its clips share and how many resemble each one."""

from typing import Any

from vidmem._audit.pipeline.curation.pooling import draw_sample
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import start_logging
from vidmem._base.store import save_array, save_json


def sample_clips(references: str, min_information: float, output: Any) -> None:
    shards = ReferenceShards.listed(references, "content")
    sample = draw_sample(shards, min_information)
    save_array(output.means, sample.means)
    save_json(output.about, {"method": "pooled descriptors", "clips": sample.n_clips, "computed_by": shards.provenance})


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    sample_clips(snakemake.input.references, snakemake.params.min_information, snakemake.output)
