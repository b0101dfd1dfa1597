"""Where a job computes: on which device, and in how many threads.

On one machine nothing divides the GPUs among jobs. So a job locks the lock file of a GPU before torch is imported. The kernel
drops the lock when the process dies, however it dies. A job of Slurm takes the GPUs that Slurm gave it. Jobs that share one
allocation of several GPUs claim them by locks, as on one machine.
"""

from __future__ import annotations

import logging
import math
import os
import shutil
import subprocess
import tempfile
import threading
import time
from collections import deque
from collections.abc import Callable, Generator, Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import ContextVar, copy_context
from dataclasses import dataclass
from functools import partial
from itertools import chain, islice
from pathlib import Path
from typing import BinaryIO, TypeVar

from ...errors import VidmemError
from ..file_locks import lock_file
from .faults import GPU_MEMORY, fault_of, may_pass, raise_if_machine_fault, with_patience

FLOAT32_ALONE = ("DDPMPipeline", "DDIMPipeline", "LDMPipeline")
"""Pipelines that compute in float32 only: they draw float32 noise, or pass images to NumPy, which has no bfloat16."""

DEVICES = Path("/dev")
WSL = "/usr/lib/wsl/lib"
"""Where Windows puts nvidia-smi. Its Linux has one device file, /dev/dxg, for all GPUs."""

_Item = TypeVar("_Item")
_Value = TypeVar("_Value")
_MAX_THREADS = 16
"""Most items that are worked on at once. Each may hold a decoder, which takes up to 400 MB for 4K."""
_ENDED: ContextVar[threading.Event | None] = ContextVar("ended", default=None)
_HELD: list[BinaryIO] = []  # open lock files; kept open for the life of the process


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
    if "SLURM_JOB_ID" in os.environ and len(present) <= gpus_given:
        return Device("cuda", ",".join(present))
    gpu = _lock_free_gpu(present, wait_s)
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


def visible_gpus() -> list[str]:
    """Numbers of the GPUs that this process may use, found without importing torch.

    For tests, VIDMEM_PRETEND_GPUS=4 pretends that there are four; the computation then stays on the CPU. Slurm also divides
    pretended GPUs among its jobs.
    """
    pretended, visible = os.environ.get("VIDMEM_PRETEND_GPUS"), os.environ.get("CUDA_VISIBLE_DEVICES")
    if pretended and "SLURM_JOB_ID" not in os.environ:
        return [str(number) for number in range(int(pretended))]
    if visible is not None:
        return [part.strip() for part in visible.split(",") if part.strip() and part.strip() != "-1"]
    # CUDA numbers the GPUs that it can see from 0: in a container with only /dev/nvidia3, this GPU has the number 0.
    return [str(number) for number in range(len(list(DEVICES.glob("nvidia[0-9]*")) or ask_driver("index")))]


def ask_driver(quantity: str) -> list[str]:
    """What nvidia-smi says of each GPU: a number, such as its 'index' or its 'memory.total' in MiB, or [N/A]."""
    if (program := shutil.which("nvidia-smi") or shutil.which("nvidia-smi", path=WSL)) is None:
        return []
    command = [program, f"--query-gpu={quantity}", "--format=csv,noheader,nounits"]
    told = subprocess.run(command, capture_output=True, text=True).stdout.splitlines()
    return [line for line in told if line.isdigit() or line.startswith("[")]  # the others are complaints


def torch_device(device: Device) -> str:
    """Name of the device for torch. A pretended GPU computes on the CPU."""
    return "cpu" if os.environ.get("VIDMEM_PRETEND_GPUS") else device.kind


def device_of_job(wanted: str, gpus_given: int) -> str:
    """Name of the torch device of a job that takes a GPU only under some configurations: 'cpu' where it is given none."""
    return torch_device(claim_device(wanted, gpus_given)) if gpus_given else "cpu"


def in_order(work: Callable[[_Item], _Value], items: Iterable[_Item], threads: int) -> Iterator[_Value]:
    """What `map` gives, computed by some threads. They use the caller's cache, and run at most two items each ahead of it.

    Decoders, OpenCV and the network release Python's lock, so threads fill the cores. If memory, open files or threads run
    short, the unfinished items go on in half as many threads. So `work` may be called again for an item.

    Raises:
        MachineError: the shortage lasts with one thread, or the machine has another fault.

    >>> list(in_order(abs, range(-3, 3), threads=2))
    [3, 2, 1, 0, 1, 2]
    """
    left: Iterator[_Item] | None = iter(items)
    threads = min(threads, _MAX_THREADS)
    while left is not None and threads > 1:
        left = yield from _until_shortage(work, left, threads)
        threads //= 2
    for item in left or ():
        yield with_patience(partial(work, item))


def _until_shortage(
    work: Callable[[_Item], _Value], items: Iterator[_Item], threads: int
) -> Generator[_Value, None, Iterator[_Item] | None]:
    """Yield the values of in_order until something runs short. Return the items without a value; None if all have one."""
    pool = ThreadPoolExecutor(threads)
    ended = threading.Event()
    begun = deque[_Item]()
    futures = deque[Future[_Value]]()
    try:
        while True:
            begun.extend(islice(items, 2 * threads - len(begun)))
            if not begun:
                return None
            try:
                for item in islice(begun, len(futures), None):
                    context = copy_context()
                    context.run(_ENDED.set, ended)
                    futures.append(pool.submit(context.run, work, item))
                value = futures.popleft().result()
            except Exception as error:
                if not may_pass(error) or fault_of(error) is GPU_MEMORY:  # threads take turns on a GPU anyway
                    raise_if_machine_fault(error)
                    raise
                logging.getLogger("vidmem").info("%d threads are too many, so half as many go on: %r", threads, error)
                ended.set()
                pool.shutdown(cancel_futures=True)  # the other threads must have freed what they hold
                return chain(begun, items)
            begun.popleft()
            yield value
    finally:
        ended.set()
        pool.shutdown(wait=False, cancel_futures=True)


def while_awaited(items: Iterable[_Item]) -> Iterator[_Item]:
    """The steps of long work. In a thread of in_order, they raise KeyboardInterrupt once its caller has stopped."""
    for item in items:
        if (ended := _ENDED.get()) and ended.is_set():
            raise KeyboardInterrupt
        yield item


def check_precision(pipeline: str, dtype: str, device: str) -> None:
    """Raise VidmemError for a number format in which the device ('cpu' or 'cuda') or the pipeline cannot compute."""
    where = "models.<name>.dtype"
    if device == "cpu" and dtype == "float16":
        raise VidmemError("bfloat16 or float32 on a CPU", dtype, where, "float16 needs a GPU, or dtype: bfloat16")
    if pipeline in FLOAT32_ALONE and dtype != "float32":
        raise VidmemError(f"float32, all that {pipeline} computes in", dtype, where, "dtype: float32")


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
    # Two allocations of Slurm on one node may both call their first GPU 0.
    owner = "-".join([str(getattr(os, "getuid", str)()), *filter(None, [os.environ.get("SLURM_JOB_ID")])])
    return Path(os.environ.get("VIDMEM_LOCKS", Path(tempfile.gettempdir()) / f"vidmem-gpus-{owner}"))


def try_lock(gpu: str) -> BinaryIO | None:
    """The open and locked file of a GPU; None if another job has it."""
    _lock_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
    name = gpu.replace("/", "_")  # of a part of a GPU: MIG-GPU-.../1/0
    try:
        return lock_file(_lock_folder() / f"gpu{name}.lock")[0]
    except BlockingIOError:
        return None


def _lock_free_gpu(present: list[str], wait_s: float) -> str:
    deadline = time.monotonic() + wait_s
    while True:
        for gpu in present:
            if (handle := try_lock(gpu)) is not None:
                _HELD.append(handle)
                return gpu
        if time.monotonic() > deadline:
            raise VidmemError("a free GPU", f"all of {present} locked for {wait_s:g} s", str(_lock_folder()))
        time.sleep(0.2)
