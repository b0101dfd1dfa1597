"""The shards of a rule are submitted as job arrays, whatever their number and the limits of the run.

The executor forgets the jobs of a rule that it is handed while more of them are ready, and the run waits
for ever. That happens with any limit: on jobs a second, on jobs at once, on GPUs. So each part becomes an array of its own.
A large part becomes several arrays, each numbered from 1. The executor alone would number the next array on, past Slurm's
largest index. It would also lose the commands of an array if they are longer than one argument of a program may be.
No option keeps the executor from forgetting jobs.
"""

from __future__ import annotations

import sys
import zlib
from collections.abc import Iterator, Sequence
from itertools import groupby
from typing import Any

from ..patching import patch
from ..versions import SLURM_PLUGIN

LONGEST = 120_000
"""Bytes for the commands of an array. Linux allows an argument 131,071, of which the options of sbatch need some."""


@patch(
    uses={
        "snakemake_executor_plugin_slurm": ["pending_jobs_for_rule(dag, rule_name)"],
        "snakemake_executor_plugin_slurm:Executor": ["format_job_exec(self, job)", "max_array_size", "run_jobs(self, jobs)"],
    },
    without="Jobs must be submitted one by one.",
    package=SLURM_PLUGIN,
    tested_only=True,  # no signature shows how the plugin packs the commands of an array
)
def submit_job_arrays(workflow: Any) -> None:
    """Submit the jobs that are ready as arrays."""
    submit_parts()


def submit_parts() -> None:
    """Let the executor, if it is loaded, submit all jobs that it is handed, however many of their rule there are or will be."""
    if executor := sys.modules.get("snakemake_executor_plugin_slurm"):
        submit = executor.Executor.run_jobs

        def submit_arrays(self: Any, jobs: Sequence[Any]) -> None:
            for array in arrays_of(self, jobs):
                submit(self, array)

        executor.Executor.run_jobs = submit_arrays
        vars(executor)["pending_jobs_for_rule"] = lambda dag, rule: 0


def arrays_of(executor: Any, jobs: Sequence[Any]) -> Iterator[list[Any]]:
    """Divide jobs of Snakemake into arrays: each has one rule, and at most as many tasks as the executor can submit at once.

    An array gets the resources of its first job. So the jobs of a larger corpus, and those that are tried again, are in others.
    """
    for _, same in groupby(sorted(jobs, key=_request_of), _request_of):
        ready = list(same)
        size = min(executor.max_array_size, tasks_that_fit([executor.format_job_exec(job).encode() for job in ready]))
        yield from (ready[start : start + size] for start in range(0, len(ready), size))


def _request_of(job: Any) -> tuple[str, int, str]:
    """What the tasks of an array share. Slurm is not asked for disk space, which by default follows from a job's inputs."""
    asked = {name: value for name, value in job.resources.items() if not name.startswith("disk")}
    return job.name, job.attempt, repr(sorted(asked.items()))


def tasks_that_fit(commands: Sequence[bytes]) -> int:
    """Number of tasks, at least 1, whose commands fit into one argument of a program, in the form that the executor gives them.

    That is the command of the first task, then Base64 of a dictionary: number of the task -> compressed command in hexadecimal.
    """
    entry = max(2 * len(zlib.compress(command, level=9)) for command in commands) + len('"1000": "", ')
    return max(1, (LONGEST - max(map(len, commands))) * 3 // 4 // entry)
