"""The descriptor network stays within the memory that a run checks for, and outlasts a GPU that is full for a moment."""

import threading
import time
import weakref
from concurrent.futures import ThreadPoolExecutor

import numpy as np
import pytest
import torch
from torch.utils._python_dispatch import TorchDispatchMode

from vidmem._audit.extract.onnx_network import OnnxNetwork
from vidmem._audit.extract.within_memory import ACTIVATION_BYTES, ACTIVATION_BYTES_PER_PIXEL, halving, images_on_cpu, in_turns
from vidmem._base.machine.cuda import MIN_FREE_BYTES
from vidmem._base.machine.faults import MachineError

pytestmark = pytest.mark.usefixtures("no_pauses")
IMAGES = np.arange(40, dtype=np.uint8).reshape(40, 1, 1, 1)


def test_all_threads_together_have_one_small_batch_in_the_network():
    running, seen, lock = [], [], threading.Lock()

    def network(images):
        with lock:
            running.append(len(images))
            seen.append(sum(running))
        time.sleep(0.002)
        running.pop()
        return images[:, 0, 0]

    encode = in_turns(halving(network, images_on_cpu(288)))
    with ThreadPoolExecutor(16) as pool:
        assert all(np.array_equal(found, IMAGES[:, 0, 0]) for found in pool.map(encode, [IMAGES] * 16))
    assert max(seen) == 16


class PeakMemory(TorchDispatchMode):
    """Counts the most bytes that new tensors have held at once."""

    def __init__(self):
        super().__init__()
        self.alive = weakref.WeakSet()
        self.peak = 0

    def __torch_dispatch__(self, function, types, args=(), kwargs=None):
        result = function(*args, **(kwargs or {}))
        if isinstance(result, torch.Tensor) and not function.is_view:
            self.alive.add(result.untyped_storage())
        self.peak = max(self.peak, sum(storage.nbytes() for storage in self.alive))
        return result


def test_the_weights_and_the_largest_batch_fit_into_the_memory_that_is_checked(weights):
    network = OnnxNetwork(weights / "sscd_int8").eval()
    with torch.no_grad(), PeakMemory() as memory:
        network(torch.zeros((1, 288, 288, 3), dtype=torch.uint8))
    assert 0.5 < memory.peak / (ACTIVATION_BYTES_PER_PIXEL * 288**2) <= 1
    assert sum(buffer.nbytes for buffer in network.buffers()) + ACTIVATION_BYTES < 0.75 * MIN_FREE_BYTES


def test_a_batch_is_halved_until_it_fits():
    def network(images):
        if len(images) > 3:
            raise torch.OutOfMemoryError("CUDA out of memory")
        return images[:, 0, 0]

    assert np.array_equal(halving(network)(IMAGES), IMAGES[:, 0, 0])


def test_a_halved_batch_is_remembered_for_a_while():
    sizes = []

    def network(images):
        sizes.append(len(images))
        if len(sizes) == 1:
            raise torch.OutOfMemoryError("CUDA out of memory")
        return images[:, 0, 0]

    encode = halving(network)
    for _ in range(33):
        encode(IMAGES)
    assert sizes == [40, *[20] * 64, 40]


@pytest.mark.parametrize(
    ("error", "told"),
    [
        (torch.OutOfMemoryError("CUDA out of memory"), "free memory on the GPU"),
        (RuntimeError("CUDA error: unspecified launch failure"), "a GPU that works"),
        (RuntimeError("GET was unable to find an engine to execute this computation"), "a network that computes"),
    ],
)
def test_a_network_that_keeps_failing_stops_the_run(error, told):
    def network(images):
        raise error

    with pytest.raises(MachineError, match=told):
        halving(network)(IMAGES)
