"""Play the job graph of an audit through on pretended GPUs, with the times of `vidmem estimate`. No job is run.

    python benchmarks/gpu_schedule.py [--gpus 4] [--cores 32] [--cpu-time 1] CONFIGURATION

Snakemake's dry run gives the jobs, with their threads, GPUs and priorities. They start as its greedy scheduler starts them.
A job takes its GPU time plus its CPU time divided by its threads. Prompts fall into shards at random, as by their hashes.
CPU times are those of the cost model times --cpu-time, so that the figures are the same on every machine.
Prints the elapsed time against that of GPUs which never wait, and the chain of jobs that ends last.
"""

from __future__ import annotations

import argparse
import heapq
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from itertools import groupby
from pathlib import Path
from unittest.mock import patch

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "workflow_scripts"))

from vidmem._workflow.estimate.cost import estimate_audit
from vidmem._workflow.estimate.sizes import size_audit

SNAKEFILE = """
include: {snakefile!r}
import json, pathlib
pathlib.Path({destination!r}).write_text(json.dumps(config))
"""
"""Our workflow, which also writes its completed configuration."""
DRAWS = 9


@dataclass(eq=False)
class Job:
    """A planned job. `waited_for` is the job at whose end it could start."""

    rule: str
    wildcards: dict[str, str]
    threads: int
    gpus: int
    priority: int
    producers: set[Job] = field(default_factory=set)
    cpu_s: float = 0.0
    gpu_s: float = 0.0
    end_s: float = 0.0
    waited_for: Job | None = None


def plan(configuration: Path, gpus: int, cores: int) -> tuple[list[Job], dict]:
    """The jobs of a dry run in the working folder, and the completed configuration."""
    with tempfile.TemporaryDirectory() as scratch:
        snakefile = Path(scratch, "Snakefile")
        completed = Path(scratch, "config.json")
        snakefile.write_text(SNAKEFILE.format(snakefile=str(ROOT / "Snakefile"), destination=str(completed)), encoding="utf-8")
        command = [sys.executable, "-m", "snakemake", "all", "-n", "--snakefile", str(snakefile), "--quiet", "host"]
        command += ["--cores", str(cores), "--resources", f"gpu={gpus}", "--configfile", str(configuration)]
        environment = os.environ | {"VIDMEM_PRETEND_GPUS": str(gpus), "HF_HUB_OFFLINE": "1"}
        ended = subprocess.run(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if ended.returncode:
            raise SystemExit(ended.stdout[-2000:])
        return _printed_jobs(ended.stdout), json.loads(completed.read_text(encoding="utf-8"))


def _printed_jobs(printed: str) -> list[Job]:
    inputs = {}
    maker = {}
    for rule, text in re.findall(r"^(?:local)?rule (\w+):\n((?:    .*\n)+)", printed, re.MULTILINE):
        lines = dict(re.findall(r"^    (\w+): (.*)", text, re.MULTILINE))
        wildcards, resources = (dict(re.findall(r"(\w+)=([^,]+)", lines.get(key, ""))) for key in ("wildcards", "resources"))
        job = Job(rule, wildcards, int(lines.get("threads", 1)), int(resources.get("gpu", 0)), int(lines.get("priority", 0)))
        inputs[job] = re.findall(r"results/[^, ]+", lines.get("input", ""))
        maker |= dict.fromkeys(re.findall(r"results/[^, ]+", lines.get("output", "")), job)
    for job, files in inputs.items():
        job.producers = {maker[file] for file in files if file in maker}
    return sorted(inputs, key=lambda job: (job.rule, sorted(job.wildcards.items())))


def price(jobs: list[Job], config: dict) -> dict[str, int]:
    """Divide the estimate of each rule among its jobs, as the cost model weighs them. Returns the prompts of each model."""
    config = config | {"device": "cuda"}
    counts = Counter(job.rule for job in jobs)
    sized = size_audit(config, has_gpu=True)
    for cost in estimate_audit(config, counts, counts, Path("results"), with_downloads=False).costs:
        weights = {job: sized.model.job(job.rule, job.wildcards) for job in jobs if job.rule == cost.rule}
        for kind in ("cpu_s", "gpu_s"):
            whole = sum(getattr(weight, kind) for weight in weights.values())
            for job, weight in weights.items():
                setattr(job, kind, getattr(cost, kind) * (getattr(weight, kind) / whole if whole else 1 / len(weights)))
    return {name: round(prompts.high) for name, prompts in sized.work.prompts.items()}


def play(jobs: list[Job], prompts: dict[str, int], gpus: int, cores: int, seed: int) -> Job:
    """Give each job its end, and return the last one. The seed draws the shards, and orders jobs of equal priority."""
    draw = random.Random(seed)
    seconds = {job: job.gpu_s + job.cpu_s / job.threads for job in jobs}
    for model, count in prompts.items():
        shards = [job for job in jobs if job.rule == "generate_clips" and job.wildcards["model"] == model]
        drawn = Counter(draw.choices(shards, k=count) if shards else ())
        for job in shards:
            seconds[job] += job.gpu_s * (drawn[job] * len(shards) / count - 1)
    waiting = sorted(draw.sample(jobs, len(jobs)), key=lambda job: -job.priority)
    running: list[tuple[float, float, Job]] = []
    finished = set[Job]()
    last = None
    while True:
        for job in list(waiting):
            if job.threads <= cores and job.gpus <= gpus and job.producers <= finished:
                waiting.remove(job)
                cores -= job.threads
                gpus -= job.gpus
                job.waited_for = last
                job.end_s = (last.end_s if last else 0) + seconds[job]
                heapq.heappush(running, (job.end_s, draw.random(), job))
        last = heapq.heappop(running)[-1]
        finished.add(last)
        cores += last.threads
        gpus += last.gpus
        if len(finished) == len(jobs):
            return last


def chain_of(last: Job) -> str:
    """The rules that took at least 1 % of the time on the way to a job, with their hours."""
    chain = [last]
    while earlier := chain[0].waited_for:
        chain.insert(0, earlier)
    steps = []
    start_s = 0.0
    for rule, alike in groupby(chain, lambda job: job.rule):
        end_s = max(job.end_s for job in alike)
        if end_s - start_s >= last.end_s / 100:
            steps.append(f"{rule} {(end_s - start_s) / 3600:.2f}")
        start_s = end_s
    return " > ".join(steps)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("configuration", type=Path)
    parser.add_argument("--gpus", type=int, default=4)
    parser.add_argument("--cores", type=int, default=32)
    parser.add_argument("--cpu-time", type=float, default=1, help="0.5 for cores that are twice as fast")
    given = parser.parse_args()
    jobs, config = plan(given.configuration, given.gpus, given.cores)
    with patch("vidmem._workflow.estimate.cost.machine_factor", return_value=given.cpu_time):
        prompts = price(jobs, config)
    ideal_s = sum(job.gpu_s for job in jobs) / given.gpus
    ends = sorted((play(jobs, prompts, given.gpus, given.cores, seed).end_s, seed) for seed in range(DRAWS))
    median_s, seed = ends[DRAWS // 2]
    print(f"{len(jobs)} jobs; {ideal_s / 3600:.2f} hours for each GPU; {median_s / 3600:.2f} hours elapsed")
    print(
        f"ratio {median_s / ideal_s:.2f} (median of {DRAWS} draws; {ends[0][0] / ideal_s:.2f} to {ends[-1][0] / ideal_s:.2f})"
    )
    print("chain:", chain_of(play(jobs, prompts, given.gpus, given.cores, seed)))


if __name__ == "__main__":
    main()
