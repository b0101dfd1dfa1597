"""Settings of the small checkpoints of recent and of modular pipelines, and an adapter for them."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import torch
from safetensors.torch import save_file

import checkpoints
import recent_pipelines
from modular_folders import CLASSIC_OF
from published_pipelines import STEPS
from vidmem._models.generation_spec import GenerationSpec

ROUNDING = 1e-4
"""Greatest `distance` of latents that the same computation gives in float32, alone or in a batch."""


def recent_spec(name: str, folder: Path, **changes) -> GenerationSpec:
    frames, size = (checkpoints.SHAPES | recent_pipelines.SHAPES)[CLASSIC_OF.get(name, name)]
    spec = GenerationSpec(name, str(folder), steps=STEPS, guidance=3.0, frames=frames, fps=24, size=size, batch=2)
    return replace(spec, **{"first_frame": "target" if "VideoToWorld" in name else None} | changes)


def decoded_latents(pipeline) -> list[torch.Tensor]:
    """A list that gets the latents of each sample that the pipeline decodes from now on.

    Random networks hear so little of a prompt that a wrong guidance scale shows here, but not in the grey levels.
    """
    seen, decode = [], pipeline.vae.decode

    def keep(latents, *given, **named):
        seen.extend(latents.clone())
        return decode(latents, *given, **named)

    pipeline.vae.decode = keep
    return seen


def distance(latents: list[torch.Tensor], others: list[torch.Tensor]) -> float:
    """Greatest difference of two lists of latents, relative to their root mean square."""
    one, other = torch.stack(latents), torch.stack(others)
    return float((one - other).abs().max() / one.square().mean().sqrt())


def save_lora(transformer: torch.nn.Module, file: Path) -> dict:
    """Save a LoRA of all layers to_q and proj_out, and return its entry in the key adapters."""
    stream, tensors = torch.Generator().manual_seed(0), {}
    for name, layer in transformer.named_modules():
        if name.endswith(("to_q", "proj_out")):
            tensors[f"transformer.{name}.lora_A.weight"] = torch.randn(2, layer.in_features, generator=stream)
            tensors[f"transformer.{name}.lora_B.weight"] = torch.randn(layer.out_features, 2, generator=stream)
    save_file(tensors, file)
    return {"path": str(file.parent), "revision": None, "weight_name": file.name, "scale": 0.7}
