"""What is done to stored results before the first job, so that a run that is killed goes on correctly."""

from __future__ import annotations

import time
from collections.abc import Iterable
from pathlib import Path

from ..._inputs.setup.descriptor import keep_descriptor
from ..._inputs.setup.run_defaults import keep_defaults
from ..._run import paths
from ..._run.record import keep_loading
from ..run.configuration import tell
from ..run.context import Run
from ..sizing.sharding import keep_sharding
from ..snakemake_internals.directives import refusing
from ..snakemake_internals.patches.finished_jobs import record_finished_jobs
from ..snakemake_internals.plan import Job
from .finished import holds, made_files, outlives_source, unrecorded_files


def check_kept_results(run: Run) -> None:
    """Stop a run that would keep results of another recipe."""
    from ..._base.job_recipes import check_recipes, digest_parameters

    kept = _kept_jobs(run)
    expected = {path: (job.rule_name, digest_parameters(job.params)) for job in kept for path in job.output}
    with refusing("The results of an earlier run do not hold."):
        check_recipes(expected, run.command("all"))


def _kept_jobs(run: Run) -> list[Job]:
    due = run.plan.due()
    return [job for job in run.plan.jobs() if job not in due and not outlives_source(run, job)]


def prepare_results(run: Run) -> None:
    """Take over the results that hold, and correct dates that a wrong clock gave.

    Outputs that will be made again are dated back. Lists of shards that will be made again are deleted: after a kill, a list
    could name a file that is gone, and Snakemake sees the list only.
    """
    from ..._base.file_dates import outdate, redate

    now = time.time()
    due = run.plan.due()
    _take_over(run, _kept_jobs(run))
    redated = redate([Path(run.audit.root), *run.weight_files()], now)
    tell(f"Its date lay in the future, is now: {path}" for path in redated)
    outdate(path for job in due for path in job.output)
    for job in due:
        if job.rule_name == "list_shards":
            Path(job.output[0]).unlink(missing_ok=True)


def record_plan(run: Run) -> None:
    """Write what jobs on a cluster and later starts cannot find out themselves: the recipes, the notes, and the sharding."""
    from ..._base.job_recipes import PLAN, digest_parameters
    from ..._base.store import save_json

    root = run.audit.root
    due = run.plan.due()
    if not run.invocation.is_local:
        save_json(paths.LOGS.below(root) / PLAN, {str(job.log[0]): digest_parameters(job.params) for job in due if job.log})
    run.notes.save()
    if made := [path for job in due for path in job.output if path.startswith(f"{root}/")]:
        makes_data = any(Path(path).is_relative_to(paths.DATA.below(root)) for path in made)
        keep_defaults(run.config, run.notes.defaults)
        keep_descriptor(run.config, run.notes.descriptor)
        keep_sharding(run.config, run.notes.gpus if makes_data else 0)
        generating = sorted({job.wildcards.model for job in due if job.rule_name == "generate_clips"})
        keep_loading(run.config, {name: run.audit.model(name) for name in generating})


def _take_over(run: Run, kept: Iterable[Job]) -> None:
    """Record finished jobs with their parameters of today, so that Snakemake sees when these change."""
    plan = run.plan
    others = [job for job in kept if made_files(job) and (unrecorded_files(plan, job) or plan.differs_from_record(job))]
    taken = [job for job in others if holds(run, job)]  # not those that were due, but not asked for
    run.patches.apply(record_finished_jobs, taken)
    if any(path.startswith(run.audit.root) for job in taken for path in job.output):
        tell([f"Results of {len(taken)} finished jobs are taken over."])
