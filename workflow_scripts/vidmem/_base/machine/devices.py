"""Choose the device of a job, and claim its GPU.

On one machine nothing divides the GPUs among jobs. So a job locks the lock file of a GPU before torch is imported. The kernel
drops the lock when the process dies, however it dies. The same holds among the GPUs of a Slurm allocation, in which a whole run
may take place. A job that was submitted on its own finds its GPU free.

Special cases:
    * A job waits if other runs of vidmem hold all GPUs, and so does `vidmem invert`. A call from Python claims no GPU, nor does
      `invert` for a model that a function builds.
    * With a CPU build of torch, an old card or an old driver, `device: auto` takes the CPU and says why. On a cluster and with
      `--sdm conda`, only the job's log says it.
    * The last bits of a feature may depend on its batch, and so on whether its job resumed.
"""

from __future__ import annotations

import logging
import math
import os
import socket
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO

from ...errors import VidmemError
from .file_locks import lock_file
from .gpu_driver import visible_gpus

_HELD: set[Path] = set()  # the lock files of this process


@dataclass(frozen=True)
class Device:
    """Where a job computes.

    Attributes:
        kind: 'cpu', 'cuda' or 'mps'.
        gpu: numbers of its GPUs, with commas between; '' on the CPU.
    """

    kind: str
    gpu: str = ""


def claim_device(wanted: str, gpus_given: int, wait_s: float = math.inf) -> Device:
    """Choose the device of this job and hide the other GPUs from it.

    Args:
        wanted: 'auto', 'cpu' or 'cuda'. 'mps' gives the CPU here; see claim_for_generation.
        gpus_given: GPUs the scheduler granted (snakemake.resources.gpu).
        wait_s: longest wait for a free GPU, in seconds.

    Raises:
        VidmemError: 'cuda' is wanted, but no GPU is granted, present or usable by torch; or no GPU becomes free in time.
    """
    from .cuda import hide_unusable

    fault = hide_unusable(visible_gpus()) if wanted != "cpu" and gpus_given else ""
    present = visible_gpus()
    if fault:
        logging.getLogger("vidmem").warning("%s. This job takes %s.", fault, "another GPU" if present else "no GPU")
    if wanted == "cuda" and not (gpus_given and present):
        got = fault or f"{gpus_given} granted, {len(present)} present"
        raise VidmemError("a GPU", got, "config key device", "run with --resources gpu=N, or device: auto")
    if wanted in ("cpu", "mps") or not gpus_given or not present:
        os.environ["CUDA_VISIBLE_DEVICES"] = ""
        return Device("cpu")
    has_claimed = all(_lock_path(gpu) in _HELD for gpu in present)  # a second claim would wait for the first
    gpu = ",".join(present if has_claimed else _lock_free_gpus(present, min(gpus_given, len(present)), wait_s))
    os.environ["CUDA_VISIBLE_DEVICES"] = gpu
    return Device("cuda", gpu)


def claim_for_generation(wanted: str, gpus_given: int) -> Device:
    """See claim_device. Only generation takes the GPU of a Mac, which lacks the float64 of the other stages."""
    if wanted != "mps":
        return claim_device(wanted, gpus_given)
    import torch

    if not torch.backends.mps.is_available():
        raise VidmemError(
            "the GPU of a Mac, as device: mps asks", "none that torch can use", "config key device", "device: auto"
        )
    return Device("mps")


def claimed_memory() -> int:
    """Bytes of this job's GPU; 0 if torch sees none. The driver has another order, and lists no part of a divided one."""
    import torch

    return torch.cuda.mem_get_info()[1] if torch.cuda.device_count() else 0


def torch_device(device: Device) -> str:
    """Name of the device for torch. A pretended GPU computes on the CPU."""
    return "cpu" if os.environ.get("VIDMEM_PRETEND_GPUS") else device.kind


def device_of_job(wanted: str, gpus_given: int) -> str:
    """Name of the torch device of a job that takes a GPU only under some configurations: 'cpu' where it is given none."""
    return torch_device(claim_device(wanted, gpus_given)) if gpus_given else "cpu"


def hide_unusable_or_full() -> str:
    """At the start of a run, hide the GPUs on which torch cannot compute or that other programs fill; see hide_unusable."""
    from .cuda import hide_unusable

    present, idle = visible_gpus(), []
    for gpu in present:
        if (handle := try_lock(gpu)) is not None:
            handle.close()
            idle.append(gpu)
    return hide_unusable(present, idle)


def _lock_folder() -> Path:
    user = getattr(os, "getuid", str)()
    return Path(os.environ.get("VIDMEM_LOCKS", Path(tempfile.gettempdir()) / f"vidmem-gpus-{user}"))


def _lock_path(gpu: str) -> Path:
    """The lock file of a GPU.

    Slurm may number the GPUs from 0 in each allocation, on each of its nodes and in each of its steps. So the name has
    these, too. A step is known by the node's own numbers of its GPUs, because two steps may share them.
    """
    parts = [gpu.replace("/", "_")]  # of a part of a GPU: MIG-GPU-.../1/0
    if allocation := os.environ.get("SLURM_JOB_ID"):
        granted = os.environ.get("SLURM_STEP_GPUS") or os.environ.get("SLURM_JOB_GPUS", "")
        parts += [allocation, socket.gethostname(), granted]
    return _lock_folder() / f"gpu{'-'.join(parts)}.lock"


def try_lock(gpu: str) -> BinaryIO | None:
    """The open and locked file of a GPU; None if another job has it."""
    _lock_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
    try:
        return lock_file(_lock_path(gpu))[0]
    except BlockingIOError:
        return None


def _lock_free_gpus(present: list[str], count: int, wait_s: float) -> list[str]:
    """Wait until so many GPUs are free at once, and lock them. A job that held some meanwhile could cause a deadlock."""
    deadline = time.monotonic() + wait_s
    while True:
        locked: dict[str, BinaryIO] = {}
        for gpu in present:
            if len(locked) < count and (handle := try_lock(gpu)) is not None:
                locked[gpu] = handle
        if len(locked) == count:
            for gpu, handle in locked.items():
                _hold_until_exit(gpu, handle)
            return list(locked)
        for handle in locked.values():
            handle.close()
        if time.monotonic() > deadline:
            expected = "a free GPU" if count == 1 else f"{count} free GPUs"
            raise VidmemError(expected, f"{len(locked)} of {present} free after {wait_s:g} s", str(_lock_folder()))
        time.sleep(0.2)


def _hold_until_exit(gpu: str, handle: BinaryIO) -> None:
    """Keep a lock by a bare descriptor. Python would close a file object while it shuts down, with the GPU still filled."""
    with handle:
        os.dup(handle.fileno())
    _HELD.add(_lock_path(gpu))
