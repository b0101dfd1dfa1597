"""Scripts of a local run, as forks of one process that has the libraries loaded."""

import atexit
import functools
import os

from vidmem._workflow.script_forks import ScriptForks, forks_pay
from vidmem._workflow.script_workers import Workers
from vidmem._workflow.snakemake_internals.patches.forked_scripts import fork_scripts

started_workers = []  # the workers of this run, if it has any


def run_scripts_in_forks():
    """Use forks where they save time. A job with an environment of its own needs other libraries than this process has."""
    due = plan.due()
    networks = any(job.rule_name in MODEL_RULES for job in due)
    draws = any(job.rule_name.startswith("show_") for job in due)
    if invocation.is_local and not invocation.deploys_software and forks_pay(len(due), networks):
        patches.apply(fork_scripts, functools.partial(_start_workers, networks, draws), interruptible=not displays)


def _start_workers(networks, draws):
    workers = Workers(ScriptForks.started(SCRIPTS, os.environ, networks, draws))
    atexit.register(workers.stop)
    started_workers.append(workers)
    return workers
