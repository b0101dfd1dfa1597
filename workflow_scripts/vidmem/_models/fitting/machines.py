"""The device that a model must fit: this machine's CPU or GPUs, or a GPU that is assumed."""

from __future__ import annotations

import os
from dataclasses import dataclass

import psutil

from ..._base.machine.gpu_driver import gpu_memory, has_bfloat16

CORE_SPEED = 40e9
"""Floating-point operations per second that one core of a CPU is assumed to sustain in a network."""
GPU_SPEED = {"float32": 30e12, "bfloat16": 350e12, "float16": 350e12}
"""The same for a GPU: a third to a half of the peak of an H100. An inversion does not use TF32."""
FULL = 0.95
"""Fraction of a device's memory beyond which a model may not fit."""


@dataclass(frozen=True)
class Machine:
    """Where a model would run.

    Attributes:
        device: 'cpu' or 'cuda'.
        memory: bytes of that device.
        name: the device in words.
        has_bfloat16: False for a GPU that only emulates that format, at the speed of float32.
    """

    device: str
    memory: int
    name: str
    has_bfloat16: bool = True

    def speed(self, dtype: str) -> float:
        """Assumed floating-point operations per second."""
        if self.device != "cuda":
            return CORE_SPEED * (os.process_cpu_count() or 1)
        return GPU_SPEED["float32" if dtype == "bfloat16" and not self.has_bfloat16 else dtype]

    def holds(self, needed: float) -> bool:
        """Whether so many bytes fit."""
        return needed <= FULL * self.memory


H100 = Machine("cuda", 80 * 10**9, "an H100")
"""The GPU of an estimate on a machine without one."""
UNSEEN_GPU = Machine("cuda", 24 * 10**9, "an assumed GPU")
"""The GPU that a model is fitted to before a cluster assigns one. It is small, so that the choice holds on most."""


def machine_of(device: str, assumed: Machine = H100) -> Machine:
    """This machine's CPU, or its smallest GPU, because a job may get any. For 'cuda' without a GPU, the `assumed` one."""
    if device != "cuda":
        return Machine("cpu", psutil.virtual_memory().total, "this CPU")
    gpus = gpu_memory()
    name = "this GPU" if len(set(gpus)) == 1 else "the smallest GPU in CUDA_VISIBLE_DEVICES"
    return Machine("cuda", min(gpus), name, has_bfloat16()) if gpus else assumed


def machine_of_run(device: str, may_use_gpus: bool, on_cluster: bool) -> Machine:
    """Where the models of a run are loaded. `device` is the key of the configuration."""
    if device in ("cpu", "mps") or not may_use_gpus:
        return machine_of("cpu")
    if on_cluster:
        return UNSEEN_GPU
    return machine_of("cuda", UNSEEN_GPU if device == "cuda" else machine_of("cpu"))
