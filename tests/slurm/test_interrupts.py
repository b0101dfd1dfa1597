"""A run on a real Slurm that is told to end leaves no job and no lock."""

import os
import signal
import subprocess
import sys
import time

import pytest

from slurm_cluster import wait_for
from slurm_runs import fill_in_profile
from vidmem._cli.termination import WAITING

pytestmark = pytest.mark.slow

COMMAND = (
    sys.executable, "-m", "vidmem", "tests/config/smoke.yaml", "--workflow-profile", "profiles/slurm",
    "--config", "shards=2",
)  # fmt: skip
"""With the executor's own 40 s between status checks."""
READ = [f"results/smoke/work/data/corpus-tiny/{shard}.clips.parquet" for shard in range(2)]


@pytest.mark.parametrize(("send", "signals", "patches"), [
    (os.killpg, [signal.SIGINT], "on"), (os.killpg, [signal.SIGINT] * 3, "on"), (os.kill, [signal.SIGTERM], "on"),
    (os.killpg, [signal.SIGINT], "off"),
])  # fmt: skip
def test_jobs_are_cancelled_and_the_lock_is_released(cluster, project, send, signals, patches):
    folder = project()
    fill_in_profile(cluster, folder)
    earlier = {job["id"] for job in cluster.jobs()}
    environment = os.environ | cluster.environment | {"PYTHONPATH": str(folder / "workflow_scripts"), "VIDMEM_PATCHES": patches}
    options = ["--slurm-array-jobs", "none"] if patches == "off" else []
    with open(folder / "run.log", "w") as log:
        command = subprocess.Popen(
            [*COMMAND, *options, "--", *READ], cwd=folder, env=environment, stdout=log, stderr=log, start_new_session=True
        )
    try:
        wait_for(lambda: command.poll() is not None or cluster.ask("squeue", "-h", "--states=RUNNING"), "a job", 300)
        assert (folder / "results/smoke.lock").exists(), (folder / "run.log").read_text()
        if patches == "off":
            time.sleep(1)  # the executor alone misses a job that it is still submitting
        for number in signals:
            send(command.pid, number)
            time.sleep(0.02)
        assert command.wait(300) == 128 + signals[0]
    finally:
        command.kill()
    wait_for(lambda: not cluster.ask("squeue", "-h"), "an empty queue")
    assert {job["state"] for job in cluster.jobs() if job["id"] not in earlier} == {"CANCELLED"}
    assert [*folder.glob("results/*.lock"), *folder.glob(".snakemake/locks/*")] == []
    printed = (folder / "run.log").read_text()
    assert "Traceback" not in printed
    if patches == "on":
        assert "Stopped. What was finished is kept" in printed
        assert WAITING not in printed
