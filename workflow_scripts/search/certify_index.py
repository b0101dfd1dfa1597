"""Measure the recall of an index against exact search, on a sample of the searched clips. Too low a recall stops the run."""

import math

import faiss

from vidmem._audit.calibrate.thresholds import thresholds_of
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.search.certificate import best_scores, known_queries
from vidmem._audit.search.faiss_index import open_for_search
from vidmem._audit.search.index_recall import check_recall, measured_recall, recall_of_motion, sampled_queries
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.machine.devices import device_of_job
from vidmem._base.shards import load_shards
from vidmem._base.store import save_json
from vidmem._metrics.motion_comparison import MotionComparison


def certify(inputs, kind: str, corpus: str, search: dict, motion: dict, threshold: float, level: float, seed: int) -> dict:
    comparison = MotionComparison.of(motion, *inputs.background) if kind == "motion" else None
    features = comparison.rule_of(comparison.configured).features if comparison else "content"
    references = ReferenceShards.listed(inputs.references, features)
    index = open_for_search(inputs.index, search["parameters"], search["gpu"])
    # Sorted by number, because as text 10 comes before 2. So the sample of a set does not depend on its name.
    sets, plan = {str(place): load_shards(path) for place, path in enumerate(inputs.queries)}, search["certificate"]
    known = known_queries(sets, motion["k"] + 1 if comparison else 1)
    asked = sampled_queries(known, plan["queries"], seed)
    scores = best_scores(sets, asked, references, index, search, comparison)
    recall = recall_of_motion(*scores, threshold, level) if comparison else measured_recall(*scores, threshold, level)
    LOGGER.info("index of %s: %s", kind, recall.text())
    check_recall(recall, plan["recall"], f"index of {kind}, corpus {corpus}")
    about = {"sampled": len(asked), "known": len(known), "least": plan["recall"], "text": recall.text()}
    return vars(recall) | about | {"index": search["index"], "parameters": search["parameters"]}


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, kind, corpus = snakemake.params, snakemake.wildcards.kind, snakemake.wildcards.corpus
    faiss.omp_set_num_threads(snakemake.threads)
    # FAISS takes the GPUs that this leaves visible.
    device_of_job(snakemake.config["device"], snakemake.resources.get("gpu", 0))
    metric = params.metrics[kind]
    threshold = thresholds_of(snakemake.input.thresholds, corpus, [metric])[metric]
    if math.isnan(threshold):  # without a threshold, the verifier tests the best match of every query
        threshold = 0.0
    settings = params.search, params.motion, threshold, params.level, params.seed
    with scans_of(snakemake):
        save_json(snakemake.output[0], certify(snakemake.input, kind, corpus, *settings))
