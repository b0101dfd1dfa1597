"""Runs of Snakemake on the Slurm of slurm_cluster.py."""

import os
import re
import subprocess
import sys
from pathlib import Path

from slurm_cluster import ACCOUNT, wait_for

SHIPPED = Path(__file__).parents[2] / "profiles/slurm/profile.yaml"
PROFILE = ("--workflow-profile", "profiles/slurm", "--slurm-init-seconds-before-status-checks", "2", "--latency-wait", "5")
"""Only waiting times may differ from the shipped profile. Any other option here would hide what users get."""


def fill_in_profile(cluster, folder: Path) -> None:
    """Write the shipped profile into a folder, with the lines marked "yours" filled in."""
    yours = {"slurm_partition": "debug", "slurm_gpu_partition": "gpu", "slurm_gpu_model": "a100"}
    if cluster.has_accounting:
        yours["slurm_account"] = ACCOUNT
    text = SHIPPED.read_text()
    for key, value in yours.items():
        text, count = re.subn(rf"# {key}: .*# yours.*", f"{key}: {value}", text)
        assert count == 1, key
    (folder / "profiles/slurm").mkdir(parents=True, exist_ok=True)
    (folder / "profiles/slurm/profile.yaml").write_text(text)


class Run:
    """A run on the cluster, watched from outside."""

    def __init__(self, cluster, folder: Path, *arguments: str, **environment: str) -> None:
        self.cluster = cluster
        fill_in_profile(cluster, folder)
        cache = {"VIDMEM_CACHE": str(folder / "cache")}  # other tests turn it off, but users' jobs share one
        self.log = folder / "run.log"
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "snakemake", *PROFILE, *arguments],
                cwd=folder, stdout=log, stderr=log, env=os.environ | cluster.environment | cache | environment,
            )  # fmt: skip

    def wait_for_job(self, rule: str, limit_s: float = 1200) -> dict[str, str]:
        """The first running job of a rule."""
        found: list[dict[str, str]] = []

        def running() -> bool:
            assert self.process.poll() is None, self.text()
            found[:] = [job for job in self.jobs() if job["state"] == "RUNNING" and job["what"].startswith(f"rule_{rule}")]
            return bool(found)

        wait_for(running, f"a job of {rule}", limit_s)
        return found[0]

    def jobs(self) -> list[dict[str, str]]:
        """Jobs of this run alone: their name at Slurm is the run's."""
        names = [line.split()[-1] for line in self.text().splitlines() if "SLURM run ID" in line]
        return [job for job in self.cluster.jobs() if job["run"] in names]

    def wait(self, limit_s: float = 3600) -> int:
        try:
            return self.process.wait(limit_s)
        finally:
            self.process.kill()

    def text(self) -> str:
        return self.log.read_text()
