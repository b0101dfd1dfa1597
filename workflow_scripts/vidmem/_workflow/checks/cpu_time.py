"""A run that finds no GPU takes the CPU, unless its samples would take more than a day there."""

from __future__ import annotations

import os
from collections import Counter

from ..._base.where import ConfigKey
from ..._run import paths
from ...errors import VidmemError
from ..run.context import Run
from ..run.job_sizes import gpus_of_run
from ..run.rule_groups import GENERATING
from ..snakemake_internals.directives import UNMET_NEED, refusal, refusing
from .models import models_of


def check_cpu_time(run: Run) -> None:
    """Stop a local run with `device: auto` and no GPU, if the samples that it has still to make need more than a day."""
    config, invocation = run.config, run.invocation
    if config["device"] != "auto" or invocation.is_for_cluster or gpus_of_run(config, invocation).number:
        return
    due = Counter((job.rule_name, models_of(config, job)[0]) for job in run.plan.due() if job.rule_name in GENERATING)
    if not due:
        return
    from ..estimate.cpu_generation import generation_seconds
    from ..estimate.output import DAY_S

    with refusing(UNMET_NEED):
        job_s = generation_seconds(config, paths.RESULTS)
    cores = min(invocation.cores or 1, os.process_cpu_count() or 1)
    days = sum(job_s[key] * jobs for key, jobs in due.items()) / cores / DAY_S
    if days > 1:
        names = ", ".join(sorted({name for _, name in due}))
        got = f"no GPU, and an estimated {days:,.1f} days on {cores} core{'s' * (cores > 1)} for the samples of {names}"
        hint = "use a GPU, or fewer prompts, samples or steps; to wait that long, state device: cpu (--device cpu with --model)"
        raise refusal(UNMET_NEED, VidmemError("a GPU, or samples that take at most a day", got, ConfigKey("device"), hint))
