"""What the workflow tests share."""

from __future__ import annotations

import json
import os
import re
import signal
import time
from pathlib import Path
from typing import NamedTuple

import pandas as pd
import yaml

from forked_snakemake import start_snakemake
from vidmem._config.paths import Origin, resolve_paths
from vidmem._report.exhibits.catalogue import PAPER, TABLES

ROOT = Path(__file__).resolve().parents[2]
SMOKE = ("--configfile", "tests/config/smoke.yaml")
STAGES = {
    rule: path.stem for path in (ROOT / "rules").glob("*.smk") for rule in re.findall(r"^rule (\w+):", path.read_text(), re.M)
} | {f"show_{entry.subject}": "exhibits" for entry in (TABLES | PAPER).values()}


def exhibits(folder: Path, run: str) -> dict[str, bytes]:
    """Bytes of every table, figure and clip of an audit, by relative name."""
    root = folder / "results" / run
    files = [path for kind in ("tables", "figures", "clips") for path in sorted((root / kind).iterdir())]
    return {path.relative_to(root).as_posix(): path.read_bytes() for path in files}


def config_in(folder: Path, name: str) -> dict:
    """A configuration of a folder, with paths as they hold in the folder."""
    file = folder / name
    config = yaml.safe_load(file.read_text())
    assert resolve_paths(config, [Origin(file, yaml.safe_load(file.read_text()))], folder) == []
    return config


def smoke_config(folder: Path) -> dict:
    """Configuration of the smoke audit, with paths as they hold in a folder that has its files."""
    return config_in(folder, "tests/config/smoke.yaml")


def changed(folder: Path, path: str, value: object) -> tuple[str, ...]:
    """Arguments for the smoke audit with one key changed; path is the key's path, parts joined by slashes."""
    config = smoke_config(folder)
    *parents, last = path.split("/")
    inner = config
    for part in parents:
        inner = inner.setdefault(part, {})
    inner[last] = value
    (folder / "changed.yaml").write_text(yaml.safe_dump(config))
    return "--configfile", "changed.yaml"


def started(text: str) -> dict[str, str]:
    """Job number -> rule of every job that a run says it has started."""
    return {job: rule for rule, job in re.findall(r"^(?:local)?rule (\w+):\n(?: .*\n)*?    jobid: (\d+)", text, re.M)}


def running(text: str) -> set[str]:
    """Stages of the jobs that were running when a run fell silent."""
    ended = set(re.findall(r"^Finished jobid: (\d+)", text, re.M))
    return {STAGES[rule] for job, rule in started(text).items() if job not in ended and rule in STAGES}


def kill_when(folder: Path, ready, delay: float, arguments=SMOKE) -> str:
    """Run an audit, kill it some time after what it printed says so, and return what it printed."""
    printed = folder / "printed.txt"
    printed.write_text("")
    process = start_snakemake(folder, "--quiet", "host", "--cores", "2", *arguments, out=printed)
    while process.exitcode is None and not ready(printed.read_text()):
        time.sleep(0.05)
    assert process.exitcode is None, printed.read_text()[-3000:]
    time.sleep(delay)
    os.killpg(process.pid, signal.SIGKILL)
    process.join()
    return printed.read_text()


class GpuJob(NamedTuple):
    """A job of generate_clips: whose it was, when it ran (seconds since 1970), and on which GPU."""

    model: str
    start: float
    end: float
    gpu: str


def gpu_jobs(folder: Path) -> list[GpuJob]:
    """From the benchmarks, written at a job's end, and the provenance of the clips."""
    root, jobs = folder / "results/smoke", []
    for path in sorted((root / "work/benchmarks/generate_clips").glob("*.tsv")):
        model, shard = path.stem.split(".")
        end = path.stat().st_mtime
        provenance = pd.read_parquet(root / f"work/data/generated-{model}/{shard}.clips.parquet")["provenance"]
        gpus = {json.loads(text)["gpu"] for text in provenance if "gpu" in json.loads(text)}
        jobs += [GpuJob(model, end - pd.read_table(path)["s"][0], end, gpu) for gpu in gpus]
    return jobs


def at_once(jobs: list[GpuJob]) -> list[tuple[GpuJob, GpuJob]]:
    """Pairs that ran at the same time for more than a second."""
    pairs = [(one, other) for place, one in enumerate(jobs) for other in jobs[place + 1 :]]
    return [(one, other) for one, other in pairs if min(one.end, other.end) - max(one.start, other.start) > 1]
