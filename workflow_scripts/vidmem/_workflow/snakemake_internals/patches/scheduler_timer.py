"""Snakemake's scheduler gets a single timer, and looks for jobs once a second.

The scheduler starts a timer whenever it wakes, and each timer wakes it again. So every finished job adds a pass a second for
as long as other jobs wait. Each pass asks for the size of all their inputs.
No value of --max-jobs-per-timespan turns the timers off. A longer span slows them, but the run waits for the last one to end.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Any

from ..patching import patch


@patch(
    uses={"snakemake.scheduling.job_scheduler:JobScheduler": ["_open_jobs", "_schedule_reevalutation(self, delay)"]},
    without="The main process takes more CPU time in a run with many jobs.",
)
def pace_scheduler(workflow: Any) -> None:
    """Let the scheduler look for jobs once a second, however many are done. The spelling is Snakemake's."""
    scheduler = workflow.scheduler
    scheduler._schedule_reevalutation = single_timer(scheduler._open_jobs.release)


def single_timer(wake: Callable[[], object]) -> Callable[[float], None]:
    """A function that calls `wake` after so many seconds, unless a call is pending already. It keeps no process alive."""
    pending = threading.Lock()

    def ring() -> None:
        pending.release()  # first, because whoever wakes may ask again at once
        wake()

    def start(seconds: float) -> None:
        if pending.acquire(blocking=False):
            timer = threading.Timer(seconds, ring)
            timer.daemon = True
            timer.start()

    return start
