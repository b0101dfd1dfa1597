"""Give the scans of a job their threads, a folder for their progress, and what other jobs have scanned for them."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from contextlib import contextmanager

from ..._base.store import load_tables
from ..._run.opened import OpenRun
from ..search.motion_slices import ScannedCandidates
from ..search.pairing import partners_of
from ..search.scan_plan import ScanPlan, scanning


@contextmanager
def scans_of(run: OpenRun, clips: str = "", by_motion: bool = False) -> Iterator[None]:
    """Put the ScanPlan of a job in force. Its saved progress is deleted if the block succeeds.

    Args:
        clips: the set that the job works on; '' for a job on all corpora.
        by_motion: whether the job searches that set by motion, for which earlier jobs may have chosen the candidates.
    """
    if run.job is None:
        yield
        return
    audit = run.audit
    is_large = any(map(audit.is_large, [audit.corpus_of(clips)] if clips else audit.audited))
    folder = run.job.log.with_suffix(".scans")
    plan = ScanPlan(is_large, run.threads if is_large else 1, folder, run.job.recipe)
    if by_motion and (scanned := audit.scanned_motion(clips)):
        plan = plan._replace(motion=ScannedCandidates(load_tables(scanned)))
    has_pairs = not clips.startswith("controls-")  # the partner of a control is the video that it was made from
    if by_motion and has_pairs and (pairs := audit.paired_motion(clips)):
        plan = plan._replace(partners=partners_of(load_tables(pairs)))
    with scanning(plan):
        yield
    shutil.rmtree(folder, ignore_errors=True)
