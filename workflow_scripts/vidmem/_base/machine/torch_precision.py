"""Full precision in torch for the length of a block. Its global settings belong to the user's program, and are restored."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import torch


@contextmanager
def full_precision() -> Iterator[None]:
    """Multiply float32 in full precision inside the block: not as TF32 on a GPU, and not as bfloat16 on a CPU.

    The older flags `allow_tf32` are not used, because reading them raises in a program that has set `fp32_precision`.
    """
    backends = torch.backends
    operations = (backends.cuda.matmul, backends.cudnn.conv, backends.cudnn.rnn, backends.mkldnn.matmul, backends.mkldnn.conv)
    with ExitStack() as restore:
        # The general settings come first. One that inherits from them is then never written, and so goes on inheriting.
        for setting in (backends, backends.cudnn, *operations):
            if setting.fp32_precision != "ieee":
                restore.callback(setattr, setting, "fp32_precision", setting.fp32_precision)
                setting.fp32_precision = "ieee"
        yield


@contextmanager
def sums_in_float32() -> Iterator[None]:
    """Let a GPU add up the products of bfloat16 matrices in float32 inside the block."""
    matmul = torch.backends.cuda.matmul
    with ExitStack() as restore:
        if matmul.allow_bf16_reduced_precision_reduction:
            restore.callback(setattr, matmul, "allow_bf16_reduced_precision_reduction", True)
            matmul.allow_bf16_reduced_precision_reduction = False
        yield
