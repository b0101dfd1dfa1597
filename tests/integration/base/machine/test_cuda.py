"""A GPU counts only if torch computes on it: not with a CPU build, an old card or an old driver."""

import os

import pytest

from refusals import refused
from vidmem._base.machine.cuda import CHECKED
from vidmem._base.machine.devices import Device, claim_device, device_of_job, hide_unusable_or_full, try_lock
from vidmem._base.machine.gpu_driver import visible_gpus
from vidmem._workflow.sizing.gpus import spread

TORCH = """
import os, types
__version__ = "2.0.0"
version = types.SimpleNamespace(cuda={cuda!r}, hip=None)
open(__file__ + ".asked", "a").write("x")

class Tensor:
    __add__ = item = lambda self, *_: self

def ones(size, device):
    fault = {faults!r}.get(os.environ["CUDA_VISIBLE_DEVICES"].split(",")[int(device[5:])])
    if isinstance(fault, int):  # its free bytes
        fault = "CUDA out of memory. Tried to allocate" * (4 * size > fault)
    if fault == "abort":
        os._exit(134)
    if fault:
        raise RuntimeError(fault)
    return Tensor()
"""
OLD_CARD = "CUDA error: no kernel image is available for execution on the device\nCUDA kernel errors might be reported later"
OLD_DRIVER = "The NVIDIA driver on your system is too old (found version 11040). Please update your GPU driver"


@pytest.fixture
def machine(tmp_path, monkeypatch):
    """A machine with GPUs 7 and 8. The function gives it another torch, and returns the file that counts its imports."""
    for name in ("VIDMEM_PRETEND_GPUS", "SLURM_JOB_ID", CHECKED):
        monkeypatch.setenv(name, "")  # so that what the test sets is gone after it
        monkeypatch.delenv(name)
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "7,8")
    monkeypatch.setenv("VIDMEM_LOCKS", str(tmp_path / "locks"))

    def install(cuda, faults):
        (tmp_path / "torch.py").write_text(TORCH.format(cuda=cuda, faults=faults))
        monkeypatch.setenv("PYTHONPATH", str(tmp_path))
        return tmp_path / "torch.py.asked"

    return install


FAULTS = [
    (None, "", "is a build for the CPU"),
    ("13.0", OLD_CARD, "no kernel image is available for execution on the device (torch 2.0.0 is built for CUDA 13.0"),
    ("13.0", OLD_DRIVER, "too old (found version 11040)"),
    ("13.0", OLD_CARD, "+cu126 --index-url https://download.pytorch.org/whl/cu126"),
    ("13.0", OLD_DRIVER, "CUDA 13 needs driver 580"),
    ("13.0", "abort", "status 134"),
]


@pytest.mark.parametrize(("cuda", "fault", "words"), FAULTS)
@pytest.mark.parametrize("slurm", [False, True])
def test_auto_takes_the_cpu_and_says_why(machine, monkeypatch, caplog, cuda, fault, words, slurm):
    machine(cuda, {"7": fault, "8": fault})
    if slurm:
        monkeypatch.setenv("SLURM_JOB_ID", "1")
    assert claim_device("auto", 2) == Device("cpu")
    assert os.environ["CUDA_VISIBLE_DEVICES"] == ""
    assert words in caplog.text


@pytest.mark.parametrize(("cuda", "fault", "words"), FAULTS)
def test_cuda_is_refused_with_the_reason(machine, cuda, fault, words):
    machine(cuda, {"7": fault, "8": fault})
    refused(lambda: claim_device("cuda", 1), "Expected a GPU", words)


def test_an_old_card_beside_a_new_one_is_passed_over(machine):
    machine("13.0", {"7": OLD_CARD})
    assert claim_device("auto", 1) == Device("cuda", "8")


def test_a_busy_gpu_works_and_torch_is_asked_once(machine, monkeypatch):
    asked = machine("13.0", {"7": "CUDA error: out of memory"})
    assert claim_device("auto", 1) == Device("cuda", "7")
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "7,8")
    assert claim_device("auto", 1) == Device("cuda", "8")
    assert asked.read_text() == "x"


@pytest.mark.parametrize(
    "full", ["CUDA error: out of memory", "CUDA-capable device(s) is/are busy or unavailable", 200 * 2**20]
)
def test_a_run_is_laid_out_without_a_gpu_that_another_program_fills(machine, monkeypatch, tmp_path, full):
    monkeypatch.chdir(tmp_path)
    machine("13.0", {"7": full, "8": 2**31})
    assert "GPU 7: less than 1 GiB of its memory is free" in hide_unusable_or_full()
    assert spread({"run": "r", "gpus": "all"}, lambda: len(visible_gpus())) == 1
    assert claim_device("auto", 1) == Device("cuda", "8")


def test_a_gpu_that_a_job_of_another_audit_fills_is_waited_for(machine):
    machine("13.0", {"7": 0})
    held = try_lock("7")
    assert (hide_unusable_or_full(), visible_gpus()) == ("", ["7", "8"])
    held.close()


def test_a_job_that_wants_no_gpu_does_not_ask(machine):
    asked = machine("13.0", {})
    assert (device_of_job("auto", 0), device_of_job("cpu", 1)) == ("cpu", "cpu")
    assert not asked.exists()


def test_the_installed_torch_is_asked(machine, monkeypatch, caplog):
    monkeypatch.setenv("CUDA_VISIBLE_DEVICES", "99")
    assert device_of_job("auto", 1) == "cpu"
    assert "torch cannot compute on GPU 99" in caplog.text
    assert "pytorch.org" in caplog.text
