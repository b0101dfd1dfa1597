"""Snakemake, with each script in a process of its own; see jobs.py. It runs in the folder of a run, with Snakemake's arguments.

A dry run saves its jobs as plan.json, with the threads and resources that they would request of a cluster.
"""

from __future__ import annotations

import json
import multiprocessing
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from . import ROOT

PRELOADED = ["snakemake.logging", "snakemake.iocontainers", "pyarrow.dataset", "pyarrow.parquet", "rehearsal.jobs"]
"""Jobs are forks of a process with these modules, which saves each some seconds. Their memory counts in every job."""


def environment() -> dict[str, str]:
    """One thread, and no feature cache: WebVid would not fit into it."""
    paths = os.pathsep.join(str(ROOT / name) for name in ("workflow_scripts", "benchmarks"))
    return os.environ | {"PYTHONPATH": paths, "OMP_NUM_THREADS": "1", "VIDMEM_CACHE": "off"}


def snakemake(folder: Path, *arguments: str, cores: int = 1) -> None:
    """Run the workflow in the folder of a run. Its output goes to snakemake.log there.

    Raises:
        RuntimeError: it failed.
    """
    command = [sys.executable, "-m", "rehearsal.launch", *arguments, "-s", str(ROOT / "Snakefile"), "--cores", str(cores)]
    command.append("--notemp")  # so that any job can be repeated alone
    log = folder / "snakemake.log"
    with open(log, "a") as file:
        ended = subprocess.run(command, cwd=folder, env=environment(), stdout=file, stderr=file, check=False)
    if ended.returncode:
        raise RuntimeError(f"Snakemake failed. The end of {log}:\n{log.read_text()[-4000:]}")


def _in_job(preamble: str, source: str, variables: dict[str, str]) -> None:
    from .jobs import run_job

    os.environ.update(variables)
    names: dict[str, Any] = {"__name__": "__main__", "__file__": ""}
    exec(preamble, names)
    run_job(source, names)


def _execute_script(script: Any, fname: str, edit: bool = False) -> None:
    arguments = (script.get_preamble(), script.source, dict(os.environ))
    process = multiprocessing.get_context("forkserver").Process(target=_in_job, args=arguments)
    began = time.monotonic()
    process.start()
    process.join()
    if script.bench_record:
        script.bench_record.running_time = time.monotonic() - began
        script.bench_record.process_gone = True  # else Snakemake misses its own samples
    if process.exitcode:
        raise subprocess.CalledProcessError(process.exitcode, fname)


def _measure_jobs() -> None:
    from snakemake.script import PythonScript

    from vidmem._workflow import script_forks
    from vidmem._workflow.progress import estimate_request

    multiprocessing.set_forkserver_preload(PRELOADED)
    PythonScript.execute_script = _execute_script
    script_forks.forks_pay = lambda *_: False  # its workers run several jobs in one process
    estimate_request.ask_for_seconds = lambda *_: {}  # nobody reads the time left


def _save_plan() -> None:
    from snakemake.workflow import Workflow

    from vidmem._workflow.snakemake_internals.invocation import Invocation

    execute = Workflow.execute

    def execute_and_save(workflow: Any, *arguments: Any, **options: Any) -> None:
        execute(workflow, *arguments, **options)
        jobs = [_planned(job) for job in workflow.dag.jobs if job.is_script]
        Path("plan.json").write_text(json.dumps({"config": workflow.config, "jobs": jobs}))

    Invocation.is_for_cluster = True  # type: ignore[assignment,method-assign]
    Workflow.execute = execute_and_save


def _planned(job: Any) -> dict:
    resources = {name: job.resources.get(name) for name in ("mem_mb", "runtime", "gpu")}
    return {"rule": job.name, "wildcards": dict(job.wildcards.items()), "threads": job.threads, **resources}


if __name__ == "__main__":
    from snakemake.cli import main

    if "--dry-run" in sys.argv:
        _save_plan()
    else:
        _measure_jobs()
    main()
