"""The audit on a real Slurm: the same results, arrays, GPUs, and a cancelled job."""

import os
import subprocess
import sys
from collections import Counter

import pandas as pd
import pytest
from snakemake.utils import available_cpu_count

from long_videos import seconds, write
from slurm_runs import PROFILE, Run, fill_in_profile
from vidmem._workflow.sizing.table import costs_of
from workflow_helpers import SMOKE, changed, exhibits

pytestmark = pytest.mark.slow

GPU_RULES = ("generate_clips", "probe_guidance", "mitigate_clips")
CLUSTER_THREADS = [
    f"{rule}={min(costs_of(rule).threads[0], available_cpu_count())}"
    for rule in (*GPU_RULES, "search_content", "search_motion")
]
"""For the local run, because other threads round differently. The node claims eight cores, but a job uses only real ones."""
SHARDED = (*SMOKE, "--config", "shards=4", "sample_shards=1")
UNEQUAL_SHARDS = """
import fcntl, os, sys, time

if "--target-jobs" in sys.orig_argv and "slurm-jobstep" not in sys.orig_argv:
    job = sys.orig_argv[sys.orig_argv.index("--target-jobs") + 1]
    mark = open(f"started-{job}", "w")
    try:
        fcntl.flock(mark, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        open("twice-at-once.txt", "w").close()
    if job.startswith("read_corpus:") and "SLURM_ARRAY_TASK_ID" in os.environ:
        if os.environ["SLURM_ARRAY_TASK_ID"] == "1":
            time.sleep(40)
        elif not os.path.exists("has-failed"):
            os.mkdir("has-failed")
            os._exit(1)
"""
"""Runs in the process that does a job's work. The first task of an array is slow, and the last one fails meanwhile."""


@pytest.fixture(scope="module")
def audited(cluster, project):
    """The whole smoke audit through Slurm. One job fails, and one is cancelled."""
    folder = project()
    (folder / "in-jobs").mkdir()
    (folder / "in-jobs/sitecustomize.py").write_text(UNEQUAL_SHARDS)
    run = Run(cluster, folder, *SHARDED, PYTHONPATH=str(folder / "in-jobs"))
    victim = run.wait_for_job("generate_clips")
    cluster.ask("scancel", victim["id"])
    assert run.wait() == 0, run.text()[-6000:]
    return folder, victim, run.jobs(), run.text()


def test_the_audit_has_the_same_bytes_as_on_a_laptop(audited, project, run):
    local = project()
    run(local, "--cores", "4", "--set-threads", *CLUSTER_THREADS, *SHARDED)
    here, there = exhibits(local, "smoke"), exhibits(audited[0], "smoke")
    assert here.keys() == there.keys()
    assert [name for name in here if here[name] != there[name]] == []


def test_only_the_failed_and_the_cancelled_job_run_again_and_none_is_left(audited):
    folder, _, jobs, printed = audited
    started = list(folder.glob("started-*"))
    assert Counter(job["state"] for job in jobs) == {"COMPLETED": len(started), "FAILED": 1, "CANCELLED": 1}
    assert not (folder / "twice-at-once.txt").exists()
    assert printed.count("Trying to restart") == 2


def test_accounting_gives_a_report_on_efficiency(audited):
    assert len(pd.concat(map(pd.read_csv, audited[0].glob("results/efficiency/*.csv")))) >= len(audited[2]) / 2


def test_a_cancelled_job_is_tried_again_with_more_memory(audited):
    _, victim, jobs, _ = audited
    assert [job["state"] for job in jobs if job["id"] == victim["id"]] == ["CANCELLED"]
    finished = [job["memory"] for job in jobs if job["state"] == "COMPLETED" and job["what"].startswith("rule_generate_clips")]
    assert len(finished) == 2
    assert "8000M" in finished  # twice 4000


def test_jobs_ask_for_the_gpus_of_their_rule(audited):
    finished = [job for job in audited[2] if job["state"] == "COMPLETED"]
    on_gpus = [job for job in finished if job["what"].startswith(tuple(f"rule_{rule}" for rule in GPU_RULES))]
    assert len(on_gpus) == 4
    assert {job["gpus"] for job in on_gpus} == {"gres:gpu:a100:1"}
    assert {job["gpus"] for job in finished if job not in on_gpus} == {"N/A"}


def test_a_second_run_makes_what_is_missing_and_nothing_else(audited, cluster):
    """What jobs on the cluster made states the recipes that the next run expects."""
    folder, before = audited[0], exhibits(audited[0], "smoke")
    target = "results/smoke/tables/memorization_rates.csv"
    (folder / target).unlink()
    again = Run(cluster, folder, target, *SHARDED)
    assert again.wait() == 0, again.text()[-6000:]
    (made,) = again.jobs()
    assert made["what"].startswith("rule_show_memorization"), again.text()[-6000:]
    assert exhibits(folder, "smoke") == before


def test_without_accounting_the_shards_of_a_corpus_are_read_as_one_array(cluster_without_accounting, project, run):
    folder, targets = project(), [f"results/smoke/work/data/corpus-tiny/{shard}.clips.parquet" for shard in range(2)]
    arguments = changed(folder, "shards", 2)
    on_slurm = Run(cluster_without_accounting, folder, *targets, *arguments)
    assert on_slurm.wait() == 0, on_slurm.text()[-6000:]
    assert [("_" in job["id"], job["what"].startswith("rule_read_corpus")) for job in on_slurm.jobs()] == [(True, True)] * 2
    statuses = {status for target in targets for status in pd.read_parquet(folder / target)["status"]}
    assert statuses == {"ok", "missing", "skipped"}  # the lists of the smoke audit have such rows on purpose
    assert "Nothing to be done" in run(folder, "-n", "--cores", "1", *arguments, "--", *targets).text


def test_without_patches_arrays_are_refused_and_single_jobs_run(cluster, project):
    folder = project()
    targets = [f"results/smoke/work/data/corpus-tiny/{shard}.clips.parquet" for shard in range(2)]
    arguments = (*targets, *changed(folder, "shards", 2))
    refused = Run(cluster, folder, *arguments, VIDMEM_PATCHES="off")
    assert (refused.wait(), refused.jobs()) == (1, [])
    assert "add --slurm-array-jobs none" in refused.text()
    single = Run(cluster, folder, *arguments, "--slurm-array-jobs", "none", VIDMEM_PATCHES="off")
    assert single.wait() == 0, single.text()[-6000:]
    assert ["_" in job["id"] for job in single.jobs()] == [False, False]


def test_duplicates_are_found_across_shards_as_on_one_machine(cluster, project):
    folder, quick = project(), ["--config", "shards=2", "descriptors={preset: sscd-128}"]
    for name, span in {"early": ("one", 0, 4), "late": ("one", 2, 6), "whole": ("two", 0, 3), "cut": ("two", 0.5, 2.5)}.items():
        write(folder / f"clips/{name}.mp4", seconds(*span))
    fill_in_profile(cluster, folder)
    environment = os.environ | cluster.environment | {"PYTHONPATH": str(folder / "workflow_scripts")}
    for name, how in (("local", ["--cores", "2"]), ("slurm", PROFILE)):
        command = [sys.executable, "-m", "vidmem", "split", "clips", "--out", name, "--name", name, *how, *quick]
        ended = subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True)
        assert ended.returncode == 0, ended.stderr[-6000:]
    assert any(job["what"].startswith("rule_search_duplicates") for job in cluster.jobs())
    assert (folder / "results/slurm/keep.txt").read_text().split() == ["early.mp4", "late.mp4", "whole.mp4"]
    for name in ("pairs.csv", "split.csv"):
        assert (folder / "results/slurm" / name).read_text() == (folder / "results/local" / name).read_text()


def test_a_module_keeps_its_arrays_and_its_local_rules(cluster, project):
    folder = project()
    module = 'module vidmem:\n    snakefile: "Snakefile"\n    config: config\nuse rule * from vidmem as vidmem_*\n'
    (folder / "outer.smk").write_text(module)
    target = "results/smoke/work/data/corpus-tiny/shards-clips.json"
    run = Run(cluster, folder, target, "--snakefile", "outer.smk", *changed(folder, "shards", 2))
    assert run.wait() == 0, run.text()[-6000:]
    assert [("_" in job["id"], job["what"].startswith("rule_vidmem_read_corpus")) for job in run.jobs()] == [(True, True)] * 2
    assert (folder / "results/smoke/work/sharding.json").exists()


def test_the_preflight_reads_the_limits_of_the_partition(cluster, project):
    run = Run(cluster, project(), "preflight", "--set-resources", "decide:runtime=3d", *SMOKE)
    assert run.wait() == 1
    assert "decide: a job asks for 4,320 minutes, and partition debug grants 2,880" in run.text()
    assert "--workflow-profile profiles/slurm -- trial" in run.text()
