"""The largest arguments of each kernel, and the limits of CUDA and cuDNN on them."""

from __future__ import annotations

from collections import Counter

import torch

MOST_BLOCKS = 65_535
"""Blocks along the second and the third axis of a CUDA grid."""
BATCH_ON_GRID = ("grid_sampler_2d", "_scaled_dot_product")
"""Beginnings of the names of kernels that put their batch on such an axis: cuDNN's grid_sample, and fused attention."""
MOST_ELEMENTS = 2**31 - 1
"""Elements that an index of 32 bits reaches. Which kernels go beyond it depends on the versions of torch and cuDNN."""
BY_ROWS = ("convolution", "native_group_norm", "silu", "upsample_nearest2d")
"""Kernels that split a contiguous batch, or index it with 64 bits. Only each of its rows must stay within MOST_ELEMENTS."""


def _stored_elements(tensor: torch.Tensor) -> int:
    """Elements of a tensor, without the repetitions of an expanded one."""
    return min(tensor.numel(), tensor.untyped_storage().nbytes() // tensor.itemsize)


class Kernels:
    """The kernels of a job.

    Attributes:
        elements: name of a kernel -> elements of its largest argument or result.
        batches: name of a kernel of BATCH_ON_GRID -> its largest batch.
    """

    def __init__(self) -> None:
        self.elements = Counter[str]()
        self.batches = Counter[str]()
        self._indexed = Counter[str]()

    def record(self, name: str, arguments: list[torch.Tensor], results: list[torch.Tensor]) -> None:
        for tensor in arguments + results:
            elements = _stored_elements(tensor)
            self.elements[name] = max(self.elements[name], elements)
            if elements > MOST_ELEMENTS:
                rows = len(tensor) if name in BY_ROWS and tensor.is_contiguous() else 1
                self._indexed[name] = max(self._indexed[name], elements // rows)
        if name.startswith(BATCH_ON_GRID):
            self.batches[name] = max(self.batches[name], len(arguments[0]))

    def beyond_limits(self) -> list[str]:
        """A line for each limit that a kernel exceeds."""
        batches = [f"{name}: a batch of {size:,}" for name, size in self.batches.items() if size > MOST_BLOCKS]
        return batches + [f"{name}: {size:,} elements" for name, size in self._indexed.items() if size > MOST_ELEMENTS]
