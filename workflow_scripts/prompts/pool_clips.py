"""Pool the keyframes of each clip in one block of a large corpus."""

import json
from pathlib import Path
from typing import Any

from vidmem._audit.pipeline.curation.pooling import Sample, pool_block
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import start_logging
from vidmem._base.store import load_array, save_array, save_table


def pool_clips(inputs: Any, block: int, blocks: int, curation: dict[str, float], output: Any) -> None:
    sample = Sample(load_array(inputs.means), json.loads(Path(inputs.about).read_text(encoding="utf-8"))["clips"])
    pooled = pool_block(ReferenceShards.listed(inputs.references, "content"), sample, block, blocks, **curation)
    save_array(output.vectors, pooled.vectors)
    save_table(output.segments, pooled.segments)


if "snakemake" in globals():
    snakemake: Any
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    pool_clips(snakemake.input, int(snakemake.wildcards.block), params.blocks, params.curation, snakemake.output)
