"""Each job on Slurm is judged by its own state, also if it was cancelled or preempted. Job arrays need this patch.

With accounting, plugin 2.8 gives every task of an array the state of the last one, and takes a cancelled job for running.
With squeue, it misses jobs that the controller has forgotten. With either, it waits for ever for a preempted job,
and forgets all jobs once its query has failed too often.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from contextlib import suppress
from functools import cache
from pathlib import Path
from typing import Any

from ....errors import VidmemError
from ...slurm import ask_slurm
from ...slurm_states import COMPLETED, JobStates
from ..patching import patch
from ..versions import SLURM_PLUGIN

LONGEST_PAUSE_S = 120
"""Between two checks. By default, the controller keeps an ended job for 300 s."""
PAUSE_GROWTH = 1.25


@patch(
    uses={
        "snakemake.workflow:Workflow": ["executor_settings"],
        "snakemake_executor_plugin_slurm:Executor": [
            "_failed_nodes",
            "_submitted_job_clusters",
            "check_active_jobs(self, active_jobs)",
            "run_uuid",
            "slurm_logdir",
        ],
        "snakemake_executor_plugin_slurm:ExecutorSettings": ["init_seconds_before_status_checks", "keep_successful_logs"],
    },
    without="Add --slurm-status-command squeue, or the run may wait for ever for a cancelled job.",
    package=SLURM_PLUGIN,
)
def follow_job_states(workflow: Any) -> None:
    """Replace the executor's status check."""
    from snakemake_executor_plugin_slurm import Executor

    Executor.check_active_jobs = check_active_jobs


async def check_active_jobs(executor: Any, active_jobs: Sequence[Any]) -> AsyncIterator[Any]:
    """Report the jobs that have ended to Snakemake, and yield the others. Checks get rarer while no job ends."""
    numbers = [submitted.external_jobid for submitted in active_jobs]
    ended = _states_of(executor).ended(numbers, bool(executor._submitted_job_clusters)) if numbers else {}
    for submitted in active_jobs:
        if state := ended.get(submitted.external_jobid):
            _report(executor, submitted, state)
        else:
            yield submitted
    pause_s = executor.workflow.executor_settings.init_seconds_before_status_checks
    if numbers and not ended:
        pause_s = max(pause_s, min(PAUSE_GROWTH * executor.next_seconds_between_status_checks, LONGEST_PAUSE_S))
    executor.next_seconds_between_status_checks = pause_s


@cache
def _states_of(executor: Any) -> JobStates:
    return JobStates(executor.run_uuid, executor.logger.warning)


def _report(executor: Any, submitted: Any, state: str) -> None:
    log = Path(submitted.aux["slurm_logfile"])
    if "_" in submitted.external_jobid:  # the plugin names a folder of wildcards, which arrays do not have
        log = executor.slurm_logdir / f"rule_{submitted.job.name}" / log.name
    if state == "NODE_FAIL":  # the executor excludes these nodes from further jobs
        with suppress(VidmemError):
            nodes = ask_slurm(["sacct", "-XnP", "--format=NodeList", f"--jobs={submitted.external_jobid}"])
            executor._failed_nodes.update(set(nodes.splitlines()) - {"", "None assigned"})
    if state != COMPLETED:
        message = f"SLURM job {submitted.external_jobid} has ended as {state}. "
        executor.report_job_error(submitted, msg=message, aux_logs=[str(log)] if log.exists() else [])
        return
    executor.report_job_success(submitted)
    if not executor.workflow.executor_settings.keep_successful_logs:
        with suppress(OSError):
            log.unlink()
