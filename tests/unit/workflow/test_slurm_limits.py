"""Jobs wait for room in the queue, and fail only for a reason that waiting does not cure."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from vidmem._workflow.snakemake_internals.patches import slurm_limits

POLICY = "Job violates accounting/QOS policy (job submit limit, user's size and/or time limits)"


@pytest.fixture
def site(monkeypatch):
    site = SimpleNamespace(room={"gpu": 3, "cpu": 9}, reason="AssocMaxSubmitJobLimit", taken=[], timers=[], executor=Mock())

    def sbatch(executor, jobs):
        partition = jobs[0].resources["slurm_partition"]
        if len(jobs) <= site.room[partition]:
            site.room[partition] -= len(jobs)
            site.taken += [job.name for job in jobs]
            return
        for job in jobs:
            executor._report_job_error_threadsafe(job, f"{site.reason}\n{POLICY}\nsbatch --wrap={'x' * 100_000}")

    def add(partition, names):
        backlog.add([SimpleNamespace(name=name, attempt=1, resources={"slurm_partition": partition}) for name in names])

    monkeypatch.setattr(slurm_limits.threading, "Timer", lambda _, resume: site.timers.append(resume) or Mock())
    monkeypatch.setattr(slurm_limits, "has_no_jobs", lambda: not site.taken)
    monkeypatch.setattr(slurm_limits, "BARRED_AFTER_S", 0)
    site.executor._job_submission_executor.submit = lambda work, key: work(key)
    backlog = slurm_limits.Backlog(site.executor, sbatch)
    site.add = add
    site.failures = site.executor._report_job_error_threadsafe.call_args_list
    return site


def test_what_fits_is_submitted_and_a_full_partition_delays_no_other(site):
    site.add("gpu", "abcdefg")
    site.add("gpu", "h")
    site.add("cpu", "X")
    assert "".join(site.taken) == "abcX"
    while site.timers:
        site.room["gpu"] = 2
        site.timers.pop()()
    assert ("".join(site.taken), site.failures, site.executor.logger.warning.call_count) == ("abcXdefgh", [], 1)


def test_nothing_is_submitted_after_an_interrupt(site):
    site.add("gpu", "abcd")
    site.room["gpu"] = 9
    site.executor.wait = False
    site.timers.pop()()
    assert "".join(site.taken) == "abc"


@pytest.mark.parametrize("reason", ["QOSMaxWallDurationPerJobLimit", "AssocMaxSubmitJobLimit"])
def test_jobs_that_can_never_be_submitted_fail_with_a_short_reason(site, reason):
    site.reason = reason
    site.room["gpu"] = 0
    site.add("gpu", "ab")
    assert [call.args[1] for call in site.failures] == [f"{reason}\n{POLICY}\nsbatch\n"] * 2
