"""Every job on a machine of several GPUs holds a device of its own, and a killed job's device is free again."""

import os
import signal
import subprocess
import sys
import time

import pytest

from vidmem._base.machine import devices, gpu_driver
from vidmem._base.machine.cuda import CHECKED
from vidmem._base.machine.devices import claim_device, try_lock
from vidmem._base.machine.gpu_driver import gpu_memory, visible_gpus
from vidmem.errors import VidmemError

HOLD = """
import sys, time
sys.path.insert(0, sys.argv[1])
from vidmem._base.machine.devices import claim_device
print(claim_device("auto", 1, wait_s=float(sys.argv[2])).gpu, flush=True)
time.sleep(60)
"""


@pytest.fixture(autouse=True)
def working(monkeypatch):
    """torch computes on the GPUs of these tests; test_cuda.py has those on which it does not."""
    monkeypatch.setenv(CHECKED, "0,1,2,MIG-GPU-5c89852c/1/0,MIG-GPU-5c89852c/2/0")


@pytest.fixture
def pretend(tmp_path, monkeypatch):
    monkeypatch.setenv("VIDMEM_PRETEND_GPUS", "4")
    monkeypatch.setenv("VIDMEM_LOCKS", str(tmp_path / "locks"))
    monkeypatch.delenv("SLURM_JOB_ID", raising=False)
    jobs = []
    yield jobs
    for job in jobs:
        job.kill()
        job.wait()


def start(root, wait_s=20):
    command = [sys.executable, "-c", HOLD, str(root / "workflow_scripts"), str(wait_s)]
    return subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)


def test_four_jobs_hold_four_devices_and_a_killed_one_frees_its_own(root, pretend):
    pretend += [start(root) for _ in range(4)]
    held = [job.stdout.readline().strip() for job in pretend]
    assert sorted(held) == ["0", "1", "2", "3"]
    fifth = start(root)
    pretend.append(fifth)
    time.sleep(0.6)
    assert fifth.poll() is None  # waits
    pretend[1].send_signal(signal.SIGKILL)
    assert fifth.stdout.readline().strip() == held[1]


def test_none_free_in_time_is_an_error(root, pretend):
    pretend += [start(root) for _ in range(4)]
    assert all(job.stdout.readline().strip() for job in pretend)
    late = start(root, wait_s=0.3)
    pretend.append(late)
    assert "a free GPU" in late.communicate()[1]


def test_cpu_unless_granted_and_present(monkeypatch):
    monkeypatch.delenv("VIDMEM_PRETEND_GPUS", raising=False)
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "")
    assert claim_device("auto", 1).kind == "cpu"
    assert visible_gpus() == []
    with pytest.raises(VidmemError, match="0 present"):
        claim_device("cuda", 1)


def test_a_job_without_a_grant_stays_on_the_cpu(pretend, monkeypatch):
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0,1")
    assert claim_device("auto", 0).kind == "cpu"
    assert os.environ["CUDA_VISIBLE_DEVICES"] == ""


@pytest.mark.parametrize("pretended", ["", "4"])
def test_under_slurm_a_job_takes_what_it_was_given(pretend, monkeypatch, pretended):
    monkeypatch.setenv("VIDMEM_PRETEND_GPUS", pretended)
    monkeypatch.setenv("SLURM_JOB_ID", "7")
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "2")
    assert claim_device("auto", 1).gpu == "2"
    assert os.environ["CUDA_VISIBLE_DEVICES"] == "2"


def test_jobs_in_one_allocation_of_slurm_hold_different_gpus_of_it(root, pretend, monkeypatch):
    monkeypatch.setenv("SLURM_JOB_ID", "7")
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "1,3")
    pretend += [start(root) for _ in range(2)]
    assert sorted(job.stdout.readline().strip() for job in pretend) == ["1", "3"]


@pytest.mark.parametrize("gpu", ["0", "3", "GPU-5c89852c-d268", "MIG-GPU-5c89852c/1/0"])
def test_jobs_take_turns_on_the_only_gpu_of_an_allocation(pretend, monkeypatch, gpu):
    monkeypatch.setenv("SLURM_JOB_ID", "7")
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", gpu)
    with try_lock(gpu), pytest.raises(VidmemError, match="a free GPU"):
        claim_device("cuda", 1, wait_s=0)
    assert claim_device("cuda", 1, wait_s=0).gpu == gpu
    assert try_lock(gpu) is None
    assert claim_device("cuda", 1, wait_s=0).gpu == gpu  # a job does not wait for itself


def test_a_gpu_stays_claimed_while_python_frees_its_objects(pretend, monkeypatch):
    """With torch that takes seconds, and the GPU's memory is free only after it."""
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0")
    gpu = claim_device("cuda", 1).gpu
    devices._HELD.clear()
    assert try_lock(gpu) is None


def test_a_job_of_two_gpus_takes_both_or_none(pretend, monkeypatch):
    monkeypatch.setenv("SLURM_JOB_ID", "7")
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0,1,2")
    with try_lock("1"):
        with try_lock("2"), pytest.raises(VidmemError, match="2 free GPUs"):
            claim_device("cuda", 2, wait_s=0)
        assert claim_device("cuda", 2, wait_s=0).gpu == os.environ["CUDA_VISIBLE_DEVICES"] == "0,2"


@pytest.mark.parametrize(("allocation", "node", "granted", "is_same"), [
    ("7", "n1", "2", True), ("8", "n1", "2", False), ("7", "n2", "2", False), ("7", "n1", "3", False),
])  # fmt: skip
def test_gpu_0_is_another_in_another_allocation_node_or_step(pretend, monkeypatch, allocation, node, granted, is_same):
    """Even if all keep their locks in one folder."""
    monkeypatch.setenv("SLURM_JOB_ID", "7")
    monkeypatch.setenv("SLURM_JOB_GPUS", "2")
    monkeypatch.setattr("socket.gethostname", lambda: "n1")
    with try_lock("0") as first:
        monkeypatch.setenv("SLURM_JOB_ID", allocation)
        monkeypatch.setenv("SLURM_STEP_GPUS", granted)
        monkeypatch.setattr("socket.gethostname", lambda: node)
        with try_lock("0") or first as second:
            assert (second is first) == is_same


def test_allocations_of_slurm_do_not_lock_each_other_out(root, pretend, monkeypatch, tmp_path):
    """On one node both may call their GPUs 0 and 1."""
    monkeypatch.delenv("VIDMEM_LOCKS")
    monkeypatch.setenv("TMPDIR", str(tmp_path))
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "0,1")
    for allocation in ("7", "7", "8", "8"):
        monkeypatch.setenv("SLURM_JOB_ID", allocation)
        pretend.append(start(root))
    held = [job.stdout.readline().strip() for job in pretend]
    assert [sorted(held[:2]), sorted(held[2:])] == [["0", "1"], ["0", "1"]]


@pytest.fixture
def driver(tmp_path, monkeypatch):
    """An nvidia-smi that says what the test writes, on a machine without files such as /dev/nvidia0."""
    for name in ("VIDMEM_PRETEND_GPUS", "CUDA_VISIBLE_DEVICES", "SLURM_JOB_ID"):
        monkeypatch.setenv(name, "")  # so that what the test sets is gone after it
        monkeypatch.delenv(name)
    monkeypatch.setenv("VIDMEM_LOCKS", str(tmp_path / "locks"))
    monkeypatch.setattr(gpu_driver, "DEVICES", tmp_path)
    program = tmp_path / "nvidia-smi"
    program.write_text(f'#!/bin/sh\nexec /bin/cat "{tmp_path}/$1"\n')
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")

    def say(index, memory):
        (tmp_path / "--query-gpu=index").write_text(index)
        (tmp_path / "--query-gpu=memory.total").write_text(memory)

    return say


def test_a_gpu_without_a_device_file_is_found_and_used(driver):
    """As on Windows, whose Linux has only /dev/dxg."""
    driver("0\n1\n", "8192\n24576\n")
    assert visible_gpus() == ["0", "1"]
    assert gpu_memory() == [8192 << 20, 24576 << 20]
    assert (claim_device("cuda", 1).gpu, os.environ["CUDA_VISIBLE_DEVICES"]) == ("0", "0")


def test_a_gpu_that_shares_the_memory_of_the_machine_counts(driver):
    driver("0\n", "[N/A]\n")
    assert gpu_memory() == [os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")]


def test_a_driver_without_a_gpu_has_none(driver):
    driver("No devices were found\n", "No devices were found\n")
    assert visible_gpus() == gpu_memory() == []


def test_parts_of_a_gpu_are_claimed_by_their_names(driver, monkeypatch):
    parts = ["MIG-GPU-5c89852c/1/0", "MIG-GPU-5c89852c/2/0"]
    held = []
    for _ in parts:
        monkeypatch.setenv("CUDA_VISIBLE_DEVICES", ",".join(parts))
        held.append(claim_device("auto", 1).gpu)
    assert held == parts
    assert os.environ["CUDA_VISIBLE_DEVICES"] == parts[1]
