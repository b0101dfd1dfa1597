"""Results that were copied here count as finished if they still hold.

Snakemake alone keeps any file without a record, whatever parameters made it. _workflow/reruns/finished.py decides which
results hold.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable
from typing import Any

from ..patching import patch
from ..plan import Job


@patch(
    uses={
        "snakemake.persistence": ["ParamsChange(only_old, only_new, files)"],
        "snakemake.persistence:PersistenceBase": ["has_metadata(self, job)", "params_changed(self, job, file)"],
    },
    without="The run stops before it would repeat costly results, or keep outdated ones.",
)
def keep_finished_jobs(workflow: Any, has_changed: Callable[[Job], bool]) -> None:
    """Let `has_changed` decide whether the existing outputs of a job were made with other parameters."""
    from snakemake.persistence import ParamsChange

    records = workflow.persistence
    compare = records.params_changed

    def params_changed(job: Any, file: str | None = None) -> Any:
        if not has_changed(Job(job)):
            return ParamsChange()
        return compare(job, file) or ParamsChange(only_new={"as the files state"}, files=set(job.output))

    records.params_changed = params_changed
    records.has_metadata = lambda job: any(map(os.path.exists, job.output))


@patch(
    uses={
        "snakemake.persistence:PersistenceBase": ["async finished(self, job)"],
        "snakemake.workflow:Workflow": ["async_run(self, coro)"],
    },
    without="Results that were taken over are examined again at every start.",
)
def record_finished_jobs(workflow: Any, jobs: Iterable[Job]) -> None:
    """Write Snakemake's records of jobs as if they had just run.

    Snakemake's --touch would also record the jobs whose results no longer hold.
    """
    for job in jobs:
        workflow.async_run(workflow.persistence.finished(job.original))
