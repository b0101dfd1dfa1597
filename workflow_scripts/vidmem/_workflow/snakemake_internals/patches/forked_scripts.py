"""The scripts of a local run start as forks of one process that has the libraries loaded; see _workflow/script_forks.py."""

from __future__ import annotations

import atexit
import contextlib
import os
import signal
import subprocess
import tempfile
from collections.abc import Callable
from typing import Any

import psutil

from ...._config.audit import MODEL_RULES
from ...script_forks import LIBRARIES, Script, ScriptForks
from ..patching import patch

BENCHMARK_INTERVAL_S = 5
"""At Snakemake's half a second, reading the memory of a job takes 5 % of a core."""


@patch(
    uses={
        "snakemake.benchmark": ["BENCHMARK_INTERVAL_SHORT", "benchmarked(pid, benchmark_record, interval)"],
        "snakemake.benchmark:BenchmarkRecord": ["process_gone", "running_time"],
        "snakemake.script:PythonScript": [
            "bench_record",
            "execute_script(self, fname, edit)",
            "resources",
            "rulename",
            "threads",
        ],
        **{module: [] for module in LIBRARIES if module.startswith("snakemake")},
    },
    without="Every job loads its libraries anew, which takes some seconds.",
)
def fork_scripts(workflow: Any, start_forks: Callable[[], ScriptForks], interruptible: bool) -> None:
    """Run Python scripts in forks.

    Args:
        start_forks: starts the process that forks.
        interruptible: whether Ctrl-C ends a script. Otherwise the display of the run ends it.
    """
    from snakemake import benchmark
    from snakemake.script import PythonScript

    forks = start_forks()
    atexit.register(forks.stop)
    run_alone = PythonScript.execute_script

    def execute_script(script: Any, fname: str, edit: bool = False) -> None:
        if not _run_in_fork(forks, script, fname, interruptible):
            run_alone(script, fname, edit)

    benchmark.BENCHMARK_INTERVAL_SHORT = BENCHMARK_INTERVAL_S
    PythonScript.execute_script = execute_script


def _run_in_fork(forks: ScriptForks, script: Any, path: str, interruptible: bool) -> bool:
    """Run a script in a fork, unless it downloads or comes before the libraries are loaded. Return whether it has run.

    A script that needs all these libraries waits for them: on its own it would load the same ones again, and slow both.
    """
    wait = script.rulename in MODEL_RULES or not forks.networks
    if script.rulename.startswith("fetch_") or not forks.ready(wait):
        return False
    temporary = script.resources.get("tmpdir", tempfile.gettempdir())
    try:
        process, answer = forks.start(Script(path, os.getcwd(), script.threads, temporary, interruptible))
    except OSError:
        return False
    with answer, contextlib.ExitStack() as until:
        if script.bench_record:
            _measure(process, script.bench_record, until)
        status = int(answer.readline() or -signal.SIGKILL)
    if status:
        raise subprocess.CalledProcessError(status, path)
    return True


def _measure(process: int, record: Any, until: contextlib.ExitStack) -> None:
    """Measure a process for a benchmark file until a stack of contexts ends. One that has already ended shows no resources."""
    from snakemake.benchmark import benchmarked

    try:
        until.enter_context(benchmarked(process, record))
    except psutil.NoSuchProcess:
        record.running_time = 0.0
        record.process_gone = True
