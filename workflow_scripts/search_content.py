"""Find the best matches of a part of a set of clips among the references of its corpus, by frames or by regions of frames."""

from collections.abc import Mapping
from pathlib import Path
from types import MappingProxyType

from vidmem.base.devices import device_of_job
from vidmem.base.logs import LOGGER, start_logging
from vidmem.base.store import hash_text, save_table
from vidmem.features.clip_features import load_queries
from vidmem.features.metrics import metric_of, searched_metrics
from vidmem.scoring._given import beyond_inputs
from vidmem.search import content_search
from vidmem.search.references import ReferenceShards, ScanState
from vidmem.search.through_index import CertifiedIndex


def search_content(
    inputs,
    search: dict,
    metric: str,
    code: str,
    threads: int,
    device: str,
    destination: Path,
    given: Mapping = MappingProxyType({}),
) -> None:
    asked = inputs.query_clips, inputs.query_arrays, inputs.query_rows
    queries, references = load_queries(*asked), ReferenceShards.listed(inputs.references, "content")
    stamps = ReferenceShards(*asked).stamp(), references.stamp()
    state = ScanState(destination.with_suffix(".scan"), hash_text(code, search, *stamps))
    index = CertifiedIndex.open(inputs.index, inputs.certificate, search, threads)
    matches = content_search.search_content(
        searched_metrics(metric_of(metric).kind, metric), queries, references, search, index, state, device
    )
    (matches,) = beyond_inputs([matches], queries.clips, getattr(inputs, "given", []), given)
    LOGGER.info("%d matches in %d shards", len(matches), len(references))
    save_table(destination, matches)
    state.drop()


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, destination = snakemake.params, Path(snakemake.output[0])
    device = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    how = params.search, params.metric, params.code, snakemake.threads, device
    search_content(snakemake.input, *how, destination, params.get("given") or {})
