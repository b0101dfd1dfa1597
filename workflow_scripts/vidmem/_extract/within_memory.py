"""Calls of a descriptor network that stay within the memory which a run has checked for, however many threads make them."""

from __future__ import annotations

import threading
from collections.abc import Callable

import numpy as np

from .._base.machine.cuda import MIN_FREE_BYTES
from .._base.machine.faults import NETWORK, may_pass, raise_if_machine_fault, with_patience

Network = Callable[[np.ndarray], np.ndarray]
"""A function from images, uint8 [N, S, S, 3], to vectors, float32 [N, d]. A vector does not depend on the other images."""

ACTIVATION_BYTES_PER_PIXEL = 384
"""Peak memory of SSCD's activations, per input pixel. Its largest layers have 16 float32 a pixel, and six are alive."""
ACTIVATION_BYTES = MIN_FREE_BYTES // 2
"""Memory for the activations of one call. The other half is for the weights, cuDNN's workspace and torch's allocator."""
_TORCH_TURN = threading.Lock()
"""Held during a call in torch. One call fills a GPU, or all cores, so a second one would only take memory."""


def in_turns(network: Network, side: int) -> Network:
    """A network in torch that takes one batch at a time in this process, of at most ACTIVATION_BYTES.

    Args:
        side: of its square images, in pixels.
    """
    most = max(1, ACTIVATION_BYTES // (ACTIVATION_BYTES_PER_PIXEL * side**2))
    encode_batch = halving(network)

    def encode(images: np.ndarray) -> np.ndarray:
        with _TORCH_TURN:
            return np.concatenate([encode_batch(images[first : first + most]) for first in range(0, len(images), most)])

    return encode


def halving(network: Network) -> Network:
    """A network that describes a batch in two halves when memory is short.

    It raises MachineError for every failure that remains. All images have one size and type, so none of them can be the cause.
    """

    def encode(images: np.ndarray) -> np.ndarray:
        try:
            return network(images) if len(images) > 1 else with_patience(lambda: network(images))
        except Exception as error:
            if len(images) <= 1 or not may_pass(error):
                raise_if_machine_fault(error, "the descriptor network", otherwise=NETWORK)
        # Only now, because the traceback held the tensors of the failed call.
        return np.concatenate([encode(half) for half in np.array_split(images, 2)])

    return encode
