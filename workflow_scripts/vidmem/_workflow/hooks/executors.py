"""How the jobs are started: as forks of one process on this machine, or as job arrays on Slurm."""

from __future__ import annotations

import atexit
import os
import threading

from ..._config.audit import MODEL_RULES
from ..run.context import Run
from ..script_forks import ScriptForks, forks_pay
from ..script_workers import Workers
from ..slurm import watch_controller
from ..snakemake_internals.directives import refusal
from ..snakemake_internals.invocation import Invocation
from ..snakemake_internals.patches.forked_scripts import fork_scripts
from ..snakemake_internals.patches.slurm_arrays import submit_job_arrays
from ..snakemake_internals.patches.slurm_cancel import cancel_at_once
from ..snakemake_internals.patches.slurm_gpu_models import allow_gpu_models
from ..snakemake_internals.patches.slurm_status import follow_job_states


def fork_local_jobs(run: Run, interruptible: bool) -> Workers | None:
    """Run scripts as forks of a process that has the libraries loaded, if that saves time. Return their workers, or None."""
    if not run.invocation.is_local or run.invocation.deploys_software:  # such a job needs other libraries than ours
        return None
    due = run.plan.due()
    networks = any(job.rule_name in MODEL_RULES for job in due)
    draws = any(job.rule_name.startswith("show_") for job in due)
    if not forks_pay(len(due), networks) or not run.patches.is_on(fork_scripts):
        return None
    workers = Workers(ScriptForks.started(run.scripts, os.environ, networks, draws))
    atexit.register(workers.stop)
    run.patches.apply(fork_scripts, workers, interruptible)
    return workers


def patch_slurm(run: Run) -> None:
    """Apply the patches of the Slurm executor, if the run uses it."""
    if run.invocation.executor == "slurm":
        run.patches.apply(allow_gpu_models)
        run.patches.apply(cancel_at_once)
        run.patches.apply(follow_job_states)
        run.patches.apply(submit_job_arrays)


def watch_slurm(invocation: Invocation) -> None:
    """End a run on Slurm if its controller does not answer for five minutes, and warn about jobs that Slurm holds.

    The executor alone would wait for ever in both cases.
    """

    def give_up(error: Exception) -> None:
        invocation.abort(refusal("The cluster does not answer.", error))

    if invocation.executor == "slurm":
        patience_s = float(os.environ.get("VIDMEM_CONTROLLER_PATIENCE_S", 300))
        watched = (give_up, invocation.warn, patience_s, min(10, patience_s / 3))
        threading.Thread(target=watch_controller, args=watched, daemon=True).start()
