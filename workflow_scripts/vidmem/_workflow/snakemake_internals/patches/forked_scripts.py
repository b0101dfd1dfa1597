"""The scripts of a local run start as forks of one process that has the libraries loaded.

_workflow/script_forks.py has that process. No option changes how Snakemake starts a script.
"""

from __future__ import annotations

import contextlib
import functools
import os
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from typing import Any

import psutil

from ...._config.audit import MODEL_RULES
from ...script_forks import LIBRARIES, Script
from ...script_workers import Workers
from ..patching import patch

BENCHMARK_INTERVAL_S = 10
"""At Snakemake's half a second, reading the memory of a job takes 5 % of a core."""
FIRST_SAMPLE_S = 2.0
"""Age of a job at which its memory is first read. At its start, that says nothing, and costs as much as a short job."""
_HUB_RULES = ("fetch_corpus", "fetch_model", "fetch_weights")
"""Rules that download from the Hub, whose client is offline in a fork."""


@patch(
    uses={
        "snakemake.benchmark": ["BENCHMARK_INTERVAL_SHORT", "benchmarked(pid, benchmark_record, interval)"],
        "snakemake.benchmark:BenchmarkRecord": ["cpu_time", "io_in", "io_out", "process_gone", "running_time"],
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
def fork_scripts(workflow: Any, workers: Workers, interruptible: bool) -> None:
    """Run Python scripts in forks.

    Args:
        interruptible: whether Ctrl-C ends a script. Otherwise the display of the run ends it.
    """
    from snakemake import benchmark
    from snakemake.script import PythonScript

    run_alone = PythonScript.execute_script

    def execute_script(script: Any, fname: str, edit: bool = False) -> None:
        if not _run_in_fork(workers, script, fname, interruptible):
            run_alone(script, fname, edit)

    benchmark.BENCHMARK_INTERVAL_SHORT = BENCHMARK_INTERVAL_S
    PythonScript.execute_script = execute_script


def _run_in_fork(workers: Workers, script: Any, path: str, interruptible: bool) -> bool:
    """Run a script in a fork, unless it needs the Hub or comes before the libraries are loaded. Return whether it has run.

    A script that needs all these libraries waits for them: on its own it would load the same ones again, and slow both.
    """
    calls_model = script.rulename in MODEL_RULES
    if script.rulename in _HUB_RULES or not workers.forks.ready(wait=calls_model or not workers.forks.networks):
        return False
    temporary = script.resources.get("tmpdir", tempfile.gettempdir())
    status = workers.run(
        Script(path, os.getcwd(), script.threads, temporary, interruptible),
        alone=calls_model or bool(script.resources.get("gpu")),  # a process holds its GPU until it ends
        observe=functools.partial(_measured, script.bench_record) if script.bench_record else contextlib.nullcontext,
    )
    if status:
        raise subprocess.CalledProcessError(status, path)
    return status is not None


@contextlib.contextmanager
def _measured(record: Any, process: int) -> Iterator[None]:
    """Measure a process for a benchmark file, without what its earlier scripts used. A short job shows only its time."""
    from snakemake.benchmark import benchmarked

    def start_sampling() -> None:
        with contextlib.suppress(psutil.NoSuchProcess):
            until.enter_context(benchmarked(process, record))

    began = time.monotonic()
    earlier = _used_so_far(process)
    with contextlib.ExitStack() as until:
        timer = threading.Timer(FIRST_SAMPLE_S, start_sampling)
        timer.start()
        try:
            yield
        finally:
            timer.cancel()
            timer.join()
    record.running_time = time.monotonic() - began
    record.process_gone = True  # else Snakemake warns of a job without a sample
    for name, amount in earlier.items():
        if total := getattr(record, name):
            setattr(record, name, max(0.0, total - amount))


def _used_so_far(number: int) -> dict[str, float]:
    """CPU seconds of a process and the MiB that it has read and written, as far as the system tells them."""
    used = {}
    with contextlib.suppress(psutil.Error, AttributeError, NotImplementedError, ValueError):
        process = psutil.Process(number)
        used["cpu_time"] = sum(process.cpu_times()[:2])
        counters = process.io_counters()
        used["io_in"] = counters.read_bytes / 2**20
        used["io_out"] = counters.write_bytes / 2**20
    return used
