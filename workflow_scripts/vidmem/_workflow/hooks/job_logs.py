"""What is done with the logs of the jobs at the end of a run."""

from __future__ import annotations

from pathlib import Path

from ..._run import paths
from ..progress.gathered_logs import gather
from ..run.configuration import tell
from ..run.context import Run
from ..snakemake_internals.plan import Plan


def gather_logs(run: Run) -> None:
    """After an audit that loads no model, move the logs of its jobs into one file. Most of them have one line or none."""
    ran = [job for job in run.plan.jobs() if run.plan.has_run(job)]
    if not run.audit.loaded and any(job.rule_name == "write_report" for job in ran):
        gather(paths.LOGS.below(run.audit.root), [Path(log) for job in ran for log in job.log])


def warn_of_cache(plan: Plan) -> None:
    """Say once that the feature cache stopped in some jobs. They may run on other nodes, so only their logs tell."""
    from ..._base.cache import has_warned
    from ..._base.logs import cache_warning

    if has_warned():  # the main process uses the cache, too, before the first job
        return
    if warning := cache_warning(log for job in plan.jobs() if plan.has_run(job) for log in job.log):
        tell([warning])
