"""Runs of Snakemake on the Slurm of slurm_cluster.py."""

import os
import subprocess
import sys
from pathlib import Path

from slurm_cluster import wait_for

# Without accounting squeue must be asked; a test does not wait 40 s before it looks; and a job has as many threads as in the
# smoke audit on two cores: sums in another order round differently.
THREADS = dict.fromkeys(("describe_frames", "compute_flow", "mitigate_clips"), 2) | dict.fromkeys(
    ("search_content", "search_motion", "train_index", "generate_clips", "probe_guidance"), 1
)
PROFILE = (
    "--workflow-profile", "profiles/slurm", "--set-threads", *(f"{rule}={threads}" for rule, threads in THREADS.items()),
    "--slurm-status-command", "squeue", "--slurm-init-seconds-before-status-checks", "2", "--slurm-status-attempts", "3",
    "--max-status-checks-per-second", "1", "--latency-wait", "5",
)  # fmt: skip


class Run:
    """A run on the cluster, watched from outside."""

    def __init__(self, cluster, folder: Path, *arguments: str, **environment: str) -> None:
        self.cluster = cluster
        self.log = folder / "run.log"
        with open(self.log, "w") as log:
            self.process = subprocess.Popen(
                [sys.executable, "-m", "snakemake", *PROFILE, *arguments],
                cwd=folder, stdout=log, stderr=log, env=os.environ | cluster.environment | environment,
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
