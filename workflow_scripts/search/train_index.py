"""Train an empty FAISS index on a sample of a corpus: frames for content, k-windows of flow for motion."""

import numpy as np

from vidmem._audit.search.faiss_index import needs_training, save_index, train_index
from vidmem._audit.search.index_vectors import content_sample, index_grid, indexed_kind, motion_sample, window_dimension
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.machine.devices import device_of_job
from vidmem._metrics.motion_comparison import configured_rule
from vidmem._metrics.motion_rule import MotionRule


def train(inputs, search: dict, rule: MotionRule | None, seed: int, threads: int, gpu: bool, destination: str) -> None:
    import faiss

    faiss.omp_set_num_threads(threads)
    references, grid = ReferenceShards.listed(inputs.references, indexed_kind(rule)), index_grid(rule, search)
    dimension = references.array(0).shape[1] if rule is None else window_dimension(rule, grid)
    sample = np.zeros((0, dimension), np.float32)
    if needs_training(dimension, search["index"]):
        sample = (
            content_sample(references, search["train"], seed)
            if rule is None
            else motion_sample(references, search["train"], seed, rule, grid)
        )
    LOGGER.info("%s trained on %d vectors of %d", search["index"], len(sample), dimension)
    save_index(destination, train_index(dimension, search["index"], sample, search["parameters"], gpu))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    rule = configured_rule(params.motion, snakemake.input.background)
    given = snakemake.input, params.search, rule, params.seed
    gpu = device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0)) != "cpu"
    train(*given, snakemake.threads, gpu, snakemake.output[0])
