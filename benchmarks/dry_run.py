"""Seconds that Snakemake takes to plan an audit of many shards, against the same audit of one shard, in one run.

    python benchmarks/dry_run.py [--config config.yaml] [--shards 1000] [--limit 900] [--targets FILE ...]

Prints a line for each: shards, jobs, seconds, processor seconds; and the ratio. Nothing of the plan is run. With
the target work/data/corpus-default/shards-content.json it is the plan of a corpus alone. As a floor, a
workflow of as many jobs of one input and one output each is planned, too: below it no rules can come.
"""

from __future__ import annotations

import argparse
import re
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[1]
FLOOR = """
rule all:
    input:
        expand("{{number}}.b", number=range({count})),


rule first:
    output:
        "{{number}}.a",
    shell:
        "touch {{output}}"


rule second:
    input:
        "{{number}}.a",
    output:
        "{{number}}.b",
    shell:
        "touch {{output}}"
"""


def plan(limit: float, *arguments: str) -> tuple[int, float, float]:
    """Jobs of a dry run, its seconds, and its processor seconds: those do not depend on what else the machine does."""
    began, spent = time.perf_counter(), resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime
    command = [sys.executable, "-m", "snakemake", "-n", "--quiet", "rules", "--cores", "2", *arguments]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, timeout=limit, check=True)
    seconds, spent = time.perf_counter() - began, resource.getrusage(resource.RUSAGE_CHILDREN).ru_utime - spent
    return int(re.search(r"^total +(\d+)$", result.stdout + result.stderr, re.M).group(1)), seconds, spent


def report(name: str, jobs: int, seconds: float, spent: float) -> None:
    print(
        f"{name}: {jobs} jobs, {seconds:.1f} s, of the processor {spent:.1f} s ({1000 * spent / jobs:.2f} ms a job)", flush=True
    )


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--config", default="config.yaml")
    parser.add_argument("--shards", type=int, default=1000)
    parser.add_argument("--limit", type=float, default=900, help="seconds after which a plan is given up")
    parser.add_argument("--targets", nargs="*", default=[], help="files below results/dry-run-benchmark/, all by default")
    asked = parser.parse_args()
    targets = [f"results/dry-run-benchmark/{target}" for target in asked.targets]
    config, found = yaml.safe_load((ROOT / asked.config).read_text()), {}
    with tempfile.TemporaryDirectory() as folder:
        for shards in (1, asked.shards):
            path = Path(folder) / f"{shards}.yaml"
            # A run of its own name: nothing of it is there yet.
            path.write_text(yaml.safe_dump(config | {"shards": shards, "run": "dry-run-benchmark"}))
            found[shards] = plan(asked.limit, *targets, "--configfile", str(path), "--replace-workflow-config")
            report(f"{shards} shards", *found[shards])
        (Path(folder) / "Snakefile").write_text(FLOOR.format(count=found[asked.shards][0] // 2))
        floor = plan(asked.limit, "--snakefile", f"{folder}/Snakefile", "--directory", folder)
        report("floor", *floor)
    spent = found[asked.shards][2]
    print(f"ratio to one shard {spent / found[1][2]:.1f}, to the floor {spent / floor[2]:.1f} (processor seconds)")
