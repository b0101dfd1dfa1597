"""The queue of a real Slurm: jobs side by side, hundreds of jobs, a dead controller, and a held job."""

import re
import shutil
import signal
from collections import Counter
from pathlib import Path

import pytest

from slurm_cluster import wait_for
from slurm_runs import Run
from workflow_helpers import SMOKE, at_once, changed, exhibits, gpu_jobs

pytestmark = pytest.mark.slow

MANY = """
import os
from vidmem._workflow import slurm_states
from vidmem._workflow.snakemake_internals.patches import slurm_arrays, slurm_status

slurm_arrays.submit_parts()
slurm_status.follow_job_states.change(workflow)
slurm_states.LOST_AFTER_S = 10
os.environ["PYTHONPATH"] += f":{os.getcwd()}/in-jobs"

rule all:
    input: expand("{number}.txt", number=range(int(config["count"])))

rule read_corpus:
    output: "{number}.txt"
    shell: "false"
"""
IN_JOBS = """
import os, shlex, sys, time
from vidmem._workflow.snakemake_internals.patches.slurm_tasks import own_command

command = own_command(sys.argv, os.environ)
words = shlex.split(command) if command else sys.argv
number = words[words.index("--target-jobs") + 1].removeprefix("read_corpus:number=")
while os.path.exists("pause"):
    time.sleep(0.2)
open(f"{number}.txt", "x").close()
"""
"""What runs in these jobs in place of Snakemake, which takes seconds to start. The jobs of an audit have the real one."""


def test_models_run_side_by_side_and_no_gpu_is_used_twice(cluster, project):
    """Two models in two shards each: four jobs, as one array, on four GPUs.

    What they need is made first: else one model may be done before the other's prompts are there. So all four start at once,
    in whatever order, take their own times, and what an earlier run on the cluster made is taken as it is.
    """
    folder, models = project(), ("tiny-text", "tiny-unconditional")
    needs = [
        f"results/smoke/{made}" for name in models for made in (f"work/prompts/{name}.parquet", f"work/models/{name}.json")
    ]
    first = Run(cluster, folder, *needs, *changed(folder, "shards", 2))
    assert first.wait() == 0, first.text()[-6000:]
    submitted = first.jobs()
    targets = [f"results/smoke/work/data/generated-{name}/{shard}.clips.parquet" for name in models for shard in range(2)]
    threads = ("--set-threads", "generate_clips=2")  # the node has two cores for each GPU, and a job asks for four
    run = Run(cluster, folder, *targets, *threads, *changed(folder, "shards", 2))
    assert run.wait() == 0, run.text()[-6000:]
    jobs = gpu_jobs(folder)
    pairs = at_once(jobs)
    assert len(jobs) >= 3  # a shard may be empty
    assert len({job.gpu for job in jobs}) > 2
    assert {job.gpu for job in jobs} <= {"0", "1", "2", "3"}
    assert any(one.model != other.model for one, other in pairs)
    assert [pair for pair in pairs if pair[0].gpu == pair[1].gpu] == []
    submitted += run.jobs()
    sharded = [job["id"] for job in submitted if job["what"].startswith(("rule_generate_", "rule_read_corpus"))]
    assert len(sharded) == 6
    assert all("_" in number for number in sharded)  # tasks of arrays


def start_many(cluster, root, folder, count, *options):
    (folder / "Snakefile").write_text(MANY)
    (folder / "in-jobs").mkdir()
    (folder / "in-jobs/snakemake.py").write_text(IN_JOBS)
    return Run(cluster, folder, *options, "--config", f"count={count}", PYTHONPATH=str(root / "workflow_scripts"))


@pytest.mark.parametrize(("count", "limit", "options"), [(300, -1, ()), (100, 45, ("--jobs", "40"))])
def test_all_ready_jobs_of_a_rule_end(cluster, root, tmp_path, count, limit, options):
    """More than Snakemake hands over in a second, than fit into one array, than may run at once, or than the QOS takes."""
    with cluster.submit_limit(limit):
        run = start_many(cluster, root, tmp_path, count, *options)
        assert run.wait() == 0, run.text()[-6000:]
    jobs = run.jobs()
    assert [job["state"] for job in jobs] == ["COMPLETED"] * count
    # At least 40 are ready at once. With a limit, a job may become ready alone: then it is no task of an array.
    assert sum("_" in job["id"] for job in jobs) >= 40
    assert "Trying to restart" not in run.text()


def test_a_full_queue_ends_the_run_and_is_named(cluster, root, tmp_path):
    with cluster.submit_limit(2):
        run = start_many(cluster, root, tmp_path, 5, "--logger", "vidmem")
        assert run.wait(120) == 1
    assert "QOSMaxSubmitJobPerUserLimit" in run.text()
    assert "--slurm-jobstep-array-execs" not in run.text()


def test_a_task_is_tried_again_only_if_slurm_will_not_run_it(cluster, root, tmp_path):
    """Each task fills the node. One is preempted, one runs out of time, one is cancelled while it waits, and one requeued."""
    (tmp_path / "pause").touch()
    run = start_many(cluster, root, tmp_path, 5, "--set-threads", "read_corpus=8")

    def states():
        return Counter(job["state"] for job in run.jobs())

    array = run.wait_for_job("read_corpus")["id"].partition("_")[0]
    cluster.ask("scancel", f"{array}_4")
    cluster.ask("sbatch", "--partition=urgent", "--cpus-per-task=8", "--mem=10", "--output=/dev/null", "--wrap=true")
    wait_for(lambda: states()["PREEMPTED"], "a preemption", 120)
    cluster.ask("scontrol", "update", f"JobId={run.wait_for_job('read_corpus')['id']}", "EndTime=now+2")
    wait_for(lambda: states()["TIMEOUT"], "the time limit", 180)
    requeued = run.wait_for_job("read_corpus")["id"]
    cluster.ask("scontrol", "requeue", requeued)
    run.wait_for_job("read_corpus")
    (tmp_path / "pause").unlink()
    assert run.wait() == 0, run.text()[-6000:]
    assert states()["COMPLETED"] == 5
    assert run.text().count("Trying to restart") == 3
    assert f"SLURM job {requeued} has ended" not in run.text()


def test_accounting_tells_the_end_of_tasks_that_the_controller_has_forgotten(cluster, root, tmp_path):
    (tmp_path / "pause").touch()
    with cluster.forgetful():
        run = start_many(cluster, root, tmp_path, 4)
        wait_for(lambda: [job["state"] for job in run.jobs()] == ["RUNNING"] * 4, "four tasks", 120)
        last = max(job["id"] for job in run.jobs())
        run.process.send_signal(signal.SIGSTOP)
        try:
            cluster.ask("scancel", last)
            wait_for(lambda: cluster.ask("squeue", "-h", "-j", last, "-o", "%T") in ("", "CANCELLED"), "its end", 60)
            (tmp_path / "pause").unlink()
            wait_for(lambda: not run.jobs(), "the controller to forget them", 180)
        finally:
            run.process.send_signal(signal.SIGCONT)
        assert run.wait() == 0, run.text()[-6000:]
    assert set(re.findall(r"SLURM job (\S+) has ended as (\w+)", run.text())) == {(last, "CANCELLED")}


def without(smoke, folder: Path, model: str) -> str:
    """A copy of the audit that lacks a model's scores and what follows; the target that makes them again."""
    shutil.copytree(smoke[0], folder, symlinks=True)
    (folder / f"results/smoke/work/scores/generated-{model}.parquet").unlink()
    target = "results/smoke/tables/memorization_rates.csv"
    (folder / target).unlink()
    return target


def test_a_dead_controller_ends_the_run_and_the_next_one_finishes(cluster, smoke, tmp_path):
    folder = tmp_path / "project"
    target = without(smoke, folder, "tiny-text")
    before = exhibits(smoke[0], "smoke")
    run = Run(cluster, folder, target, *SMOKE, VIDMEM_CONTROLLER_PATIENCE_S="9")
    run.wait_for_job("score_clips")
    cluster.end_controller()
    try:
        assert run.wait() == 1
    finally:
        cluster.restart_controller()
    for words in ("The cluster does not answer", "Expected an answer of the Slurm controller", "Hint: when it is back"):
        assert words in run.text()
    cluster.clear()
    again = Run(cluster, folder, target, *SMOKE)
    assert again.wait() == 0, again.text()[-6000:]  # nothing to unlock
    after = exhibits(folder, "smoke")
    assert [name for name in before if before[name] != after[name]] == []


def test_a_job_that_is_held_is_named(cluster, smoke, tmp_path):
    """The executor would wait for it without a word."""
    folder = tmp_path / "project"
    target = without(smoke, folder, "tiny-text")
    cluster.ask("scontrol", "update", "NodeName=n1", "State=DRAIN", "Reason=test")  # so that the job waits
    try:
        run = Run(cluster, folder, target, *SMOKE)
        wait_for(run.jobs, "a job", 120)
        (job,) = run.jobs()
        cluster.ask("scontrol", "hold", job["id"])
        wait_for(lambda: "will not start it by itself: JobHeldAdmin" in run.text(), "a word on the job", 60)
        assert f"scontrol release '{job['id']}'" in run.text()
    finally:
        cluster.ask("scontrol", "update", "NodeName=n1", "State=RESUME")
    cluster.ask("scontrol", "release", job["id"])
    assert run.wait() == 0, run.text()[-6000:]
    assert exhibits(folder, "smoke") == exhibits(smoke[0], "smoke")
