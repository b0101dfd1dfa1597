"""Put a loaded pipeline on its device, or offload it, and set up how it computes there."""

from __future__ import annotations

import importlib
import importlib.util
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

import torch

from .._base.machine.installed import install_command
from ..errors import VidmemError
from .generation_spec import GenerationSpec

if TYPE_CHECKING:
    import diffusers


def place_pipeline(
    pipeline: diffusers.DiffusionPipeline, spec: GenerationSpec, device: str, denoisers: list[torch.nn.Module]
) -> diffusers.DiffusionPipeline:
    """Move a pipeline to its device, or offload it, and set up its autoencoder and its denoisers as the specification says.

    Args:
        denoisers: networks of the pipeline to compile if the specification asks for it.

    Raises:
        VidmemError: offloading without a GPU or without accelerate, or an autoencoder without the tiling or slicing asked for.
    """
    for name in (name for name, asked in spec.vae.items() if asked):
        switch = getattr(getattr(pipeline, "vae", None), f"enable_{name}", None)
        if switch is None:
            raise VidmemError(f"an autoencoder with {name}", type(pipeline).__name__, f"models.<name>.vae.{name}")
        switch()
    for denoiser in denoisers:
        if spec.compile:
            # Only `forward` is compiled: hooks of the module read the guidance and must see every call.
            denoiser.forward = torch.compile(denoiser.forward)
        elif layer := getattr(denoiser, "transformer_in", None):
            layer.forward = once_for_both_branches(layer.forward)
    return placed_pipeline(pipeline, spec, device)


def placed_pipeline(pipeline: diffusers.DiffusionPipeline, spec: GenerationSpec, device: str) -> diffusers.DiffusionPipeline:
    if spec.device_map:  # diffusers has placed it
        return pipeline
    if spec.offload == "none":
        return pipeline.to(device)
    where = "models.<name>.offload"
    if device == "cpu":
        raise VidmemError("offload: none on a CPU", spec.offload, where, "weights are offloaded from a GPU: device: cuda")
    if importlib.util.find_spec("accelerate") is None:
        raise VidmemError("accelerate, which moves the weights", "not installed", where, install_command("accelerate"))
    switches = {"model": pipeline.enable_model_cpu_offload, "sequential": pipeline.enable_sequential_cpu_offload}
    switches[spec.offload](device=device)
    return pipeline


def once_for_both_branches(forward: Callable[..., tuple[torch.Tensor, ...]]) -> Callable[..., tuple[torch.Tensor, ...]]:
    """Forward function of a layer that sees no prompt, without the work that guidance asks for twice.

    Guidance runs a network with the prompts and without them, in one batch of two equal halves. A text-to-video U-Net first
    compares the frames of a clip, and the prompt comes later. So this layer has equal results for both halves.

    Args:
        forward: takes float [clips * num_frames, ...], num_frames and other keyword arguments, and returns tensors of as many
            rows.
    """

    def compute(values: torch.Tensor, *, num_frames: int, **named: Any) -> tuple[torch.Tensor, ...]:
        half = len(values) // 2
        # Two equal halves of a single clip are no branches.
        if len(values) % (2 * num_frames) or not torch.equal(values[:half], values[half:]):
            return forward(values, num_frames=num_frames, **named)
        return tuple(torch.cat([result, result]) for result in forward(values[:half], num_frames=num_frames, **named))

    return compute
