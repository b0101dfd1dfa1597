"""How a job runs its scans of a corpus. Apart from `partners`, the plan changes their cost and not their results."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from pathlib import Path
from typing import NamedTuple


class ScanPlan(NamedTuple):
    """What holds for all scans of one job.

    Attributes:
        is_large: whether a scan takes minutes or more. Queries then wait for each other, so that few scans serve them all.
        threads: shards that are scanned at once.
        folder: where scans save their progress, so that a killed job goes on; None for nowhere.
        code: a digest of the job's code and parameters. Progress that other code has saved is ignored.
        motion: answers a MotionRequest in place of a scan, or gives None; see motion_slices.py.
        partners: clip -> the only training video that its motion is compared with; None to scan the corpus.
    """

    is_large: bool = False
    threads: int = 1
    folder: Path | None = None
    code: str = ""
    motion: Callable | None = None
    partners: Mapping[str, str] | None = None


_PLAN: ContextVar[ScanPlan | None] = ContextVar("scan plan", default=None)


def scan_plan() -> ScanPlan:
    """The plan in force. Outside a job, scans run in one thread and save nothing."""
    return _PLAN.get() or ScanPlan()


@contextmanager
def scanning(plan: ScanPlan) -> Iterator[None]:
    """Put a plan in force inside this block."""
    token = _PLAN.set(plan)
    try:
        yield
    finally:
        _PLAN.reset(token)
