"""Measure the stored flows of one shard again, for flows that were stored without their pooled fields."""

from pathlib import Path

from vidmem._audit.extract.clip_features import open_features
from vidmem._audit.extract.writers import FlowMeasures
from vidmem._base.logs import start_logging


def measure_flow(inputs, size: tuple[int, int], pooled: Path, pairs: Path) -> None:
    stored = open_features(inputs.clips, inputs.flows, inputs.pairs)
    with FlowMeasures(pooled, pairs, stored.provenance) as measures:
        for clip_id in stored.spans:
            measures.append(clip_id, stored.of(clip_id), size)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    output = snakemake.output
    measure_flow(snakemake.input, tuple(snakemake.params.size), Path(output.pooled), Path(output.pairs))
