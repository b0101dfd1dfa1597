"""Fill one part of a FAISS index with the references of every n-th shard, where n is the number of parts."""

import faiss

from vidmem._audit.search.faiss_gpus import from_gpus, to_gpus
from vidmem._audit.search.faiss_index import add_vectors, open_index, save_index
from vidmem._audit.search.index_vectors import content_vectors, index_grid, indexed_kind, motion_vectors
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.machine.devices import device_of_job
from vidmem._metrics.motion_comparison import configured_rule
from vidmem._metrics.motion_rule import MotionRule


def fill(
    inputs, part: int, parts: int, search: dict, rule: MotionRule | None, threads: int, gpu: bool, destination: str
) -> None:
    faiss.omp_set_num_threads(threads)
    references, index = ReferenceShards.listed(inputs.references, indexed_kind(rule)), to_gpus(open_index(inputs.trained), gpu)
    for number in range(part, len(references), parts):
        shard = references.shard(number), references.names(number), number
        for vectors, ids in (
            content_vectors(*shard, search["block"]) if rule is None else motion_vectors(*shard, rule, index_grid(rule, search))
        ):
            add_vectors(index, vectors, ids)
    LOGGER.info("%d vectors of part %d of %d", index.ntotal, part + 1, parts)
    save_index(destination, from_gpus(index, gpu))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, wildcards = snakemake.params, snakemake.wildcards
    rule = configured_rule(params.motion, snakemake.input.background)
    given = snakemake.input, int(wildcards.part), params.parts, params.search, rule
    gpu = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0)) != "cpu"
    fill(*given, snakemake.threads, gpu, snakemake.output[0])
