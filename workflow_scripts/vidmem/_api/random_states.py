"""Leave a training the random numbers that it would have had."""

from __future__ import annotations

import random
import sys
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext

import numpy as np


def random_states() -> tuple[object, ...]:
    """A value that changes with each number that is drawn from the global generators."""
    torch = sys.modules.get("torch")
    of_numpy = [np.asarray(part).tolist() for part in np.random.get_state()]
    return random.getstate(), of_numpy, torch and torch.get_rng_state().tolist()


@contextmanager
def keeping_random_states() -> Iterator[None]:
    """After a block, restore the global generators of Python, NumPy, and torch on the CPU."""
    torch = sys.modules.get("torch")
    of_python, of_numpy = random.getstate(), np.random.get_state()
    try:
        with torch.random.fork_rng(devices=[]) if torch else nullcontext():
            yield
    finally:
        random.setstate(of_python)
        np.random.set_state(of_numpy)
