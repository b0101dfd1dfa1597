"""Calls of a pipeline that belongs to the user: however they end, its networks can be trained and called as before."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from itertools import chain
from typing import TYPE_CHECKING, Any

import torch

from ..errors import VidmemError
from .loading import frozen
from .networks.precision import is_quantized, networks_of

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline


def check_pipeline(pipeline: Any, expected: str, where: str) -> None:
    """Raise VidmemError for a network in place of a pipeline, or inside a pipeline of diffusers that cannot call it."""
    hint = "for a network of your own: vidmem.wrap(net, shape=(channels, height, width), betas=betas)"
    if not callable(pipeline) or not hasattr(pipeline, "components"):
        raise VidmemError(expected, type(pipeline).__name__, where, hint)
    if any(
        value.is_inference() and value.requires_grad for part in networks_of(pipeline).values() for value in part.parameters()
    ):
        raise VidmemError("networks that were built outside torch.inference_mode", "inference tensors", where)
    for name in ("unet", "transformer") if type(pipeline).__module__.startswith("diffusers.") else ():
        network = getattr(pipeline, name, None)
        if network is not None and not hasattr(getattr(network, "module", network), "config"):
            got = f"{type(network).__name__}, which has no config"
            raise VidmemError(f"a network of diffusers as the {name} of {type(pipeline).__name__}", got, where, hint)


@contextmanager
def borrowed(pipeline: DiffusionPipeline) -> Iterator[None]:
    """Freeze a pipeline, and compute without gradients. Afterwards its weights have their flags, devices and formats again.

    Inference mode is off, even if the caller has switched it on. Under it, the weights that offload moves and the tables that
    networks cache would become inference tensors, which no backward pass accepts.
    """
    networks = [network for network in networks_of(pipeline).values() if not is_quantized(network)]
    tensors = [value for network in networks for value in chain(network.parameters(), network.buffers()) if not value.is_meta]
    places = [(value, value.device, value.dtype) for value in tensors]
    with torch.inference_mode(False), torch.no_grad(), frozen(pipeline):
        try:
            yield
        except BaseException:
            pipeline.maybe_free_model_hooks()  # as at the end of a call: offloaded networks leave the GPU, caches are emptied
            raise
        finally:
            # Model offload ends a call with all networks on the CPU, but an optimizer's state stays where the weights were.
            for value, device, dtype in places:
                if (value.device, value.dtype) != (device, dtype):
                    value.data = value.data.to(device, dtype)
                    if value.grad is not None:
                        value.grad.data = value.grad.data.to(device, dtype)
