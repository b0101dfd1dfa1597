"""Jobs wait here while a limit keeps them out of Slurm's queue. The executor alone counts each refusal as a failure.

A limit may belong to a QOS, a partition, an account or a group of users, and other jobs count towards it.
So no limit is looked up: a refused array is halved until a part fits.
"""

from __future__ import annotations

import re
import threading
import time
from collections import defaultdict, deque
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import cache
from types import SimpleNamespace
from typing import Any

from ...slurm import has_no_jobs
from ..patching import patch
from ..versions import SLURM_PLUGIN

PASSING_REFUSAL = re.compile(r"\w*(?:Max|Grp)SubmitJob\w*|Resource temporarily unavailable|Unable to contact slurm controller")
"""What sbatch says if it may take the same job later."""
OWN_LIMITS = ("QOSMaxSubmitJobPerUserLimit", "AssocMaxSubmitJobLimit")
"""Limits that count only the user's jobs. Sites set them to 0 for an account that must not be used."""
BARRED_AFTER_S = 300
"""A job fails if such a limit refuses it for so long, although the user has no job in the queue."""

Submit = Callable[[Any, Sequence[Any]], None]


@patch(
    uses={
        "snakemake.workflow:Workflow": ["executor_settings"],
        "snakemake_executor_plugin_slurm:Executor": [
            "_job_submission_executor",
            "_report_job_error_threadsafe(self, job_info, msg)",
            "run_array_jobs(self, jobs)",
            "run_job(self, job)",
            "wait",
        ],
        "snakemake_executor_plugin_slurm:ExecutorSettings": ["init_seconds_before_status_checks"],
    },
    without="If your cluster limits submitted jobs, set --jobs below that limit.",
    package=SLURM_PLUGIN,
)
def wait_for_room(workflow: Any) -> None:
    """Let the executor's submissions pass through a backlog."""
    from snakemake_executor_plugin_slurm import Executor

    submit_single, submit_array = Executor.run_job, Executor.run_array_jobs
    lock = threading.Lock()  # the executor submits in two threads

    def submit(executor: Any, jobs: Sequence[Any]) -> None:
        if len(jobs) == 1:
            submit_single(executor, jobs[0])
        else:
            submit_array(executor, jobs)

    backlog_of = cache(lambda executor: Backlog(executor, submit))

    def add(executor: Any, jobs: Sequence[Any]) -> None:
        with lock:
            backlog = backlog_of(executor)
        backlog.add(jobs)

    Executor.run_array_jobs = add
    Executor.run_job = lambda executor, job: add(executor, [job])


class Backlog:
    """The jobs that Slurm has not taken yet. They queue by their `slurm_` resources, so a full partition delays no other."""

    def __init__(self, executor: Any, submit: Submit) -> None:
        self._executor = executor
        self._submit = submit
        self._lock = threading.RLock()
        self._queues = defaultdict[str, deque[list[Any]]](deque)
        self._barred_since: dict[str, float] = {}
        self._told: set[str] = set()

    def add(self, jobs: Sequence[Any]) -> None:
        """Submit a single job or an array, now or when there is room. Retries go first, so that a lasting fault shows early."""
        key = repr(sorted(item for item in jobs[0].resources.items() if item[0].startswith("slurm_")))
        with self._lock:
            queue = self._queues[key]
            queue.insert(0 if jobs[0].attempt > 1 else len(queue), list(jobs))
            if len(queue) == 1:
                self._submit_what_fits(key)

    def _submit_what_fits(self, key: str) -> None:
        with self._lock:
            queue = self._queues[key]
            size = None
            while queue and self._executor.wait:
                jobs = queue[0][:size]
                attempt = _Attempt(self._executor)
                self._submit(attempt, jobs)
                refusal = PASSING_REFUSAL.search(attempt.error)
                if refusal and len(jobs) > 1:
                    size = len(jobs) // 2
                    continue
                if not refusal:
                    self._barred_since.pop(key, None)
                elif not self._is_barred(key, refusal[0]):
                    self._try_later(key, refusal[0])
                    return
                attempt.report()
                del queue[0][: len(jobs)]
                if not queue[0]:
                    queue.popleft()

    def _is_barred(self, key: str, reason: str) -> bool:
        if reason in OWN_LIMITS and has_no_jobs():
            return self._barred_since.setdefault(key, time.monotonic()) + BARRED_AFTER_S <= time.monotonic()
        self._barred_since.pop(key, None)
        return False

    def _try_later(self, key: str, reason: str) -> None:
        def resume() -> None:
            # Ctrl-C waits for the executor's threads before it cancels the jobs. Afterwards they take no work.
            with suppress(RuntimeError):
                self._executor._job_submission_executor.submit(self._submit_what_fits, key)

        if reason not in self._told:
            self._told.add(reason)
            self._executor.logger.warning(f"Slurm takes no more jobs for now ({reason}). The others wait, and use no retry.")
        timer = threading.Timer(self._executor.workflow.executor_settings.init_seconds_before_status_checks, resume)
        timer.daemon = True
        timer.start()


class _Attempt:
    """Stands for the executor during one call of sbatch, and holds back its warnings and failures until `report`."""

    def __init__(self, executor: Any) -> None:
        self._executor = executor
        self._failed: list[Any] = []
        self._warnings: list[str] = []
        self.error = ""
        self.logger = SimpleNamespace(
            debug=executor.logger.debug, info=executor.logger.info, warning=self._warnings.append, error=self._keep_error
        )

    def __getattr__(self, name: str) -> Any:
        return getattr(self._executor, name)

    def _keep_error(self, message: str, **options: object) -> None:
        self.error = self.error or message.partition(" --wrap=")[0]  # the commands of an array fill 100 kB

    def _report_job_error_threadsafe(self, submitted: Any, message: str) -> None:
        self._keep_error(message)
        self._failed.append(submitted)

    def report(self) -> None:
        for warning in self._warnings:
            self._executor.logger.warning(warning)
        for submitted in self._failed:
            self._executor._report_job_error_threadsafe(submitted, f"{self.error}\n")
