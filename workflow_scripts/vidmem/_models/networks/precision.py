"""The number format and the device of each network of a pipeline."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any

import torch

from ...errors import VidmemError

IN_FLOAT32 = ("AutoencoderKLWan",)
"""Classes whose makers run them in float32, whatever the other networks have."""


def networks_of(pipeline: Any) -> dict[str, torch.nn.Module]:
    """The components of a pipeline that have weights, by name."""
    return {name: part for name, part in pipeline.components.items() if isinstance(part, torch.nn.Module)}


def main_dtype(network: torch.nn.Module) -> torch.dtype:
    """The number format of most weights. Wan keeps its first parameter, and a few others, in float32."""
    sizes = Counter[torch.dtype]()
    for value in network.parameters():
        sizes[value.dtype] += value.numel()
    return max(sizes, key=sizes.__getitem__, default=torch.float32)


def is_quantized(network: torch.nn.Module) -> bool:
    """Whether diffusers or transformers loaded a network with quantized weights, which can be neither cast nor merged into."""
    return getattr(network, "hf_quantizer", None) is not None


def cast_inputs(vae: torch.nn.Module) -> None:
    """Let an autoencoder take latents and pictures of any format. Most pipelines hand them over in that of their denoiser."""
    dtype = main_dtype(vae)
    for name, part in vae.named_children():
        if name in ("encoder", "post_quant_conv", "decoder"):
            part.register_forward_pre_hook(lambda _, given: (given[0].to(dtype), *given[1:]) if given else None)


def computing_device(network: torch.nn.Module) -> torch.device:
    """Where a network computes. With offload its weights wait elsewhere, and a hook of accelerate knows it."""
    hooks = (getattr(layer, "_hf_hook", None) for layer in network.modules())
    places = (getattr(hook, "execution_device", None) for hook in hooks)
    found = next((place for place in places if place is not None), None)
    return next(network.parameters()).device if found is None else torch.device(found)


def dtypes_of(index: Mapping[str, Any], dtype: str, stated: Mapping[str, str]) -> dict[str, torch.dtype]:
    """Component -> its number format, with 'default' for all others, as from_pretrained takes it.

    Args:
        index: content of model_index.json, and an entry for each component that lies elsewhere.
        dtype, stated: the keys dtype and dtypes of a model.

    Raises:
        VidmemError: a stated component that the pipeline does not have.
    """
    classes = {name: entry[1] for name, entry in index.items() if isinstance(entry, list) and name[0] != "_"}
    if unknown := sorted(stated.keys() - classes.keys()):
        raise VidmemError(f"components of this pipeline: {', '.join(classes)}", unknown[0], "models.<name>.dtypes")
    named = {name: "float32" for name, kind in classes.items() if kind in IN_FLOAT32} | dict(stated) | {"default": dtype}
    return {name: getattr(torch, own) for name, own in named.items()}
