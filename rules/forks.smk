"""Scripts of a local run, as forks of one process that has the libraries loaded."""

import atexit
import contextlib
import functools
import os
import signal
import subprocess
import tempfile

import psutil
from snakemake import benchmark as _benchmark
from snakemake.script import PythonScript

from vidmem._workflow.script_forks import Script, ScriptForks, forks_pay


def run_scripts_in_forks():
    """Run the scripts of a local run in forks of a process that has the libraries loaded."""
    own = workflow.deployment_settings.deployment_method  # such as conda: then the libraries of this process are others
    due = [job.rule.name for job in workflow.dag.needrun_jobs()]
    networks = not {*due}.isdisjoint(MODEL_RULES)
    if workflow.local_exec and not own and forks_pay(len(due), networks):
        draws = any(name.startswith("show_") for name in due)
        forks, alone = ScriptForks.started(SCRIPTS, os.environ, networks, draws), PythonScript.execute_script
        _benchmark.BENCHMARK_INTERVAL_SHORT = 5  # at half a second, reading the memory of a job takes 5 % of a core
        PythonScript.execute_script = functools.partialmethod(run_in_fork, forks, alone)
        atexit.register(forks.stop)


def run_in_fork(script, forks, alone, path, edit=False):
    """Run the script of a job in a fork, unless it downloads or comes before the libraries are loaded.

    A script that needs all these libraries waits for them: on its own it would load the same ones again, and slow both.
    """
    wait = script.rulename in MODEL_RULES or not forks.networks
    if script.rulename.startswith("fetch_") or not forks.ready(wait):
        return alone(script, path, edit)
    temporary = script.resources.get("tmpdir", tempfile.gettempdir())
    try:
        process, answer = forks.start(Script(path, os.getcwd(), script.threads, temporary, interruptible=not displays))
    except OSError:
        return alone(script, path, edit)
    with answer, contextlib.ExitStack() as until:
        if script.bench_record:
            measure(process, script.bench_record, until)
        status = int(answer.readline() or -signal.SIGKILL)
    if status:
        raise subprocess.CalledProcessError(status, path)


def measure(process, record, until):
    """Measure a process for a benchmark file, until a stack of contexts ends. One that ended before has no resources there."""
    try:
        until.enter_context(_benchmark.benchmarked(process, record))
    except psutil.NoSuchProcess:
        record.running_time, record.process_gone = 0.0, True
