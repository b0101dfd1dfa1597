"""Give the scans of a job their threads, a folder for their progress, and what other jobs have scanned for them."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ..._base.job_recipes import job_recipe
from ..._base.store import load_table
from ..._config.audit import Audit
from ..search.motion_slices import ScannedCandidates
from ..search.pairing import partners_of
from ..search.scan_plan import ScanPlan, scanning


@contextmanager
def scans_of(job: Any) -> Iterator[None]:
    """Put the ScanPlan of a job in force, given the object `snakemake`. The saved progress is deleted if the block succeeds."""
    audit = Audit(job.config)
    corpus = audit.corpus_of(job.wildcards.set) if job.wildcards.get("set") else job.wildcards.get("corpus")
    is_large = any(map(audit.is_large, [corpus] if corpus else audit.audited))
    folder = Path(job.log[0]).with_suffix(".scans")
    scanned = job.input.get("scanned")
    motion = ScannedCandidates(load_table(scanned[0])) if scanned else None
    pairs = job.input.get("partners")
    partners = partners_of(load_table(pairs[0])) if pairs else None
    code = job_recipe(job.params, Path(job.log[0]))
    with scanning(ScanPlan(is_large, job.threads if is_large else 1, folder, code, motion, partners)):
        yield
    shutil.rmtree(folder, ignore_errors=True)
