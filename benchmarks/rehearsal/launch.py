"""Snakemake, with the script of each job measured in a process of its own. It runs in the folder of a run.

The arguments are Snakemake's. Each job leaves a record in the folder `measured`.
"""

from __future__ import annotations

import json
import multiprocessing
import os
import runpy
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from . import ROOT
from .meter import Meter

PRELOADED = [
    "snakemake.logging",
    "snakemake.iocontainers",
    "pandas",
    "pyarrow.dataset",
    "pyarrow.parquet",
    "scipy.signal",
    "av",
    "cv2",
    "rehearsal.features",
    "rehearsal.runs",
]
"""Jobs are forks of a process with these modules, which saves each some seconds. Their memory counts in every job."""


def snakemake(folder: Path, *arguments: str) -> None:
    """Run the workflow in the folder of a run. Its output goes to snakemake.log there.

    Raises:
        RuntimeError: it failed.
    """
    paths = os.pathsep.join(str(ROOT / name) for name in ("workflow_scripts", "benchmarks"))
    environment = os.environ | {"PYTHONPATH": paths, "OMP_NUM_THREADS": "1", "VIDMEM_CACHE": "off"}
    command = [sys.executable, "-m", "rehearsal.launch", *arguments, "--snakefile", str(ROOT / "Snakefile"), "--cores", "1"]
    log = folder / "snakemake.log"
    with open(log, "w") as file:
        ended = subprocess.run(command, cwd=folder, env=environment, stdout=file, stderr=file, check=False)
    if ended.returncode:
        raise RuntimeError(f"Snakemake failed. The end of {log}:\n{log.read_text()[-4000:]}")


def _synthesize_features(job: dict) -> None:
    from vidmem._pipeline import files

    from .features import SyntheticExtraction
    from .runs import CORPUS, Run

    os.environ["VIDMEM_CACHE"] = str(Path("../cache").resolve())  # for the many uploads of one clip
    files.extract = SyntheticExtraction(f"corpus-{CORPUS}", job["wildcards"]["shard"], Run.load(Path()).is_thin)


def _run_job(path: str, job: dict, environment: dict[str, str]) -> None:
    os.environ.update(environment)
    if job["rule"] == "read_videos" or (job["rule"] == "flow_videos" and job["wildcards"]["set"].startswith("corpus-")):
        _synthesize_features(job)
    meter = Meter()
    try:
        runpy.run_path(path, run_name="__main__")
    finally:
        measured = meter.finish()
    record = Path("measured", ".".join([job["rule"], *job["wildcards"].values(), "json"]))
    record.parent.mkdir(exist_ok=True)
    record.write_text(json.dumps(job | measured))


def _execute_script(script: Any, fname: str, edit: bool = False) -> None:
    wildcards = {name: value for name, value in script.wildcards.items() if name != "run"}
    job = {"rule": script.rulename, "wildcards": wildcards, "logs": list(map(str, script.log))}
    process = multiprocessing.get_context("forkserver").Process(target=_run_job, args=(fname, job, dict(os.environ)))
    began = time.monotonic()
    process.start()
    process.join()
    if script.bench_record:
        script.bench_record.running_time = time.monotonic() - began
        script.bench_record.process_gone = True  # else Snakemake misses its own samples
    if process.exitcode:
        raise subprocess.CalledProcessError(process.exitcode, fname)


if __name__ == "__main__":
    from snakemake.cli import main
    from snakemake.script import PythonScript

    from vidmem._workflow import script_forks

    multiprocessing.set_forkserver_preload(PRELOADED)
    script_forks.forks_pay = lambda *_: False  # its workers run several jobs in one process
    PythonScript.execute_script = _execute_script
    main()
