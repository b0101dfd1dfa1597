"""The gradient of an optimization step, computed in passes that fit into the memory of the device."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext

import psutil
import torch

from ..._base.logs import LOGGER
from ..._base.machine.faults import is_too_large
from ..._models.generation.adapter import find_denoisers
from ..._models.generation.memory import free_memory
from ..._models.network_cost import LEANEST, NetworkCost, network_cost, passes_that_fit
from ..._models.networks.offloaded_gradients import differentiable
from ..._models.networks.precision import is_offloaded_whole, swaps_layers
from .adapters import InvertibleModel

Losses = Callable[[slice], torch.Tensor]
"""Runs the denoiser for some rows of a step, and returns the loss of each, float32 [n]."""


def cost_of(model: InvertibleModel) -> NetworkCost:
    """The cost of a model's denoiser for one sample."""
    config = model.network.config if isinstance(model.network.config, dict) else {}  # a researcher's network may have none
    decoder = model.observed.layout.decoder
    codes = (model.frames, 3, *model.size) if decoder is None else decoder.scale.shape
    parameters = sum(value.numel() for value in model.network.parameters())
    return network_cost(config, parameters, math.prod(codes) // codes[1], swaps_layers(model.network))


def _free_bytes(device: torch.device) -> int:
    if device.type != "cuda":
        return psutil.virtual_memory().available
    return torch.cuda.mem_get_info(device)[0] + torch.cuda.memory_reserved(device) - torch.cuda.memory_allocated(device)


class Gradients:
    """Computes gradients through a model's denoiser.

    Args:
        rows: most samples of a step.

    Attributes:
        passes: how they go through the denoiser. It follows from an estimate, and gets leaner if memory still runs out.
    """

    def __init__(self, model: InvertibleModel, rows: int):
        self._model = model
        # The loss is a mean over all elements, so the gradient of each would be too small for float16.
        self._loss_scale = math.prod(model.shape) if model.dtype == torch.float16 else 1
        if find_denoisers(model.pipeline)[1:] and is_offloaded_whole(model.network):
            rows = 1  # a pass through both experts would keep both on the device until its backward pass
        free_bytes = _free_bytes(model.device)
        if is_offloaded_whole(model.network):
            free_bytes -= sum(value.nbytes for value in model.network.parameters() if value.device.type != model.device.type)
        self.passes = passes_that_fit(cost_of(model), rows, model.dtype.itemsize, free_bytes)

    @contextmanager
    def differentiating(self) -> Iterator[None]:
        """Context of a forward and a backward pass of the denoiser. It uses gradient checkpointing, if it needs that."""
        checkpointing = self._model.checkpointing() if self.passes.checkpointing else nullcontext()
        with checkpointing, differentiable(find_denoisers(self._model.pipeline)):
            yield

    def of(
        self, losses: Losses, rows: int, weight: float, penalty: torch.Tensor, free: Sequence[torch.Tensor]
    ) -> tuple[torch.Tensor, list[torch.Tensor]]:
        """The losses of all rows, float32 [rows], and the gradients of weight * sum(losses) + sum(penalty).

        Args:
            free: the tensors by which it is differentiated.
        """
        while True:
            try:
                with self.differentiating():
                    return self._added_up(losses, rows, weight, penalty, free)
            except (RuntimeError, MemoryError) as error:
                if not is_too_large(error) or self.passes == LEANEST:
                    raise
            self.passes = self.passes.leaner()  # only now, because the error held the tensors of the failed pass
            LOGGER.warning("out of memory: going on with %s", self.passes)
            free_memory()

    def _added_up(
        self, losses: Losses, rows: int, weight: float, penalty: torch.Tensor, free: Sequence[torch.Tensor]
    ) -> tuple[torch.Tensor, list[torch.Tensor]]:
        def one_pass(first: int) -> tuple[torch.Tensor, Sequence[torch.Tensor]]:
            own = losses(slice(first, first + self.passes.rows))
            loss = (weight * own.sum() + penalty.sum() * (first == 0)) * self._loss_scale
            # The passes share the graph before the denoiser. Their own part is freed when this function returns.
            return own.detach(), torch.autograd.grad(loss, free, retain_graph=True, materialize_grads=True)

        found, gradients = zip(*map(one_pass, range(0, rows, self.passes.rows)), strict=True)
        return torch.cat(found), [torch.stack(parts).sum(0) / self._loss_scale for parts in zip(*gradients, strict=True)]
