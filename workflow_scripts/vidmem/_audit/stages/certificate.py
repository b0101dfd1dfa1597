"""Measure the recall of an index against an exact search."""

from __future__ import annotations

import math

import faiss

from ..._base.logs import LOGGER
from ..._base.shards import load_shards
from ..._base.store import save_json
from ..._metrics.motion_comparison import MotionComparison
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.thresholds import thresholds_of
from ..search.certificate import best_scores, known_queries
from ..search.faiss_index import open_for_search
from ..search.index_recall import check_recall, measured_recall, recall_of_motion, sampled_queries
from ..search.references import ReferenceShards
from .scans import scans_of


def certify_index(run: OpenRun, corpus: str, kind: str) -> None:
    """Measure the recall on a sample of the queries of one kind, and save it.

    Raises:
        VidmemError: the recall is too low.
    """
    faiss.omp_set_num_threads(run.threads)
    _ = run.device  # FAISS takes the GPUs that the claim leaves visible
    audit = run.audit
    search = run.parameters["search"]
    motion = run.parameters["motion"]
    plan = search["certificate"]
    comparison = MotionComparison.of(motion, run.path(paths.BACKGROUND, corpus=corpus)) if kind == "motion" else None
    features = comparison.rule_of(comparison.configured).features if comparison else "content"
    indexed = audit.compared_with(kind)
    references = ReferenceShards.listed(audit.corpus_list(indexed, corpus), features)
    index = open_for_search(run.path(paths.INDEX, corpus=corpus, kind=indexed), search["parameters"], search["gpu"])

    # Sets are named by their place, so that the sample of a set does not depend on its name.
    lists = audit.lists(kind, [*audit.samples_of(corpus), f"corpus-{corpus}", f"controls-{corpus}"])
    sets = {str(place): load_shards(path) for place, path in enumerate(lists)}
    known = known_queries(sets, motion["k"] + 1 if comparison else 1)
    sampled = sampled_queries(known, plan["queries"], run.parameters["seed"])
    with scans_of(run, f"corpus-{corpus}"):
        scores = best_scores(sets, sampled, references, index, search, comparison)
        measure = recall_of_motion if comparison else measured_recall
        recall = measure(*scores, _threshold(run, corpus, kind), run.parameters["level"])
        LOGGER.info("index of %s: %s", kind, recall.text())
        check_recall(recall, plan["recall"], f"index of {kind}, corpus {corpus}")
        about = {"sampled": len(sampled), "known": len(known), "least": plan["recall"], "text": recall.text()}
        certificate = vars(recall) | about | {"index": search["index"], "parameters": search["parameters"]}
        save_json(run.path(paths.INDEX_CERTIFICATE, corpus=corpus, kind=kind), certificate)


def _threshold(run: OpenRun, corpus: str, kind: str) -> float:
    """The threshold of a kind, or 0: without one, the verifier tests the best match of every query."""
    metric = run.parameters["metrics"][kind]
    threshold = thresholds_of(run.path(paths.THRESHOLDS), corpus, [metric])[metric]
    return 0.0 if math.isnan(threshold) else threshold
