"""Build the FAISS index of a corpus for one `kind` of features: train it, fill it in parts, and merge these."""

from __future__ import annotations

import faiss
import numpy as np

from ..._base.logs import LOGGER
from ..._base.store import save_json
from ..._metrics.motion_comparison import configured_rule
from ..._metrics.motion_rule import MotionRule
from ..._run import paths
from ..._run.opened import OpenRun
from ..search import faiss_index
from ..search.faiss_gpus import from_gpus, to_gpus
from ..search.index_vectors import (
    content_sample,
    content_vectors,
    index_grid,
    indexed_kind,
    motion_sample,
    motion_vectors,
    window_dimension,
)
from ..search.references import ReferenceShards


def train_index(run: OpenRun, corpus: str, kind: str) -> None:
    """Train an empty index on a sample of a corpus: frames for content, k-windows of flow for motion."""
    on_gpu = run.device != "cpu"
    faiss.omp_set_num_threads(run.threads)
    search = run.parameters["search"]
    rule = _motion_rule(run, corpus)
    references = ReferenceShards.listed(run.audit.corpus_list(kind, corpus), indexed_kind(rule))
    grid = index_grid(rule, search)
    dimension = references.array(0).shape[1] if rule is None else window_dimension(rule, grid)
    if not faiss_index.needs_training(dimension, search["index"]):
        sample = np.zeros((0, dimension), np.float32)
    elif rule is None:
        sample = content_sample(references, search["train"], run.parameters["seed"])
    else:
        sample = motion_sample(references, search["train"], run.parameters["seed"], rule, grid)
    LOGGER.info("%s trained on %d vectors of %d", search["index"], len(sample), dimension)
    index = faiss_index.train_index(dimension, search["index"], sample, search["parameters"], on_gpu)
    faiss_index.save_index(run.path(paths.TRAINED_INDEX, corpus=corpus, kind=kind), index)


def fill_index(run: OpenRun, corpus: str, kind: str, part: int) -> None:
    """Fill one part with the references of every n-th shard, where n is the number of parts."""
    on_gpu = run.device != "cpu"
    faiss.omp_set_num_threads(run.threads)
    search = run.parameters["search"]
    parts = run.parameters["parts"]
    rule = _motion_rule(run, corpus)
    references = ReferenceShards.listed(run.audit.corpus_list(kind, corpus), indexed_kind(rule))
    index = to_gpus(faiss_index.open_index(run.path(paths.TRAINED_INDEX, corpus=corpus, kind=kind)), on_gpu)
    for number in range(part, len(references), parts):
        shard = references.shard(number), references.names(number), number
        if rule is None:
            blocks = content_vectors(*shard, search["block"])
        else:
            blocks = motion_vectors(*shard, rule, index_grid(rule, search))
        for vectors, ids in blocks:
            faiss_index.add_vectors(index, vectors, ids)
    LOGGER.info("%d vectors of part %d of %d", index.ntotal, part + 1, parts)
    faiss_index.save_index(run.path(paths.INDEX_PART, corpus=corpus, kind=kind, part=part), from_gpus(index, on_gpu))


def merge_index(run: OpenRun, corpus: str, kind: str) -> None:
    """Merge the parts, and save a record of the index. The inverted lists go to a file of their own."""
    search = run.parameters["search"]
    motion = run.parameters["motion"]
    trained = faiss_index.open_index(run.path(paths.TRAINED_INDEX, corpus=corpus, kind=kind), search["parameters"])
    parts = run.each(paths.INDEX_PART, corpus=corpus, kind=kind, part=run.audit.sample_shards)
    about = {"factory": search["index"], "parameters": search["parameters"], "dimension": trained.d}
    about["count"] = faiss_index.merge_indexes(trained, parts, run.audit.path(paths.INDEX, corpus=corpus, kind=kind))
    references = ReferenceShards.listed(run.audit.corpus_list(kind, corpus), "motion" if motion else "content")
    about["computed_by"] = references.provenance
    grid = index_grid(_motion_rule(run, corpus), search)
    has_full_grid = not motion or grid == run.parameters["flow_grid"]
    about["exact"] = search["index"] == "Flat" and has_full_grid
    about["windows_of"] = motion.get("k", 0)
    if motion:
        about["grid"] = grid
    save_json(run.path(paths.INDEX_RECORD, corpus=corpus, kind=kind), about)


def _motion_rule(run: OpenRun, corpus: str) -> MotionRule | None:
    """How an index of motion compares; None for other kinds, whose parameter `motion` is empty."""
    return configured_rule(run.parameters["motion"], run.each(paths.BACKGROUND, corpus=corpus))
