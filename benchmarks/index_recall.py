"""Recall and time of an IVF-PQ index against the exact scan, on synthetic descriptors with the spectrum of real ones.

    python benchmarks/index_recall.py [--sizes 10000 100000 1000000 2000000]

All sizes are beginnings of one corpus and get the same queries: copies, near-duplicates and unrelated videos in turn.
Two million descriptors take 2 GB in the temporary folder.
"""

from __future__ import annotations

import argparse
import sys
import tempfile
import time
from pathlib import Path

import numpy as np
import pandas as pd

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "workflow_scripts"))

from synthetic_corpus import KINDS, Queries, SyntheticCorpus, load_spectrum, make_queries, write_shards

from vidmem._audit.search import faiss_index
from vidmem._audit.search.exact import search_exact, stream_blocks
from vidmem._base.store import load_array

SHARD_ROWS = 10_000
BLOCK_ROWS = 16_384
TRAINING_ROWS = 100_000
CANDIDATES = 400
QUERIES = 1000


def build_index(arrays: list[np.ndarray], lists: int, path: Path) -> None:
    """Train, fill and merge an index of 64 bytes a vector, as the workflow does."""
    ids = [faiss_index.vector_ids(number, np.arange(len(array))) for number, array in enumerate(arrays)]
    shards, rows = faiss_index.shards_and_rows(faiss_index.sample_ids(zip(ids, ids), TRAINING_ROWS))
    sample = np.concatenate([array[rows[shards == number]] for number, array in enumerate(arrays)], dtype=np.float32)
    trained = path.with_suffix(".trained")
    faiss_index.save_index(trained, faiss_index.train_index(sample.shape[1], f"IVF{lists},PQ128x4", sample))
    part = faiss_index.open_index(trained)
    for array, own in zip(arrays, ids):
        faiss_index.add_vectors(part, array.astype(np.float32), own)
    faiss_index.save_index(path.with_suffix(".part"), part)
    faiss_index.merge_indexes(faiss_index.open_index(trained), [path.with_suffix(".part")], path)


def measure(shards: list[Path], queries: Queries) -> dict[str, float]:
    """CPU seconds of both searches, and the fraction of the queries whose best score the index finds."""
    arrays = [load_array(shard) for shard in shards]
    size = sum(map(len, arrays))
    lists = 2 ** round(np.log2(2 * size**0.5))
    path = shards[0].with_name(f"{size}.faiss")
    build_index(arrays, lists, path)
    index = faiss_index.open_for_search(path, f"nprobe={lists // 2}")  # copies at a cosine of 0.5 lie in distant lists
    began = time.process_time()
    exact = search_exact(queries.vectors, stream_blocks(arrays, BLOCK_ROWS), 1)
    scanned = time.process_time()
    candidates = faiss_index.search_index(index, queries.vectors, CANDIDATES)
    found = faiss_index.rescored(queries.vectors, candidates, arrays.__getitem__)
    times = {"exact_s": scanned - began, "index_s": time.process_time() - scanned}
    is_found = np.isclose(found.scores[:, 0], exact.scores[:, 0], atol=1e-5)
    by_kind = {f"recall_{kind}": is_found[queries.kinds == kind].mean() for kind in KINDS}
    return {"descriptors": size, **times, "recall": is_found.mean(), **by_kind}


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--sizes", type=int, nargs="+", default=[10_000, 100_000, 1_000_000, 2_000_000])
    sizes = sorted(parser.parse_args().sizes)
    corpus = SyntheticCorpus(load_spectrum())
    asked = make_queries(corpus, sizes[0], QUERIES)
    with tempfile.TemporaryDirectory() as folder:
        table = pd.DataFrame(measure(write_shards(corpus, Path(folder), size, SHARD_ROWS), asked) for size in sizes)
    print(table.round(3).to_string(index=False))
