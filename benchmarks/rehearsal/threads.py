"""The memory that each further thread of a scan takes. The runs cannot show it, for they have one thread."""

from __future__ import annotations

import multiprocessing
from pathlib import Path

import numpy as np

from vidmem._audit.extract.indexing import as_set
from vidmem._audit.search.content_matches import nearest_clips
from vidmem._audit.search.references import ReferenceShards
from vidmem._audit.search.scan_plan import ScanPlan, scanning
from vidmem._audit.sources.versions import SEARCH_DEPTH
from vidmem._audit.verify.candidates import SCAN_BLOCK_ROWS

from .meter import Meter
from .runs import CORPUS, RESULTS

THREADS = 4
QUERIES = 64
KEYFRAMES = 16


def thread_mb(folder: Path) -> float:
    """MB for each further thread, in a scan of content over the shards of a finished run."""
    with multiprocessing.get_context("spawn").Pool(1, maxtasksperchild=1) as pool:
        alone, together = (pool.apply(_scan_mb, (folder, threads)) for threads in (1, THREADS))
    return max(0.0, together - alone) / (THREADS - 1)


def _scan_mb(folder: Path, threads: int) -> float:
    """Peak memory of a scan in which the run's shards are repeated for each thread."""
    listed = ReferenceShards.listed(folder / RESULTS / f"work/data/corpus-{CORPUS}/shards-content.json", "content")
    references = ReferenceShards(*zip(*list(listed.files) * threads))
    vectors = np.split(np.array(listed.array(0)[: QUERIES * KEYFRAMES]), QUERIES)
    queries = {str(number): (np.arange(KEYFRAMES), own) for number, own in enumerate(vectors)}
    with Meter() as meter, scanning(ScanPlan(True, threads)):
        nearest_clips(as_set(queries, ""), list(queries), references, SEARCH_DEPTH, SCAN_BLOCK_ROWS)
    return meter.results["memory_mb"]
