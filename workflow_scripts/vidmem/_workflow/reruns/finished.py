"""Which jobs are finished: also those whose results were copied here.

Snakemake knows a finished job by its recorded parameters, and by dates. A copy loses both. So a job is finished, too, if its
files state today's parameters.
"""

from __future__ import annotations

import os

from ...errors import VidmemError
from ..run.context import Run
from ..snakemake_internals.plan import Job, Plan
from .records import RECORD_CHECKS

_HASHED = ("convert_model", "fetch_weights")
"""Rules whose files are checked by their hashes before they are used."""


def has_other_parameters(run: Run, job: Job) -> bool:
    """Whether the existing outputs of a job were made with parameters that give another result than today's."""
    is_copied = any(path.startswith(run.audit.root) for path in unrecorded_files(run.plan, job))
    if not is_copied and not run.plan.differs_from_record(job):
        return False
    return not outlives_source(run, job) and not holds(run, job)


def holds(run: Run, job: Job) -> bool:
    """Whether the files of a job are what it would make now, with or without a record of Snakemake."""
    from ..._base.job_recipes import digest_parameters, stated_recipes

    if job.rule_name in RECORD_CHECKS:
        return RECORD_CHECKS[job.rule_name](run.audit, job)
    parameters = dict(job.params.items())
    known = {path: run.plan.recorded_parameters(path) for path in made_files(job)}
    recorded = {frozenset(one) for one in known.values() if one}
    if recorded and recorded != {frozenset(map(repr, parameters.values()))}:
        return False
    copied = [path for path, one in known.items() if one is None]
    try:
        stated = set(stated_recipes(copied).values())
    except VidmemError:  # check_kept_results names the damage
        return True
    return not copied or job.rule_name in _HASHED or stated == {digest_parameters(parameters)}


def outlives_source(run: Run, job: Job) -> bool:
    """Whether a job has read whole videos whose folder or list is gone now, and nothing else about it has changed."""
    if job.rule_name == "read_videos":
        sources = run.config["corpora"][job.wildcards.corpus]["sources"]
        paths = [source["path"] for source in sources if not source["repository"]]
    else:
        paths = [run.config["models"][job.wildcards.model]["path"]] if job.rule_name == "read_samples" else []
    if all(map(os.path.exists, paths)):
        return False
    stated = {repr(value) for name, value in job.params.items() if name not in ("listed", "files")}
    return all(os.path.exists(path) and stated <= set(run.plan.recorded_parameters(path) or ()) for path in job.output)


def made_files(job: Job) -> list[str]:
    """Outputs of a job that exist."""
    return [path for path in job.output if os.path.exists(path)]


def unrecorded_files(plan: Plan, job: Job) -> list[str]:
    """Outputs of a job that exist, but of which Snakemake has no record."""
    return [path for path in made_files(job) if plan.recorded_parameters(path) is None]
