"""Whole runs on a machine with one pretended GPU, that of fake_cuda.py.

The library is not told: it finds the GPU by nvidia-smi, claims it, and asks torch for 'cuda'.
"""

import inspect
import os
import threading
import traceback
from pathlib import Path

import torch

import fake_cuda
from forked_snakemake import be_snakemake, enter, run_to_end

USERS = "gpu-users"
"""Folder with a file for each module of the library that has moved a tensor to the GPU."""


class SmallFlowNetwork(torch.nn.Conv2d):
    """Is called as RAFT is. The tests' environment lacks torchvision; test_raft.py has the real network."""

    def __init__(self):
        super().__init__(3, 2, 3, padding=1)

    def forward(self, first, second):
        return [20 * super().forward(second - first)]


def run_on_gpu(folder: Path, *arguments: str) -> set[str]:
    """Run Snakemake in a copy of the project, and return the names of the modules that have moved tensors to the GPU."""
    (folder / USERS).mkdir(exist_ok=True)
    driver = folder / "bin/nvidia-smi"
    driver.parent.mkdir(exist_ok=True)
    driver.write_text('#!/bin/sh\ncase "$1" in *index) echo 0;; *) echo 81920;; esac\n')
    driver.chmod(0o755)
    environment = {
        "PATH": f"{driver.parent}:{os.environ['PATH']}",
        "CUDA_VISIBLE_DEVICES": "0",
        "VIDMEM_CHECKED_GPUS": "0",
        "VIDMEM_LOCKS": str(folder / "locks"),
    }
    ended = run_to_end(_main, folder, arguments, environment)
    assert ended.returncode == 0, ended.text[-6000:]
    return {file.name for file in (folder / USERS).iterdir()}


def _main(folder, arguments, variables, printed):
    enter(folder, folder, variables, printed)
    from vidmem._audit.extract import flow
    from vidmem._workflow import script_forks

    run_script = script_forks.run_script

    def run_with_gpu(*given):
        _install_gpu(Path(folder, USERS))
        run_script(*given)

    flow.raft_network = lambda name: SmallFlowNetwork()
    script_forks.run_script = run_with_gpu
    be_snakemake(arguments)


def _install_gpu(users):
    """Give all threads of this process the GPU. Using it without a claim is an error."""
    from vidmem._base.machine import devices

    move = fake_cuda.moved
    run_thread = threading.Thread.run

    def noted_move(name, tensor, *options):
        result = move(name, tensor, *options)
        if fake_cuda.is_there(result) and not fake_cuda.is_there(tensor):
            assert devices._HELD, "this job uses a GPU that it has not claimed"
            modules = (frame.f_globals.get("__name__", "") for frame, _ in traceback.walk_stack(inspect.currentframe()))
            (users / next(module for module in modules if module.startswith("vidmem."))).touch()
        return result

    def run_with_gpu(thread):
        with fake_cuda.FakeCuda():  # a mode of torch holds in one thread only
            run_thread(thread)

    fake_cuda.moved = noted_move
    threading.Thread.run = run_with_gpu
    torch.jit.load = fake_cuda.PlacedScript
    fake_cuda.FakeCuda().__enter__()
